package dev.dcore.sim.persistence;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.storage.SlotFiles;
import dev.dcore.kernel.internal.storage.SlotPair;
import dev.dcore.kernel.internal.storage.SlotPairEffect;
import dev.dcore.kernel.internal.storage.SlotPairInput;
import dev.dcore.sim.crash.CrashMachine;
import dev.dcore.sim.crash.CrashMatrix;
import dev.dcore.sim.crash.CrashSubject;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Crashes a two-slot value at every point, starting with the first write to an empty directory.
final class SlotPairCrashTest {
  /// Random power losses per crash point. At least one must lose both the first new file's name and
  /// the second file's content.
  private static final int LOSSES = 300;

  /// The last number that was submitted, and the last that was acknowledged.
  static final class History {
    byte asked;
    byte saved;
  }

  /// One process that loads the value, and stores it.
  private static final class SlotProcess {
    private final List<SlotPairEffect> results = new ArrayList<>();
    private final CrashMachine machine;
    private final SlotFiles files;

    SlotProcess(CrashMachine machine) {
      this.machine = machine;
      SharedDisk[] disk = new SharedDisk[1];
      disk[0] = new SharedDisk(machine.open(event -> disk[0].completed(machine.nowNanos(), event)));
      this.files =
          new SlotFiles(
              disk[0],
              new SlotPair(),
              "value",
              SlotPair.SLOT_BYTES_MAX,
              (_, result) -> results.add(result));
    }

    SlotPairEffect step(SlotPairInput input) {
      results.clear();
      files.step(machine.nowNanos(), input);
      machine.await(() -> !results.isEmpty());
      return results.getFirst();
    }

    byte load() {
      return switch (step(new SlotPairInput.Load())) {
        case SlotPairEffect.Empty _ -> 0;
        case SlotPairEffect.Loaded(byte[] value) -> value[0];
        case SlotPairEffect other -> throw new AssertionError("nothing failed, and it is " + other);
      };
    }

    void store(History history, int number) {
      history.asked = (byte) number;
      Invariant.check(
          step(new SlotPairInput.Store(new byte[] {history.asked}))
              instanceof SlotPairEffect.Stored,
          "nothing failed");
      history.saved = history.asked;
    }
  }

  private static final class Subject implements CrashSubject<History> {
    @Override
    public History begin() {
      return new History();
    }

    @Override
    public void work(CrashMachine machine, History history) {
      SlotProcess process = new SlotProcess(machine);
      byte first = process.load();
      for (int next = first + 1; next <= first + 3; next++) {
        process.store(history, next);
      }
    }

    /// The loaded value counts as saved only after it has been stored again.
    @Override
    public void check(CrashMachine machine, History history) {
      SlotProcess process = new SlotProcess(machine);
      byte found = process.load();
      assertTrue(found >= history.saved, () -> history.saved + " was saved, not " + found);
      assertTrue(found <= history.asked, () -> found + " was never saved");
      process.store(history, found);
    }
  }

  @Test
  void aValueSurvivesEveryCrash() {
    new CrashMatrix<>(new Subject(), 1, SimDisk.SECTOR_BYTES, LOSSES, 1, 1, 0).run().assertPassed();
  }
}
