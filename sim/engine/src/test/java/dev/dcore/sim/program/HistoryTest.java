package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.samples.calls.Recorded;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.monitoring.events.ApplicationFailure;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.monitoring.events.RunEnded;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.service.Trial;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests [History], [Register] and [SimulatedClient] in simulated runs.
class HistoryTest {
  private final List<String> warnings = new ArrayList<>();
  private final List<String> errors = new ArrayList<>();
  private final Map<String, Boolean> reached = new TreeMap<>();

  private Simulated.Outcome attempt(long seed, Simulated.Program main) {
    Observer notes =
        new Observer() {
          @Override
          public void noted(TraceEvent event) {
            if (event instanceof Caveat) {
              warnings.add(withoutLines(event.name()));
            } else if (event instanceof ApplicationFailure) {
              errors.add(withoutLines(event.name()));
            } else if (event instanceof RunEnded end) {
              reached.putAll(end.evidence().reached());
            }
          }
        };
    FaultChoice none = new FaultChoice(List.of(), FaultChoice.Strength.NONE);
    return Simulated.attempt(
        new Trial(seed, 0, none, run -> run.observe(Observer.both(run.observer(), notes))), main);
  }

  private String verdict(Simulated.Program main) {
    return withoutLines(attempt(1, main).why());
  }

  private List<String> verdicts(Class<?> program) {
    Simulated.Program strictly =
        () -> {
          Simulated.failOnRaces();
          Simulated.launch(program.getName());
        };
    return LongStream.rangeClosed(1, 10).mapToObj(seed -> attempt(seed, strictly).why()).toList();
  }

  private static String withoutLines(String text) {
    return text.replaceAll("\\.java:\\d+", "");
  }

  private static void timeOut() throws IOException {
    throw new IOException("no reply");
  }

  @Test
  void aStaleReadEndsTheRunAndShowsTheCallsThatConflict() {
    Simulated.Outcome outcome =
        attempt(
            1,
            () -> {
              Register<String> address = Register.of("address", "");
              SimulatedClient.run(
                  20,
                  n -> {
                    address.write(n + " Elm St.", () -> {});
                    address.read(() -> Math.min(n, 6) + " Elm St.");
                  });
            });

    assertEquals(
        """
        the history of "address" is not linearizable; read returns "6 Elm St.", but the model returns "7 Elm St." (HistoryTest)
          the calls that conflict:
           2.5 to 2.5   main "client 1": write "6 Elm St." succeeds (HistoryTest)
           3.0 to 3.0   main "client 1": write "7 Elm St." succeeds (HistoryTest)
           3.0 to 3.0   main "client 1": read returns "6 Elm St." (HistoryTest)\
        """,
        withoutLines(outcome.why() + "\n" + outcome.details()).replaceAll("(\\.\\d)\\d+", "$1"));
    assertEquals(3, outcome.nanos() / 1e9, 0.1);
  }

  @Test
  void aLongHistoryOfAMapIsCheckedAtTheEnd() {
    assertEquals(
        "the history of \"stock\" is not linearizable; at [1], read returns 1998, but the model returns 1999 (HistoryTest)",
        verdict(
            () -> {
              Register<Integer> stock = Register.of("stock", 0);
              for (int i = 0; i < 2_000; i++) {
                stock.at(i % 2).write(i, () -> {});
              }
              stock.at(0).read(() -> 1_998);
              stock.at(1L).read(() -> 1_998);
            }));
  }

  @Test
  void aFailedWriteMayTakeEffectLaterButIsNoEvidence() {
    assertEquals(
        "",
        verdict(
            () -> {
              Register<Integer> stock = Register.of("stock", 0);
              SimulatedClient.run(
                  40, n -> stock.write(n, HistoryTest::timeOut), n -> stock.read(() -> n / 10));
            }));
    assertEquals(
        List.of(
            "client 1 of a workload failed in every round: HistoryTest throws java.io.IOException",
            "the history of \"stock\" proves little, because no write succeeded: HistoryTest throws java.io.IOException"),
        warnings);
  }

  @Test
  void aHistoryWithoutResultsOrWithUncheckedCallsWarns() {
    assertEquals(
        "",
        verdict(
            () -> {
              Register<Integer> _ = Register.of("empty", 0);
              Register.of("unread", 0).write(1, () -> {});
              Register<Integer> cut = Register.of("cut", 0);
              for (int i = 0; i < 500; i++) {
                cut.read(() -> 0);
              }
              Runtime.getRuntime().halt(0);
            }));
    assertEquals(
        List.of(
            "the history of \"empty\" proves nothing, because no call returned a value",
            "the history of \"unread\" proves nothing, because no call returned a value",
            "the history of \"cut\" has calls that were not checked: wait for them, and then return from main"),
        warnings);
    assertEquals(false, reached.get("a call in the history of \"empty\" returns a value"));
    assertEquals(true, reached.get("a call in the history of \"cut\" returns a value"));
  }

