package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.node.Job;
import dev.dcore.node.JobQueue;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.base.InheritedGrants;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `dcore queue put` with many lines of input. The one agent has a standalone store.
@Tag("real-time")
class QueueLinesTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @TempDir private static Path directory;
  private static Agent agent;

  @BeforeAll
  static void start() throws Exception {
    // Only an insecure agent can be reached through a proxy without TLS.
    agent =
        Agent.start(
            Node.builder().name("n1").insecure(true),
            directory,
            new InetSocketAddress(LOOPBACK, 0));
  }

  @AfterAll
  static void stop() {
    agent.close();
  }

  @Test
  void linesShareLogEntriesAndKeepTheirOrder() throws Exception {
    long before = logPosition();

    assertEquals("added 2000 jobs\n", put(lines(2_000), "many").succeeded().out());

    long entries = logPosition() - before;
    assertTrue(entries < 200, entries + " log entries");
    assertEquals(lines(2_000), stored("many"));
  }

  @Test
  void theOptionsApplyToEveryLine() throws Exception {
    put(lines(300), "keyed", "--key", "ann", "--attempts", "2", "--delay", "1h").succeeded();

    assertEquals(lines(300), stored("keyed"));
    assertEquals(
        List.of("ann 2 1"),
        queue("keyed").list(false, new byte[0], 300).get().jobs().stream()
            .map(
                job -> {
                  long hours = Duration.ofNanos(job.dueNanos() - job.putNanos()).toHours();
                  return job.key() + " " + job.attemptsMax() + " " + hours;
                })
            .distinct()
            .toList());
    put(lines(300), "no key", "--key", "").is(1, "added 0 jobs, and then: a job's key must not");
  }

  @Test
  void noLineIsAddedAfterOneThatIsRefused() throws Exception {
    String at = "--data-dir=" + directory;
    CommandLineTest.run("quota", "set", "team/", "200KiB", at).succeeded();
    String overQuota = lines(300) + "x".repeat(150_000) + "\n" + lines(300);
    String tooLarge = lines(300) + "x".repeat(300_000) + "\n" + lines(300);

    put(overQuota, "team/q").is(1, "added 300 jobs, and then: ");
    put(tooLarge, "large").is(1, "added 300 jobs, and then: the job in line 301 is too large");
    put(lines(300) + "x".repeat(9_000_000), "endless")
        .is(1, "then: the job in line 301 is too large");
    put(lines(300) + "ä\n" + lines(300), "latin").is(1, "added 300 jobs, and then: line 301");

    for (String name : List.of("team/q", "large", "endless", "latin")) {
      assertEquals(lines(300), stored(name), name);
    }
  }

  @Test
  void aLineWaitsForNoFurtherInputAndNeedsAnInheritedLock() throws Exception {
    ProcessBuilder builder =
        ChildCommand.builder("queue", "put", "slow", "--data-dir=" + directory);
    DcoreClient holder = DcoreClient.connect(directory);
    Grant grant = holder.coordination("holder").lock("l").acquire(PATIENCE);
    String grants = InheritedGrants.with("", InheritedGrants.UNKNOWN_STORE, grant.fence());
    builder.environment().put(InheritedGrants.VARIABLE, grants);
    Process put = builder.start();
    try (holder) {
      try (OutputStream input = put.getOutputStream()) {
        input.write((lines(300) + "half a ").getBytes(UTF_8));
        input.flush();
        Dcore.await("the lines are added", PATIENCE, () -> stored("slow").equals(lines(300)));
        grant.close();
        input.write(("line\n" + lines(300)).getBytes(UTF_8));
      }

      String said = new String(put.getErrorStream().readAllBytes(), UTF_8);
      assertTrue(said.contains("added 300 jobs, and then: "), said);
      assertEquals(1, put.waitFor());
      assertEquals(lines(300), stored("slow"));
    } finally {
      put.destroyForcibly();
    }
  }

  @Test
  void aSignalIsAnsweredWithTheNumberOfJobsAdded() throws Exception {
    Process put = ChildCommand.builder("queue", "put", "ended", "--data-dir=" + directory).start();
    try (OutputStream input = put.getOutputStream()) {
      input.write(lines(300).getBytes(UTF_8));
      input.flush();
      Dcore.await("the lines are added", PATIENCE, () -> stored("ended").equals(lines(300)));

      assertTrue(put.toHandle().destroy());

      String said = new String(put.getErrorStream().readAllBytes(), UTF_8);
      assertTrue(said.contains("added 300 jobs, and then: interrupted\n"), said);
      assertEquals(1, put.waitFor());
    } finally {
      put.destroyForcibly();
    }
  }

  @Test
  void aBatchWithoutAnAnswerIsReportedAsUnknownAndNotRepeated() throws Exception {
    AdminClient admin = AdminClient.of(agent.facts(), directory);
    Path token = Files.writeString(directory.resolve("own-token"), admin.token());
    int port = admin.address().port();
    try (FaultyProxy proxy = new FaultyProxy(port, QueueLinesTest::cutAtLine400)) {
      Dcore.Ended ended =
          put(lines(900), "cut", "--agent", proxy.address(), "--token-file=" + token);

      ended.is(1, "and then: it is not known whether it was done: the next ");
      String[] numbers = ended.err().split("\\D+", -1);
      int added = Integer.parseInt(numbers[1]);
      assertTrue(added < 400 && added + Integer.parseInt(numbers[2]) >= 400, ended.err());
      assertEquals(lines(added), stored("cut"));
    }
  }

  private static FaultyProxy.Filter cutAtLine400() {
    StringBuilder seen = new StringBuilder();
    return bytes -> {
      if (seen.append(new String(bytes, ISO_8859_1)).indexOf("line 400") >= 0) {
        throw new IOException("cut");
      }
      return true;
    };
  }

  private static String lines(int count) {
    return String.join(
        "", IntStream.rangeClosed(1, count).mapToObj("line %s\n"::formatted).toList());
  }

  private static JobQueue<String> queue(String name) {
    return agent.node().queue(name, String.class);
  }

  /// Returns the queue's jobs as lines, in delivery order.
  private static String stored(String name) throws Exception {
    List<String> lines = new ArrayList<>();
    byte[] after = {};
    do {
      QueueAnswer.Jobs page = queue(name).list(false, after, 1_000).get();
      page.jobs().forEach(job -> lines.add(new String(job.body(), UTF_8).replace("\"", "") + "\n"));
      after = page.last();
    } while (after.length > 0);
    return String.join("", lines);
  }

  /// A fencing token grows with the log position of its take.
  private static long logPosition() throws Exception {
    var _ = queue("marks").put("mark").get();
    Job<String> mark = queue("marks").take(1, Duration.ofHours(1), Duration.ZERO).get().getFirst();
    return mark.fencingToken();
  }

  private static Dcore.Ended put(String input, String... arguments) {
    Stream<String> command = Stream.of("queue", "put", "--data-dir=" + directory);
    return new Dcore(directory)
        .runWithInput(
            input.getBytes(ISO_8859_1),
            Stream.concat(command, Stream.of(arguments)).toArray(String[]::new));
  }
}
