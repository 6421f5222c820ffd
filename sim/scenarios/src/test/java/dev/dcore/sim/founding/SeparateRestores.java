package dev.dcore.sim.founding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.replica.GroupTrace;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimClock;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.transport.SimNetwork;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongFunction;

/// Restores three machines with skewed clocks one by one, then injects power losses and partitions
/// while they agree on the era and start it. Returns the violations.
public final class SeparateRestores implements LongFunction<List<String>> {
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final int FAULTS = 8;

  /// Far above any clock value, so the era can only reach it through one machine's minimum
  /// position.
  private static final long POSITION_MIN = 50_000_000_000_000L;

  @Override
  public List<String> apply(long seed) {
    String why = attempt(seed, () -> run(new SplittableRandom(seed)));
    return why.isEmpty() ? List.of() : List.of(why);
  }

  /// Runs a program without random faults. Returns why it failed, or an empty string.
  static String attempt(long seed, Simulated.Program program) {
    FaultChoice none = new FaultChoice(List.of(), FaultChoice.Strength.NONE);
    return Simulated.attempt(new Trial(seed, 3, none, _ -> {}), program).why();
  }

  private static void run(SplittableRandom random) throws Exception {
    RestoredMachines machines = new RestoredMachines();
    boolean listed = random.nextInt(3) == 0;
    if (listed) {
      machines.useVoters("a", "b", "c");
    }
    machines.afterABackup();
    List<String> members = random.nextBoolean() ? NAMES : List.of();
    int ahead = random.nextInt(2 * NAMES.size());
    for (String name : NAMES) {
      if (random.nextInt(3) == 0 && !(listed && members.isEmpty())) {
        machines.wipe(name);
      }
      SimClock clock = machines.process(name).clock();
      clock.wallAhead(0);
      Instant skewed = Instant.now().plus(Duration.ofHours(random.nextInt(-9, 9)));
      clock.wallAhead(skewed.toEpochMilli() - clock.wallMillis());
      machines.restore(
          machines.backup, NAMES.indexOf(name) == ahead ? POSITION_MIN : 0, members, name);
      Thread.sleep(random.nextInt(2_000));
    }
    List<String> losses = lostBallots();
    disturb(machines, random);
    assertEquals(List.of(), losses);
    long era = machines.assertOneStore(3, "a", "b", "c");
    assertTrue(ahead >= NAMES.size() || era >= POSITION_MIN, "the era " + era);
  }

  /// Collects reports of lost ballots from now on. No fault in this run damages a ballot.
  private static List<String> lostBallots() {
    List<String> losses = new ArrayList<>();
    Observer notes =
        new Observer() {
          @Override
          public void traced(SimProcess process, TraceEvent event) {
            if (event instanceof GroupTrace.Noted(String note) && note.contains("ballot")) {
              losses.add(process.name() + ": " + note);
            }
          }
        };
    Simulation simulation = World.current().simulation();
    simulation.observe(Observer.both(simulation.observer(), notes));
    return losses;
  }

  /// Injects faults. Agreeing on the era and starting it take only milliseconds, so most faults are
  /// timed to follow a write to the victim's disk.
  private static void disturb(RestoredMachines machines, SplittableRandom random) throws Exception {
    SimNetwork network = World.current().simulation().network();
    machines.start("a", "b", "c");
    for (int i = 0; i < FAULTS; i++) {
      String victim = NAMES.get(random.nextInt(NAMES.size()));
      machines.awaitDiskOperations(victim, random.nextInt(1, 80));
      BitSet away = new BitSet();
      if (random.nextInt(3) == 0) {
        away.set(machines.process(victim).index());
        network.split(away);
        Thread.sleep(random.nextInt(3_000));
        network.rejoin(away);
      } else {
        machines.stop(victim);
        Thread.sleep(random.nextInt(1_000));
        machines.start(victim);
      }
    }
  }
}
