package dev.dcore.sim.processes;

import static dev.dcore.sim.processes.Trials.say;
import static java.nio.channels.FileChannel.MapMode.READ_WRITE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What crashes, power losses and disk faults do to the stores to a memory map.
@Tag("slow")
final class MemoryMapsTest {
  private static final int PAGE = 4_096;
  private static final int SEEDS = 25;

  /// Sets the first byte of the second and of the third page.
  static final class Stores {
    void main(String[] then) throws Exception {
      FileChannel file = FileChannel.open(Path.of("/index"), READ, WRITE);
      MappedByteBuffer map = file.map(READ_WRITE, PAGE, 2 * PAGE);
      Thread.sleep(65_000); // Two write-backs find nothing.
      map.put(0, (byte) 1).put(PAGE, (byte) 1);
      switch (then[0]) {
        case "force" -> map.force();
        case "force-first" -> map.force(0, 1);
        case "force-slice" -> map.slice(PAGE, 1).force();
        case "force-segment" -> file.map(READ_WRITE, 0, 3 * PAGE, Arena.global()).force();
        case "force-channel" -> file.force(false);
        default -> file.close();
      }
      Thread.sleep(Duration.ofDays(1));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "close, 70, false, 11",
    "close, 70, true, 00 01 10 11",
    "close, 100, true, 11",
    "force, 70, true, 11",
    "force-first, 70, true, 10 11",
    "force-slice, 70, true, 01 11",
    "force-segment, 70, true, 11",
    "force-channel, 70, true, 11"
  })
  void onlyAPowerLossLosesStoresAndOnlyUnforcedOnes(
      String then, int seconds, boolean losesPower, String outcomes) {
    Set<String> found = new TreeSet<>();
    Trials.Test test =
        _ -> {
          SimulatedMachine machine = Simulated.machine("one").write("/index", new byte[3 * PAGE]);
          machine.start(Stores.class, then);
          Thread.sleep(Duration.ofSeconds(seconds));
          if (losesPower) {
            machine.losePower();
          } else {
            machine.kill();
          }
          byte[] bytes = machine.read("/index");
          found.add(bytes[PAGE] + "" + bytes[2 * PAGE]);
        };
    for (long seed = 1; seed <= SEEDS; seed++) {
      Trials.assertPassed(
          Trials.attempt(seed, new FaultChoice(List.of(), FaultChoice.Strength.NONE), test));
    }

    assertEquals(outcomes, String.join(" ", found));
  }

  static final class Grows {
    void main() throws Exception {
      FileChannel file = FileChannel.open(Path.of("/index"), CREATE, READ, WRITE);
      while (true) {
        try {
          MappedByteBuffer map = file.map(READ_WRITE, file.size(), 16 * PAGE);
          map.put((byte) 1);
          map.force();
        } catch (IOException e) {
          say("map: " + e.getMessage());
        } catch (UncheckedIOException e) {
          say("force: " + e.getMessage());
        }
        Thread.sleep(100);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "DISK_FULL, map: No space left on device",
    "DISK_FAILURES, force: java.io.IOException: Input/output error"
  })
  void aDiskFaultReachesAMap(FaultKind kind, String failure) {
    Set<String> found = new TreeSet<>();
    Trials.Test test =
        said -> {
          Simulated.machine("one").start(Grows.class);
          Simulated.faults(Duration.ofSeconds(10));
          Thread.sleep(15_000);
          found.addAll(said);
        };
    for (long seed = 1; seed <= SEEDS && !found.contains(failure); seed++) {
      Trials.assertPassed(Trials.attempt(seed, Trials.heavy(kind), test));
    }

    assertTrue(found.contains(failure), found::toString);
  }

  /// Sets each byte, and repeats both the store and the force after a failure.
  static final class Repeats {
    static final int BYTES = 100;

    void main() throws Exception {
      MappedByteBuffer map =
          FileChannel.open(Path.of("/index"), READ, WRITE).map(READ_WRITE, 0, BYTES);
      int next = 0;
      while (next < BYTES) {
        Thread.sleep(100);
        try {
          map.put(next, (byte) 1);
          map.force();
          next++;
        } catch (UncheckedIOException _) {
          say("failed");
        }
      }
      say("done");
      Thread.sleep(Duration.ofDays(1));
    }
  }

  @Test
  void aStoreThatIsRepeatedAfterAFailedForceBecomesDurable() {
    Set<String> found = new TreeSet<>();
    Trials.Test test =
        said -> {
          SimulatedMachine machine =
              Simulated.machine("one").write("/index", new byte[Repeats.BYTES]);
          machine.start(Repeats.class);
          Simulated.faults(Duration.ofSeconds(10));
          while (!said.contains("done")) {
            Thread.sleep(1_000);
          }
          machine.losePower();
          found.addAll(said);
          for (byte each : machine.read("/index")) {
            assertEquals(1, each);
          }
        };
    for (long seed = 1; seed <= SEEDS; seed++) {
      Trials.assertPassed(Trials.attempt(seed, Trials.heavy(FaultKind.DISK_FAILURES), test));
    }

    assertTrue(found.contains("failed"));
  }

  static final class Outgrows {
    void main() throws IOException {
      FileChannel file = FileChannel.open(Path.of("/index"), CREATE, READ, WRITE);
      file.map(READ_WRITE, 0, 1);
      file.map(READ_WRITE, 2L << 30, 1);
    }
  }

  @Test
  void aMapBeyondTheReservedAddressesIsRefused() {
    String why =
        Trials.calmly(_ -> Simulated.machine("one").start(Outgrows.class).awaitExit()).why();

    assertTrue(why.contains("while it was mapped: unmap it first"), why);
  }

  static final class ForcesFinally {
    void main() throws Exception {
      MappedByteBuffer map =
          FileChannel.open(Path.of("/index"), CREATE, READ, WRITE).map(READ_WRITE, 0, PAGE);
      try {
        Thread.sleep(Duration.ofDays(1));
      } finally {
        map.force();
      }
    }
  }

  @Test
  void aKilledProcessMayForceItsMapAsTheRunEnds() {
    Trials.Test test =
        _ -> {
          for (int start = 0; start < 2; start++) {
            SimulatedMachine machine = Simulated.machine("one").start(ForcesFinally.class);
            Thread.sleep(Duration.ofSeconds(10));
            machine.kill();
          }
        };
    Trials.assertPassed(
        Trials.attempt(1, new FaultChoice(List.of(), FaultChoice.Strength.NONE), test));
  }
}
