package dev.dcore.sim.check.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.service.Carrier;
import dev.dcore.kernel.service.Channel;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.service.DurableValue;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.CheckResult;
import dev.dcore.sim.check.CheckResult.Verdict;
import dev.dcore.sim.check.Effort;
import dev.dcore.sim.check.NotCheckable;
import dev.dcore.sim.check.Step;
import dev.dcore.sim.history.SequentialModel;
import dev.dcore.sim.service.ModelCheck;
import dev.dcore.sim.service.SimulatedCluster;
import dev.dcore.sim.service.Trial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ModelCheckTest {
  private static final NodeId N1 = new NodeId(0, 1);
  private static final NodeId N2 = new NodeId(0, 2);
  private static final Bounds TWO = Bounds.DEFAULT.withNodes(2);
  private static final Effort PLAIN =
      ReductionsTest.withoutSymmetry(Effort.DEFAULT, /* independence= */ false);
  private static final byte[] ONE = {1};

  private static int staticCount;

  private enum Singleton {
    ONLY;

    @SuppressWarnings("ImmutableEnumChecker") // The search must notice this state.
    int count;
  }

  record Note(int number) {}

  record Swap(int value) implements Question<Integer> {}

  /// A service whose behaviour each test supplies, and which logs what it sees.
  static final class Probe implements Service {
    final Host host;
    final Channel<Note> channel;
    final DurableValue value;
    final DurableKeys keys;
    final List<Object> log = new ArrayList<>();
    final Consumer<Probe> onStart;
    Consumer<Note> onNote = note -> log.add(note.number);
    NodeIdentity self;

    Probe(Host host, Carrier carrier, Consumer<Probe> onStart) {
      this.host = host;
      this.onStart = onStart;
      channel = host.channel(Note.class, carrier, (_, note) -> onNote.accept(note));
      value = host.value("value");
      keys = host.keys("keys");
    }

    @Override
    public void start(NodeIdentity identity) {
      self = identity;
      onStart.accept(this);
    }

    @Override
    public void onMember(MemberEvent event) {
      log.add(event.kind());
    }

    boolean is(NodeId id) {
      return self.id().equals(id);
    }

    void sendToN1(int count) {
      for (int i = 1; i <= count && !is(N1) && self.boot() == 1; i++) {
        channel.send(N1, new Note(i));
      }
    }
  }

  private static SimulatedCluster start(Trial trial, Carrier carrier, Consumer<Probe> onStart) {
    return trial.start(host -> new Probe(host, carrier, onStart));
  }

  /// Returns every log that n1 has in some reachable state.
  private static String logs(Bounds bounds, Carrier carrier, Consumer<Probe> onStart) {
    Set<String> logs = new TreeSet<>();
    Consumer<String> keep = new Outside(logs);
    ModelCheck.run(
            bounds,
            trial -> {
              SimulatedCluster cluster = start(trial, carrier, onStart);
              cluster.always(
                  "logs are collected",
                  () -> {
                    cluster.services(Probe.class).stream()
                        .filter(it -> it.is(N1))
                        .forEach(it -> keep.accept(it.log.toString()));
                    return true;
                  });
            })
        .assertPassed();
    return String.join(" ", logs);
  }

  /// Collects values across runs. It is marked stateless so that the search does not roll it back.
  record Outside(Set<String> all) implements Consumer<String>, Shape.Stateless {
    @Override
    public void accept(String each) {
      all.add(each);
    }
  }

  /// Represents a library whose state is invisible to the search.
  record Counter(AtomicInteger count) implements Shape.Stateless {
    int next() {
      return count.incrementAndGet();
    }
  }

  private static Verdict.Violated violated(CheckResult result) {
    return assertInstanceOf(Verdict.Violated.class, result.verdict(), result::toString);
  }

  private static String refusal(Consumer<Trial> simulate) {
    return assertThrows(NotCheckable.class, () -> ModelCheck.run(TWO, simulate)).getMessage();
  }

  @Test
  void datagramsArriveInAnyOrderAndStreamsInOrder() {
    assertEquals("[1, 2] [1] [2, 1] [2] []", logs(TWO, Carrier.DATAGRAM, it -> it.sendToN1(2)));
    assertEquals("[1, 2] [1] []", logs(TWO, Carrier.STREAM, it -> it.sendToN1(2)));
  }

  @Test
  void onlyDatagramsAreDuplicatedAndOnlyWithinTheBound() {
    Bounds bounds = TWO.withDuplicates(1);
    assertEquals("[1, 1] [1] []", logs(bounds, Carrier.DATAGRAM, it -> it.sendToN1(1)));
    assertEquals("[1] []", logs(bounds, Carrier.STREAM, it -> it.sendToN1(1)));
  }

  @Test
  void aLossOrACrashLeavesAGapInAStream() {
    assertEquals(
        "[1, 2] [1] [2] []", logs(TWO.withLosses(1), Carrier.STREAM, it -> it.sendToN1(2)));
    assertTrue(logs(TWO.withCrashes(1), Carrier.STREAM, it -> it.sendToN1(3)).contains("[1, 3]"));
  }

  @Test
  void aCrashKeepsOrLosesTheSaveInFlight() {
    Consumer<Probe> saves =
        it -> {
          it.log.add(it.self.boot() + ":" + it.value.get().length);
          it.value.save(ONE, () -> {});
        };
    assertEquals("[1:0] [2:0] [2:1]", logs(TWO.withCrashes(1), Carrier.STREAM, saves));
  }

  @Test
  void aCrashKeepsAPrefixOfTheWritesToKeys() {
    Consumer<Probe> writes =
        it ->
            it.keys.open(
                _ -> {
                  for (byte key = 1; key <= 2; key++) {
                    if (it.self.boot() == 1) {
                      it.keys.write(List.of(new DurableKeys.Edit(new byte[] {key}, ONE)), _ -> {});
                    } else if (it.keys.read().get(new byte[] {key}) != null) {
                      it.log.add(key);
                    }
                  }
                });
    assertEquals("[1, 2] [1] []", logs(TWO.withNodes(1).withCrashes(1), Carrier.STREAM, writes));
  }

  @Test
  void aCallEndsOnceWithItsResponseOrItsTimeout() {
    Consumer<Probe> calls =
        it -> {
          it.host.serve("echo", (_, body, answer) -> answer.accept(new Outcome.Ok(body)));
          it.host.call(N2, "echo", ONE, 1, end -> it.log.add(end.getClass().getSimpleName()));
        };
    assertEquals("[Indeterminate] [Ok] []", logs(TWO, Carrier.STREAM, calls));
  }

  @Test
  void aMemberIsDeclaredDeadAndRevives() {
    assertEquals("[DIED, REVIVED] [DIED] []", logs(TWO.withSuspicions(1), Carrier.STREAM, _ -> {}));
  }

  @Test
  void aDrawTakesEveryValueOrBothEndsOfAWideRange() {
    assertEquals(
        "[0] [1] [2]",
        logs(TWO, Carrier.STREAM, it -> it.log.add(it.host.choices().choice("x").below(3))));
    assertEquals(
        "[10] [39] [69] [99]",
        logs(TWO, Carrier.STREAM, it -> it.log.add(it.host.choices().choice("x").between(10, 99))));
  }

  @Test
  void timersFireInTheOrderOfTheirDeadlinesOnlyIfTheyArePunctual() {
    Consumer<Probe> sets =
        it -> {
          Timers<Integer> timers = it.host.timers(it.log::add);
          timers.set(1, 1);
          timers.set(2, 2);
        };
    assertEquals("[1, 2] [1] [2, 1] [2] []", logs(TWO, Carrier.STREAM, sets));
    assertEquals("[1, 2] [1] []", logs(TWO.withTime(Bounds.Time.PUNCTUAL), Carrier.STREAM, sets));
    assertEquals("[1] [2] []", logs(TWO.withTimers(1), Carrier.STREAM, sets));
  }

  @Test
  void aClockThatIsFirstReadLateInARunHasAdvanced() {
    Consumer<Probe> reads =
        it -> {
          it.onNote = _ -> it.log.add((it.host.nowNanos() - Clocks.START_NANOS) / 1_000_000_000);
          it.host.timers(_ -> it.sendToN1(1)).set("later", it.is(N1) ? 0 : 5_000_000_000L);
        };
    Bounds unpaused = TWO.withPauses(0);
    assertEquals("[5] []", logs(unpaused.withTime(Bounds.Time.SHARED), Carrier.STREAM, reads));
    assertEquals("[0] [3600] []", logs(TWO.withTime(Bounds.Time.FREE), Carrier.STREAM, reads));
  }

  @Test
  void aMessageThatIsIgnoredAtFirstCanStillArriveLater() {
    assertEquals("[1] []", logs(TWO, Carrier.DATAGRAM, ModelCheckTest::wakeLate));
  }

  private static void wakeLate(Probe it) {
    it.onNote = _ -> {};
    it.host.timers(_ -> it.onNote = note -> it.log.add(note.number)).set("wake", 1);
    it.sendToN1(1);
  }

  @Test
  void aReplyIsNotIndependentOfTheStepThatSendsIt() {
    Consumer<Probe> echoes =
        it -> {
          if (it.is(N1)) {
            it.channel.send(N2, new Note(1));
          } else {
            it.onNote = note -> it.channel.send(N1, note);
          }
        };
    assertEquals("[1] []", logs(TWO, Carrier.DATAGRAM, echoes));
  }

  @Test
  void statesDifferByWhatALambdaHasCaptured() {
    Consumer<Probe> captures =
        it -> {
          int drawn = it.host.choices().choice("x").below(2);
          Runnable saved = () -> it.log.add(drawn);
          it.value.save(ONE, saved);
        };
    assertEquals("[0] [1] []", logs(TWO, Carrier.STREAM, captures));
  }

  @Test
  void equalSetsAreOneStateHoweverTheyWereFilledAndThreadsFindAllOfThem() {
    int notes = 17;
    CheckResult result =
        ModelCheck.run(
            TWO,
            PLAIN.withThreads(3),
            _ -> {},
            trial ->
                start(
                    trial,
                    Carrier.DATAGRAM,
                    it -> {
                      Set<Integer> got = new TreeSet<>();
                      it.onNote = note -> got.add(Math.min(note.number, 4));
                      it.sendToN1(notes);
                    }));
    result.assertPassed();
    assertEquals(1 << notes, result.progress().states());
    assertEquals(notes, result.progress().depth());
    assertEquals(2 + (1 << 4) + 1, result.progress().nodeStates());
  }

  @Test
  void symmetryIsUsedOnlyForNodesThatNeitherTheServiceNorAPropertyTellsApart() {
    Bounds four = Bounds.DEFAULT.withNodes(4);
    Consumer<Probe> echoes = it -> it.channel.send(N1, new Note(1));
    assertEquals(
        List.of(List.of(2, 3, 4)),
        ModelCheck.run(four, trial -> start(trial, Carrier.DATAGRAM, echoes)).symmetric());
    CheckResult result =
        ModelCheck.run(
            four.withCrashes(1),
            trial -> {
              SimulatedCluster cluster = start(trial, Carrier.DATAGRAM, _ -> {});
              cluster.always("n3 starts once", () -> cluster.nodes().get(2).starts() == 1);
            });
    assertEquals(
        List.of("n3 crashes", "n3 restarts"),
        violated(result).run().stream().skip(4).map(Step::toString).toList());
  }

  @Test
  void aViolationHasAShortestRunInWords() {
    CheckResult result =
        ModelCheck.run(
            TWO,
            trial -> {
              SimulatedCluster cluster = start(trial, Carrier.DATAGRAM, it -> it.sendToN1(2));
              cluster.always(
                  "2 is not first",
                  () -> cluster.services(Probe.class).getFirst().log.indexOf(2) != 0);
            });
    assertEquals("it is not true that 2 is not first", violated(result).why());
    assertEquals(
        List.of(
            "n1 starts",
            "n2 starts; sends Note[number=1] to n1; sends Note[number=2] to n1",
            "n1 receives Note[number=2] from n2"),
        violated(result).run().stream().map(Step::toString).toList());
    assertEquals(1, violated(result).run().getLast().sentIn());
    assertThrows(AssertionError.class, result::assertPassed);
  }

  @Test
  void anExceptionInAServiceIsAViolation() {
    Consumer<Probe> throwsOnNote =
        it -> {
          it.onNote = _ -> it.log.removeFirst();
          it.sendToN1(1);
        };
    CheckResult result = ModelCheck.run(TWO, trial -> start(trial, Carrier.STREAM, throwsOnNote));
    assertEquals("n1 throws java.util.NoSuchElementException", violated(result).why());
  }

  @Test
  void aSituationThatNoRunReachesFailsTheCheck() {
    CheckResult result =
        ModelCheck.run(
            TWO,
            trial -> {
              SimulatedCluster cluster = start(trial, Carrier.STREAM, it -> it.sendToN1(1));
              cluster.sometimes(
                  "one", () -> cluster.services(Probe.class).getFirst().log.size() == 1);
              cluster.sometimes(
                  "two", () -> cluster.services(Probe.class).getFirst().log.size() == 2);
            });
    assertEquals(List.of("one"), result.reached());
    assertEquals(List.of("two"), result.unreached());
    assertFalse(result.passed());
  }

  @Test
  void aGoalFailsWhereNothingMoreCanHappen() {
    Consumer<Trial> simulate =
        trial -> {
          SimulatedCluster cluster = start(trial, Carrier.DATAGRAM, it -> it.sendToN1(2));
          cluster.eventually(
              "one arrives",
              Duration.ZERO,
              () -> !cluster.services(Probe.class).getFirst().log.isEmpty());
        };
    for (Effort effort : List.of(PLAIN, Effort.DEFAULT)) {
      ModelCheck.run(TWO.withLosses(1), effort, _ -> {}, simulate).assertPassed();
      List<Step> run = violated(ModelCheck.run(TWO.withLosses(2), effort, _ -> {}, simulate)).run();
      assertEquals(
          List.of(Step.Kind.LOSS, Step.Kind.LOSS), run.stream().skip(2).map(Step::kind).toList());
    }
  }

  @Test
  void aGoalFailsIfItsMessageArrivesTooEarly() {
    Consumer<Trial> simulate =
        trial -> {
          SimulatedCluster cluster = start(trial, Carrier.DATAGRAM, ModelCheckTest::wakeLate);
          cluster.eventually(
              "it counts",
              Duration.ZERO,
              () -> !cluster.services(Probe.class).getFirst().log.isEmpty());
        };
    assertTrue(violated(ModelCheck.run(TWO, simulate)).why().endsWith("it counts"));
  }

  @Test
  void aPropertyMayRememberEarlierStatesOfItsOwnRun() {
    Consumer<Trial> simulate =
        trial -> {
          SimulatedCluster cluster = start(trial, Carrier.DATAGRAM, it -> it.sendToN1(2));
          AtomicInteger longest = new AtomicInteger();
          cluster.always(
              "no log shrinks",
              () ->
                  cluster.services(Probe.class).stream()
                      .filter(it -> it.is(N1))
                      .allMatch(it -> longest.getAndSet(it.log.size()) <= it.log.size()));
        };
    ModelCheck.run(TWO, simulate).assertPassed();
    assertEquals(5, violated(ModelCheck.run(TWO.withCrashes(1), simulate)).run().size());
  }

  @Test
  void aPropertyThatKeepsItsMemoryInAServiceIsRefused() {
    Consumer<Trial> simulate =
        trial -> {
          SimulatedCluster cluster = start(trial, Carrier.DATAGRAM, _ -> {});
          cluster.always("noted", () -> cluster.services(Probe.class).getFirst().log.add(1));
        };
    assertTrue(refusal(simulate).startsWith("a property changes a service"));
  }

  @Test
  void aStaticFieldIsPartOfTheStateAndIsRestoredAfterwards() {
    Consumer<Probe> counts = it -> it.host.timers(_ -> it.log.add(++staticCount)).set("count", 1);
    assertEquals("[1] [2] []", logs(TWO, Carrier.STREAM, counts));
    assertEquals(0, staticCount);
    Consumer<Probe> countsInEnum =
        it -> it.host.timers(_ -> it.log.add(++Singleton.ONLY.count)).set("count", 1);
    assertEquals("[1] [2] []", logs(TWO, Carrier.STREAM, countsInEnum));
  }

  @Test
  void anExceptionInTheClientsModelIsAViolation() {
    SequentialModel<Integer, Swap, Integer> broken =
        new SequentialModel<>() {
          @Override
          public Integer initial() {
            return 0;
          }

          @Override
          public Integer apply(Integer state, Swap input, Integer output) {
            throw new AssertionError("unfinished");
          }
        };
    Consumer<Probe> answers = it -> it.host.answer(Swap.class, (_, answer) -> answer.accept(0));
    CheckResult result =
        ModelCheck.run(
            TWO,
            trial ->
                start(trial, Carrier.STREAM, answers).clients(1, _ -> new Swap(1), broken).check());
    assertEquals(
        "the clients' model throws java.lang.AssertionError: unfinished", violated(result).why());
  }

  @Test
  void aVerdictSaysThatAGoalWasNeverEvaluated() {
    CheckResult result =
        ModelCheck.run(
            TWO,
            trial ->
                start(trial, Carrier.STREAM, it -> it.host.every(Duration.ofSeconds(1), () -> {}))
                    .eventually("never", Duration.ZERO, () -> false));
    assertTrue(result.within().contains("eventually is not checked"), result::toString);
  }

  @Test
  void sharedDataThatTheSearchCannotRestoreIsRefused() {
    for (Object shared : List.of(new ThreadLocal<>() {}, new LinkedBlockingQueue<>())) {
      assertTrue(
          refusal(trial -> start(trial, Carrier.STREAM, _ -> Objects.requireNonNull(shared)))
              .endsWith("whose state the search cannot read"));
    }
  }

  @Test
  void aRegisterIsLinearizableOnOneNodeButNotAsTwoCopies() {
    SequentialModel<Integer, Swap, Integer> register =
        new SequentialModel<>() {
          @Override
          public Integer initial() {
            return 0;
          }

          @Override
          public Integer apply(Integer state, Swap input, Integer output) {
            return output == null || output.equals(state) ? input.value : null;
          }
        };
    Consumer<Probe> swaps =
        it -> {
          AtomicInteger held = new AtomicInteger();
          it.host.answer(
              Swap.class,
              (swap, answer) -> {
                int old = held.getAndSet(swap.value);
                it.value.save(ONE, () -> answer.accept(old));
              });
        };
    Consumer<Trial> simulate =
        trial ->
            start(trial, Carrier.STREAM, swaps)
                .clients(2, draw -> new Swap(1 + draw.below(2)), register)
                .check();
    ModelCheck.run(TWO.withNodes(1), simulate).assertPassed();
    Consumer<Probe> ignoresZero =
        it ->
            it.host.answer(
                Swap.class,
                (swap, answer) -> {
                  if (swap.value != 0) {
                    answer.accept(0);
                  }
                });
    CheckResult deaf =
        ModelCheck.run(
            TWO.withNodes(1).withOperations(1),
            trial ->
                start(trial, Carrier.STREAM, ignoresZero)
                    .clients(1, draw -> new Swap(draw.below(2)), register)
                    .check());
    assertEquals(List.of("a client gets an answer to Swap()"), deaf.unreached());
    Verdict.Violated violation = violated(ModelCheck.run(TWO, simulate));
    assertTrue(violation.why().contains("not linearizable"), violation.why());
    assertEquals(6, violation.run().size());
  }

  @Test
  void theFaultsThatAFileExcludesSetTheDefaults() {
    CheckResult result =
        ModelCheck.run(
            TWO.withDuplicates(2),
            trial -> {
              SimulatedCluster cluster = start(trial, Carrier.STREAM, _ -> {});
              cluster.onlyFaults(FaultKind.POWER_LOSS);
              cluster.runWithFaults(Duration.ofSeconds(1));
            });
    assertEquals(
        "no violation in 3 states, within these bounds: 2 nodes; 1 crash; no losses; 2 duplicates;"
            + " no members declared dead; 2 timers per node; timers in any order; all members known from the start",
        result.toString());
  }

  @Test
  void anEndlessSearchIsCutShortAndDoesNotPass() {
    Consumer<Trial> endless =
        trial ->
            start(
                trial,
                Carrier.STREAM,
                it -> {
                  it.onNote =
                      note -> it.channel.send(it.is(N1) ? N2 : N1, new Note(note.number + 1));
                  it.sendToN1(1);
                });
    CheckResult full = ModelCheck.run(TWO, PLAIN.withMemoryBytes(100_000), _ -> {}, endless);
    assertEquals(new Verdict.CutShort("the memory is full"), full.verdict());
    assertFalse(full.passed() || full.toString().contains("no violation"));
    CheckResult late = ModelCheck.run(TWO, PLAIN.withTime(Duration.ofMillis(1)), _ -> {}, endless);
    assertEquals(new Verdict.CutShort("the time is up"), late.verdict());
    CheckResult shallow = ModelCheck.run(TWO.withDepth(5), endless);
    assertTrue(shallow.passed() && shallow.within().contains("5 steps"));
    assertEquals(6, shallow.progress().states());
  }

  @Test
  void aStepThatNeverReturnsIsRefusedWithItsStack() {
    Subject subject = new Subject();
    Semaphore blocked = new Semaphore(0);
    subject.start(List.of(host -> new Probe(host, Carrier.STREAM, _ -> block(blocked))));
    NotCheckable refused =
        assertThrows(
            NotCheckable.class,
            () -> Search.run(subject, TWO, PLAIN, _ -> blocked.acquireUninterruptibly(), 2));
    assertTrue(refused.getMessage().contains("does not return"), refused::getMessage);
    assertTrue(
        Stream.of(refused.getStackTrace()).anyMatch(it -> it.getMethodName().equals("block")));
  }

  private static void block(Semaphore blocked) {
    blocked.release(Integer.MAX_VALUE);
    while (!Thread.currentThread().isInterrupted()) {
      LockSupport.park();
    }
  }

  @Test
  void whatTheSearchCannotFollowIsRefused() {
    Function<Trial, SimulatedCluster> idle = trial -> start(trial, Carrier.STREAM, _ -> {});
    Counter elsewhere = new Counter(new AtomicInteger());
    assertTrue(refusal(Trial::seed).contains("seed"));
    assertTrue(refusal(_ -> {}).contains("starts no cluster"));
    assertTrue(refusal(trial -> idle.apply(trial).simulation()).contains("simulation"));
    assertTrue(refusal(trial -> idle.apply(trial).nodes().getFirst().kill()).contains("kill"));
    assertTrue(
        refusal(trial -> idle.apply(trial).services(Probe.class)).contains("outside always"));
    assertTrue(
        refusal(trial -> start(trial, Carrier.STREAM, it -> it.log.add(elsewhere.next())))
            .contains("is not deterministic"));
    assertTrue(
        refusal(trial -> start(trial, Carrier.STREAM, it -> it.log.add(new ThreadLocal<>())))
            .contains("ThreadLocal"));
    List<Object> shared = new ArrayList<>();
    assertTrue(
        refusal(trial -> start(trial, Carrier.STREAM, it -> shared.add(it.log)))
            .contains("shares its mutable ArrayList"));
  }
}
