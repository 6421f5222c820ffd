package dev.dcore.sim.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.Dcore;
import dev.dcore.node.JobQueue;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.explain.tracing.Tracer;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.service.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The user's calls on dcore: the faults that are aimed at them, and how a failure shows them.
@Tag("slow")
final class ExplainedMembersTest {
  private static final FaultChoice NO_FAULTS =
      new FaultChoice(List.of(), FaultChoice.Strength.NONE);
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final int ORDERS = 6;

  /// Accepts each order once, and mails it. Its argument names the bug that it has.
  static final class Shop {
    record Mail(String order) {}

    private final Node node =
        Node.builder().name("shop").dataDirectory(Path.of("data")).expect(1).start();
    private final TextKeyValues keys = node.keyValues();
    private final JobQueue<Mail> mails = node.queue("mails", Mail.class);

    Shop() throws Exception {}

    void main(String[] arguments) throws Exception {
      for (int i = 0; i < 2; i++) {
        var _ = mails.work((mail, _) -> Trials.say(mail.order()));
      }
      Trials.say("open");
      try (ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor()) {
        for (int i = 0; i < 2 * ORDERS; i++) {
          String order = "order-" + i / 2; // The customer sends each order twice.
          Thread.sleep(500);
          var _ = requests.submit(() -> acceptWithRetries(order, arguments[0]));
        }
      }
      node.whenDown().join();
    }

    private boolean acceptWithRetries(String order, String bug) throws InterruptedException {
      while (true) {
        try {
          return accept(order, bug);
        } catch (DcoreException _) {
          Thread.sleep(100);
        }
      }
    }

    private boolean accept(String order, String bug) throws DcoreException, InterruptedException {
      if (bug.equals("reads before") && keys.get(order).isPresent()) {
        return false;
      }
      boolean isNew =
          keys.transact(
              transaction -> {
                if (!bug.equals("reads before") && transaction.get(order).isPresent()) {
                  return false;
                }
                transaction.put(order, "accepted");
                if (!bug.equals("puts after")) {
                  mails.putIn(transaction, new Mail(order));
                }
                return true;
              });
      if (isNew && bug.equals("puts after")) {
        long _ = Dcore.await(mails.put(new Mail(order)));
      }
      return isNew;
    }
  }

  private static Simulated.Outcome attempt(
      long seed, FaultChoice faults, Consumer<Simulation> prepare, Trials.Test test) {
    return Simulated.attempt(
        new Trial(seed, 0, faults, prepare),
        () -> {
          List<String> said = new ArrayList<>();
          Simulated.share("said", (Consumer<String>) said::add);
          Simulated.heal();
          test.run(said);
        });
  }

  private static Simulated.Outcome shop(
      long seed, String bug, FaultKind kind, Consumer<Simulation> prepare) {
    return attempt(
        seed,
        new FaultChoice(List.of(kind), FaultChoice.Strength.MIXED),
        prepare,
        said -> {
          var _ = Simulated.machine("shop").start(Shop.class, bug);
          Simulated.await("the shop stays closed", LONG, () -> said.contains("open"));
          Simulated.faults(Duration.ofSeconds(6));
          Thread.sleep(12_000);
          said.removeIf("open"::equals);
          assertEquals(ORDERS, said.size(), "mails");
        });
  }

  /// Returns the report of the first seed that fails, which tracing must not change.
  private static String firstFailure(String bug, FaultKind kind) {
    for (long seed = 2; seed <= 12; seed++) {
      Simulated.Outcome plain = shop(seed, bug, kind, _ -> {});
      if (!plain.why().isEmpty()) {
        Simulated.Outcome traced = shop(seed, bug, kind, Tracer::attach);
        assertEquals(plain.traceHash(), traced.traceHash());
        assertEquals(plain.events(), traced.events());
        return reportOf(traced);
      }
    }
    throw new AssertionError("no seed finds the bug");
  }

  private static String reportOf(Simulated.Outcome outcome) {
    return outcome.why() + "\n" + String.join("\n", outcome.lately());
  }

  /// In the expected lines, `…` matches any text, and `HERE` a line of this file.
  private static void assertShows(String report, String... lines) {
    for (String each : lines) {
      String pattern =
          Pattern.quote(each)
              .replace("…", "\\E.*\\Q")
              .replace("HERE", "\\EExplainedMembersTest\\.java:\\d+[^)]*\\Q");
      assertTrue(Pattern.compile(pattern).matcher(report).find(), each + " is not in\n" + report);
    }
  }

  @Test
  void aJobThatIsPutAfterItsTransactionIsLostWithTheAnswer() {
    assertShows(
        firstFailure("puts after", FaultKind.CONNECTION_RESET),
        "- not atomic: … commits the transaction (HERE), but …put(Mail[order=…]) on the queue \"mails\" (HERE)",
        "; … then finds \"order-…\" (HERE), and writes nothing",
        "calls, in a transaction, put(\"order-…\", \"accepted\") (HERE)",
        "after shop commits a transaction at …, the write takes effect, but its answer is lost");
  }

  @Test
  void aKeyThatIsReadBeforeItsTransactionGoesStale() {
    assertShows(
        firstFailure("reads before", FaultKind.REPLY_STALL),
        "- stale read: … gets nothing for \"order-…\" (HERE), …in a transaction that has not read it",
        "calls get(\"order-…\") -> nothing (HERE)",
        "ends the transaction -> committed");
  }

  @Test
  void aCorrectProgramSurvivesLostAnswers() {
    int lost = 0;
    for (long seed = 2; seed <= 4; seed++) {
      Simulated.Outcome end = shop(seed, "none", FaultKind.CONNECTION_RESET, _ -> {});
      Trials.assertPassed(end);
      lost += end.faults().getOrDefault(FaultKind.CONNECTION_RESET, 0);
    }
    assertTrue(lost > 0);
  }

