package dev.dcore.checks.manual;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.testbed.process.Child;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/// A load generator that runs on the workstation of [Machines], with one client per agent. Each
/// client writes keys, adds elements to a replicated set and contends for one lock. The program
/// accepts these commands:
///
/// ```text
/// connect     replaces the clients, which reloads the trusted CAs
/// progress    replies once every client has completed a few more rounds
/// failures    returns the calls that have failed since the previous `failures`
/// backed-up   records that the next backup contains all writes acknowledged so far
/// rewind      stops expecting the writes acknowledged after `backed-up`
/// verify      returns lost acknowledged writes, and fencing tokens that did not increase
/// ```
final class ProcedureLoad {
  private static final Duration PAUSE = Duration.ofMillis(150);
  private static final Duration LOCK_WAIT = Duration.ofMinutes(1);
  private static final int ROUNDS = 3;

  /// Lua clients round numbers that have more digits.
  private static final long TOKEN_MAX = 100_000_000_000_000L;

  private final List<Writer> writers = new ArrayList<>();
  private final List<String> acknowledged = new CopyOnWriteArrayList<>();
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final List<String> wrongTokens = new CopyOnWriteArrayList<>();
  private final AtomicLong numbers = new AtomicLong();
  private final AtomicLong lastToken = new AtomicLong();
  private List<String> backedUp = List.of();

  public static void main(String[] arguments) {
    Child.serve(new ProcedureLoad()::answer);
  }

  private String answer(String line) throws IOException, InterruptedException {
    switch (line) {
      case "connect" -> connect();
      case "progress" -> awaitProgress();
      case "backed-up" -> backedUp = List.copyOf(acknowledged);
      case "rewind" -> acknowledged.retainAll(backedUp);
      case "failures" -> {
        List<String> failed = List.copyOf(failures);
        failures.removeAll(failed);
        return failed.toString();
      }
      case "verify" -> {
        try {
          return verify().toString();
        } catch (DcoreException e) {
          throw new IOException(e);
        }
      }
      default -> throw new IllegalArgumentException(line);
    }
    return "[]";
  }

  private void connect() throws IOException, InterruptedException {
    for (Writer each : writers) {
      each.stopped = true;
      each.thread.join();
      each.client.close();
    }
    writers.clear();
    String token = Files.readString(Path.of("operator.token")).strip();
    List<DcoreClient.Agent> agents = new ArrayList<>();
    Machines.NAMES.forEach(name -> agents.add(new DcoreClient.Agent(name + ":7100", token)));
    for (int i = 0; i < agents.size(); i++) {
      DcoreClient.Agent[] inOrder = agents.toArray(DcoreClient.Agent[]::new);
      writers.add(new Writer(DcoreClient.connect(Path.of("trusted.pem"), inOrder)));
      writers.getLast().thread.start();
      agents.add(agents.removeFirst());
    }
  }

  private void awaitProgress() throws InterruptedException {
    for (Writer each : writers) {
      long enough = each.rounds.get() + ROUNDS;
      while (each.rounds.get() < enough) {
        Thread.sleep(PAUSE);
      }
    }
  }

  private List<String> verify() throws IOException, DcoreException, InterruptedException {
    List<String> expected = List.copyOf(acknowledged);
    DcoreClient client = writers.getFirst().client;
    Set<String> keys = new LinkedHashSet<>(client.keyValues().list("load/").keySet());
    List<String> wrong = new ArrayList<>(wrongTokens);
    for (String key : expected) {
      if (!keys.contains(key)) {
        wrong.add("the key " + key + " is lost");
      }
    }
    Set<String> elements = client.crdts().set("load").elements();
    for (String key : expected) {
      if (!elements.contains(key)
          && !client.crdts().set("load").contains(key, Consistency.MAJORITY)) {
        wrong.add("the element " + key + " is lost");
      }
    }
    return wrong;
  }

  private final class Writer {
    final DcoreClient client;
    final AtomicLong rounds = new AtomicLong();
    final Thread thread = Thread.ofPlatform().unstarted(this::run);
    volatile boolean stopped;

    Writer(DcoreClient client) {
      this.client = client;
    }

    private void run() {
      while (!stopped) {
        try {
          Thread.sleep(PAUSE);
          round(client.locks());
          rounds.incrementAndGet();
        } catch (Exception e) {
          failures.add(e.toString());
        }
      }
    }

    private void round(LinearizableStore locks) throws Exception {
      String key = "load/" + numbers.incrementAndGet();
      client.keyValues().put(key, "value");
      client.crdts().set("load").add(key, Consistency.MAJORITY);
      acknowledged.add(key);
      try (Grant grant = locks.lock("load").acquire(LOCK_WAIT)) {
        long token = grant.fencingToken();
        long before = lastToken.getAndAccumulate(token, Math::max);
        if (token >= TOKEN_MAX || (token <= before && grant.held())) {
          wrongTokens.add("the token " + token + " follows " + before);
        }
      }
    }
  }
}