  @Test
  void anUndecidedHistoryFails() {
    String verdict =
        verdict(
            () -> {
              History<AtomicInteger> sum = History.of("sum", AtomicInteger::new);
              SimulatedClient.run(
                  40, _ -> sum.run("add", HistoryTest::timeOut, it -> it.addAndGet(2)));
              sum.call("get", () -> 41, AtomicInteger::get);
            });

    assertTrue(verdict.contains("undecided; the search gave up on 41 calls, 40 of them"), verdict);
  }

  @Test
  void aCallForWhichTheModelThrowsMustNotSucceed() {
    assertEquals(
        "the history of \"jobs\" is not linearizable; take succeeds, but the model throws java.util.NoSuchElementException (HistoryTest)",
        verdict(() -> History.of("jobs", ArrayDeque::new).run("take", () -> {}, ArrayDeque::pop)));
  }

  @Test
  void aModelWhoseStateCannotBeSavedIsRefused() {
    String verdict =
        verdict(
            () ->
                History.of("permits", () -> new Semaphore(1))
                    .call("take", () -> true, Semaphore::tryAcquire));

    assertTrue(verdict.matches(".* cannot be checked: .*Semaphore.*"), verdict);
  }

  @Test
  void aResultIsCopiedWhenItReturns() {
    assertEquals(
        "",
        verdict(
            () -> {
              List<byte[]> live = new ArrayList<>();
              History<List<byte[]>> log = History.of("log", ArrayList::new);
              for (int i = 0; i < 3; i++) {
                log.run("add", () -> live.add(new byte[1]), model -> model.add(new byte[1]));
                log.call("list", () -> live, model -> model);
              }
            }));
  }

  @Test
  void aBeanIsCopiedWhenItIsRecorded() {
    assertEquals("", verdict(() -> editAndSave(true)));
    assertTrue(verdict(() -> editAndSave(false)).contains("is not linearizable"));
  }

  private static void editAndSave(boolean isSaved) throws Exception {
    List<String> row = new ArrayList<>();
    Register<Recorded.Cart> cart = Register.of("cart", new Recorded.Cart(row));
    for (String item : List.of("tea", "jam", "oil")) {
      Recorded.Cart mine = cart.read(() -> new Recorded.Cart(row));
      mine.items.add(item);
      cart.write(
          mine,
          () -> {
            mine.items.add("stamp"); // As a repository sets an id or a version.
            row.addAll(isSaved ? List.of(item, "stamp") : List.of());
          });
      mine.items.clear();
    }
  }

  @Test
  void aClientsProgrammingErrorFailsTheRunUnlessAFaultHasStruck() {
    SimulatedClient careless = n -> IO.println(new TreeMap<Integer, String>().get(n).trim());

    assertTrue(verdict(() -> SimulatedClient.run(1, careless)).contains("NullPointerException"));
    SimulatedClient unlocks = _ -> new ReentrantLock().unlock();
    assertTrue(verdict(() -> SimulatedClient.run(1, unlocks)).contains("IllegalMonitorState"));
    assertEquals(
        "",
        verdict(
            () -> {
              Simulated.machine("a").start(Recorded.Idle.class).kill();
              SimulatedClient.run(1, careless);
            }));
  }

  @Test
  void exceptionsOnPurposeAreOnlyCounted() {
    SimulatedClient explicit =
        _ -> {
          throw new NullPointerException("no name");
        };
    SimulatedClient validating = n -> IO.println(Objects.checkIndex(n, 0));
    SimulatedClient absent =
        n ->
            IO.println(
                Stream.of(n).skip(1).findAny().orElseThrow(ConcurrentModificationException::new));

    assertEquals("", verdict(() -> SimulatedClient.run(2, explicit, validating, absent)));
    assertEquals(6, errors.size());
    assertTrue(
        errors.contains("a client failed: HistoryTest throws java.lang.NullPointerException"));
  }

  @Test
  void processesShareAHistoryThatOutlivesThem() {
    String verdict =
        verdict(
            () -> {
              Simulated.share("order", Register.of("order", "none"));
              Simulated.machine("a").start(Recorded.OneCall.class, "write", "1").awaitExit();
              Simulated.machine("b").start(Recorded.OneCall.class, "read", "1").awaitExit();
              Simulated.machine("c").start(Recorded.OneCall.class, "read", "2").awaitExit();
            });

    assertTrue(verdict.matches(".*read returns Order.count=2.*count=1.*\\(Recorded\\)"), verdict);
  }

  @Test
  void aWorkloadFindsALostUpdate() {
    List<String> verdicts = verdicts(Recorded.ReadThenWrite.class);

    assertTrue(verdicts.stream().anyMatch(it -> it.contains("not linearizable")), "" + verdicts);
    assertEquals(verdicts, verdicts(Recorded.ReadThenWrite.class));
  }

  @Test
  void recordingRaisesNoDataRace() {
    verdicts(Recorded.Atomic.class).forEach(each -> assertEquals("", each));
    assertEquals(List.of(), warnings);
  }

  @Test
  void recordingHidesNoDataRace() {
    verdicts(Recorded.Racy.class).forEach(it -> assertTrue(it.startsWith("data race on"), it));
  }
}