  @Test
  void crashesAreAimedAtCallsAndNotAtTheMembersFiles() {
    List<String> aimed = new ArrayList<>();
    Observer faults =
        new Observer() {
          @Override
          public void struck(Fault fault) {
            Optional.of(fault.words())
                .filter(it -> it.matches("(before|after) .*"))
                .ifPresent(aimed::add);
          }
        };
    LongStream.of(2, 3, 4)
        .forEach(
            seed ->
                shop(
                    seed,
                    "none",
                    FaultKind.CRASH,
                    run -> run.observe(Observer.both(run.observer(), faults))));

    assertFalse(aimed.isEmpty());
    aimed.forEach(each -> assertShows(each, " a transaction at ExplainedMembersTest.java:"));
  }

  @Test
  void aMembersThreadsAndFilesAreNoClues() {
    String report =
        reportOf(
            attempt(
                1,
                NO_FAULTS,
                Tracer::attach,
                said -> {
                  var shop = Simulated.machine("shop").start(Shop.class, "none");
                  Simulated.await("no mail", LONG, () -> said.contains("order-0"));
                  shop.losePower();
                  var _ = shop.start(Shop.class, "none");
                  Simulated.await("order-5 is mailed once", Duration.ofSeconds(15), () -> false);
                }));

    assertShows(report, "works on attempt 1 at job … of the queue \"mails\": …order-5");
    assertFalse(report.contains("\"dcore-") || report.contains("/data/"), report);
  }

  /// Takes a lock, and keeps it.
  static final class Holder {
    void main() throws Exception {
      String name = System.getenv("HOSTNAME");
      Node node =
          Node.builder()
              .name(name)
              .bind(name + ":7000")
              .seeds("a:7000", "b:7000", "c:7000")
              .insecure(true)
              .expect(3)
              .start();
      if (!name.equals("c")) {
        Thread.sleep(name.equals("a") ? 0 : 3_000);
        node.locks().lock("stock").asJavaLock().lock();
        Trials.say(name);
      }
      node.whenDown().join();
    }
  }

  @Test
  void aHolderThatHasLostItsLockIsAClue() {
    String report =
        reportOf(
            attempt(
                1,
                NO_FAULTS,
                Tracer::attach,
                said -> {
                  List.of("a", "b", "c").forEach(it -> Simulated.machine(it).start(Holder.class));
                  Simulated.await("nobody gets the lock", LONG, () -> !said.isEmpty());
                  Thread.sleep(4_000);
                  Simulated.machine("a").pause(Duration.ofSeconds(30));
                  Thread.sleep(20_000);
                  assertEquals(List.of("a"), said);
                }));

    assertShows(
        report,
        "- two holders: a \"main\" acquires the lock \"stock\" (HERE) … when b \"main\" acquires it",
        "b calls lock() on the lock \"stock\", which a \"main\" acquired at …(HERE)");
  }

  @Test
  void aHangInALocalClusterNamesTheHolderOfTheLock() {
    String report =
        reportOf(
            attempt(
                1,
                NO_FAULTS,
                Tracer::attach,
                _ -> {
                  var boss = LocalCluster.start(1).node(1).locks().election("boss");
                  Grant _ = boss.lead(LONG);
                  var _ =
                      Thread.ofVirtual().name("rival").start(() -> boss.lock().asJavaLock().lock());
                  Simulated.await("the rival never leads", Duration.ofSeconds(5), () -> false);
                }));

    assertShows(
        report,
        "calls acquire(5m) on the election \"boss\" -> token ",
        "calls lock() on the election \"boss\", which main \"main\" acquired at");
  }

  @Test
  void aReadGoesStaleWhileItsThreadSleeps() {
    String report =
        reportOf(
            attempt(
                1,
                NO_FAULTS,
                Tracer::attach,
                _ -> {
                  var keys = LocalCluster.start(1).node(1).keyValues();
                  keys.put("count", "0");
                  FutureTask<?> other =
                      new FutureTask<>(
                          () -> {
                            Thread.sleep(200);
                            keys.put("count", "5");
                            return keys;
                          });
                  var _ = Thread.ofVirtual().name("other").start(other);
                  String seen = keys.get("count").orElseThrow();
                  Thread.sleep(500);
                  keys.put("count", seen + "1");
                  assertEquals(Optional.of("51"), keys.get("count"));
                }));

    assertShows(report, "- stale read: main \"main\" gets \"0\" for \"count\"");
  }

  @Test
  void aClientsJobThatWritesInTwoAttemptsIsAClue() {
    String report =
        reportOf(
            attempt(
                1,
                NO_FAULTS,
                Tracer::attach,
                _ -> {
                  Node node = LocalCluster.start(1, NodeBuilder::admin).node(1);
                  DcoreClient client = DcoreClient.connect(node.dataDirectory().getParent());
                  JobQueue<Integer> deposits = client.queue("deposits", Integer.class);
                  var _ =
                      deposits.work(
                          (amount, job) -> {
                            client.keyValues().put("balance", "" + amount * job.attempt());
                            if (job.attempt() == 1) {
                              throw new IOException("no mail server");
                            }
                          });
                  long _ = Dcore.await(deposits.put(70));
                  Thread.sleep(5_000);
                  assertEquals(Optional.of("70"), client.keyValues().get("balance"));
                }));

    assertShows(
        report,
        "- done twice: attempt 1 at job … of the queue \"deposits\" on main writes \"balance\" (HERE)",
        "ends the attempt -> fails with IOException: no mail server",
        "works on attempt 2 at job … of the queue \"deposits\": 70");
    assertFalse(report.contains(" sends "), report);
  }
}
