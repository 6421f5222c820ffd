package dev.dcore.sim.persistence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointEffect;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.Sample;
import dev.dcore.sim.time.EventQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests checkpoints on the fault-injecting simulated disk.
@Tag("slow")
class CheckpointTest {
  private static final int PARTS = 11;

  private final EventQueue queue = new EventQueue();

  @Test
  void anEmptyDirectoryHasNoCheckpoint() {
    CheckpointedState state = open(disk(1), 1);
    assertEquals(new CheckpointEffect.Loaded(0, 0, 0, List.of()), state.load());
  }

  @Test
  void aRestartFindsTheStateAsItWas() {
    SimDisk disk = disk(1);
    CheckpointedState state = open(disk, 1);
    state.load();
    state.applyUpTo(300);
    state.checkpoint();
    disk.losePower(PowerLoss.ofNothing());

    CheckpointedState after = open(disk, 1);
    assertEquals(new CheckpointEffect.Loaded(1, 300, 400, List.of()), after.load());
    assertEquals(CheckpointedState.expected(1, 300), after.content());
  }

  @Test
  void writesContinueDuringACheckpoint() {
    SimDisk disk = disk(1);
    CheckpointedState state = open(disk, 1);
    state.load();
    state.applyUpTo(300);
    state.begin();
    for (long position = 301; !state.idle(); position++) {
      state.applyUpTo(position);
      state.runNext();
    }
    assertTrue(state.store.position() > 320, "some writes came in between");

    CheckpointedState after = open(disk, 1);
    assertEquals(300, after.load().position());
    assertEquals(CheckpointedState.expected(1, 300), after.content());
  }

  @Test
  void aSmallChangeGivesASmallCheckpoint() {
    CheckpointedState state = open(disk(1), 1);
    state.load();
    state.applyUpTo(500);
    state.checkpoint();
    CheckpointEffect.Completed full = (CheckpointEffect.Completed) state.checkpoint();
    assertEquals(0, full.chunksKept());
    state.checkpoint();
    state.applyUpTo(501);
    CheckpointEffect.Completed little = (CheckpointEffect.Completed) state.checkpoint();

    assertTrue(little.chunksWritten() <= 10, little.toString());
    assertTrue(little.chunksKept() > 20, little.toString());
    assertTrue(little.bytesWritten() < full.bytesWritten() / 2, little.toString());
  }

  /// If the newer checkpoint is damaged, recovery replays the log from the older one.
  @Test
  void theLogIsNeededFromTheOlderCheckpoint() {
    CheckpointedState state = open(disk(1), 1);
    state.load();
    List<Long> droppable = new ArrayList<>();
    for (int i = 1; i <= 4; i++) {
      state.applyUpTo(100L * i);
      droppable.add(((CheckpointEffect.Completed) state.checkpoint()).droppable());
    }
    assertEquals(List.of(0L, 200L, 300L, 400L), droppable);
  }

  /// Whichever byte of whichever file is damaged, one of the last two checkpoints loads, and a
  /// fallback names the damaged file. `check` tries a fixed sample of bytes, and `soak` tries all.
  @Test
  @Tag("soak")
  void anyDamagedByteLeavesOneOfTheLastTwo() {
    SimDisk disk = disk(3);
    CheckpointedState state = open(disk, 3);
    state.load();
    for (int i = 0; i < 6; i++) {
      state.applyUpTo(105 + i);
      assertInstanceOf(CheckpointEffect.Completed.class, state.checkpoint());
    }
    SortedMap<String, byte[]> image = disk.image();
    assertTrue(image.size() >= 5, "chunks are shared: " + image.keySet());
    List<String> newest = CheckpointedState.expected(3, 110);
    List<String> before = CheckpointedState.expected(3, 109);
    int passedOver = 0;
    for (String file : image.keySet()) {
      for (int at : Sample.indexes(image.get(file).length, PARTS)) {
        String where = file + " at byte " + at;
        disk.load(image);
        disk.damage().flip(file, at, 0x20);
        CheckpointedState after = open(disk, 3);
        CheckpointEffect.Loaded loaded = after.load();
        if (loaded.position() == 110) {
          assertEquals(newest, after.content(), where);
        } else {
          assertEquals(109, loaded.position(), () -> where + ": " + loaded);
          assertEquals(before, after.content(), where);
          assertEquals(file, loaded.damages().getFirst().file(), where);
          passedOver++;
        }
      }
    }
    assertTrue(
        passedOver > 1_000 / (Soak.ON ? 1 : PARTS),
        "the newest was damaged " + passedOver + " times");
  }

  @Test
  void twoDamagedCheckpointsAreBothReported() {
    SimDisk disk = disk(1);
    CheckpointedState state = open(disk, 1);
    state.load();
    state.applyUpTo(50);
    state.checkpoint();
    state.checkpoint();
    for (String file : List.copyOf(disk.image().keySet())) {
      disk.damage().flip(file, 10, 1);
    }
    CheckpointEffect.Loaded loaded = open(disk, 1).load();
    assertEquals(0, loaded.ordinal());
    assertEquals(2, loaded.damages().size());
  }

  @Test
  void theCheckpointOfAnotherNodeIsNotTaken() {
    SimDisk disk = disk(1);
    CheckpointedState state = open(disk, 1);
    state.load();
    state.applyUpTo(5);
    state.checkpoint();
    CheckpointEffect.Loaded loaded = new CheckpointedState(queue, disk, 1, 8).load();
    assertEquals(0, loaded.ordinal());
    assertTrue(loaded.damages().getFirst().reason().contains("another node"));
  }

  /// Crashes after each disk operation, with random outcomes. Completed checkpoints must survive,
  /// and no damage may be reported, because no file was corrupted.
  @Test
  void aCrashAnywhereLeavesWhatWasComplete() {
    int operations = 0;
    for (long seed = 1; seed <= 6; seed++) {
      for (int crashAt = 1; crashAt < 400; crashAt++) {
        SimDisk disk = disk(seed * 1_000 + crashAt);
        CheckpointedState state = open(disk, seed);
        state.load();
        long complete = 0;
        boolean crashed = false;
        int left = crashAt;
        for (long position = 20; position <= 60 && !crashed; position += 20) {
          state.applyUpTo(position);
          state.begin();
          while (!state.idle() && !crashed) {
            crashed = left-- == 0;
            if (!crashed) {
              state.runNext();
            }
          }
          complete = crashed ? complete : position;
        }
        if (!crashed) {
          break;
        }
        operations++;
        if (crashAt % 2 == 0) {
          disk.losePower();
        } else {
          disk.kill();
        }
        CheckpointedState after = open(disk, seed);
        CheckpointEffect.Loaded loaded = after.load();
        assertEquals(List.of(), loaded.damages(), "seed " + seed + ", crash " + crashAt);
        assertTrue(loaded.position() >= complete, "seed " + seed + ", crash " + crashAt);
        if (loaded.position() > 0) {
          assertEquals(CheckpointedState.expected(seed, loaded.position()), after.content());
        }
        // The recovered state accepts further writes and checkpoints.
        after.applyUpTo(70);
        assertInstanceOf(CheckpointEffect.Completed.class, after.checkpoint());
      }
    }
    assertTrue(operations > 200, "crashes: " + operations);
  }

  /// Runs long sequences of checkpoints, disk errors, crashes and damage. With one damaged file, at
  /// least one of the last two completed checkpoints must still load.
  @Test
  @Tag("soak")
  void aLoadedCheckpointIsAlwaysAPastState() {
    int fallbacks = 0;
    int failures = 0;
    int seeds = Soak.size("dcore.checkpoint.runs", 21, 210);
    for (long seed = 1; seed <= seeds; seed++) {
      Choice draw = Choices.seeded(seed, "run").choice("what");
      SimDisk disk = disk(seed);
      long least = 0;
      for (int life = 0; life < 6; life++) {
        CheckpointedState state = open(disk, seed);
        CheckpointEffect.Loaded loaded = state.load();
        assertTrue(loaded.position() >= least, "seed " + seed + ": " + loaded + ", " + least);
        fallbacks += loaded.damages().isEmpty() ? 0 : 1;
        if (loaded.position() > 0) {
          assertEquals(CheckpointedState.expected(seed, loaded.position()), state.content());
        }
        List<Long> complete = new ArrayList<>();
        disk.failWith(draw.chance(0.5) ? 0 : 0.01);
        for (int i = 0; i < 4; i++) {
          state.applyUpTo(state.store.position() + 1 + draw.below(30));
          if (state.checkpoint() instanceof CheckpointEffect.Completed completed) {
            complete.add(completed.position());
          } else {
            failures++;
          }
        }
        state.applyUpTo(state.store.position() + 1);
        state.begin();
        for (int i = draw.below(40); i > 0 && !state.idle(); i--) {
          state.runNext();
        }
        disk.failWith(DiskFaults.NONE);
        disk.losePower();
        least = complete.isEmpty() ? least : complete.getLast();
        // There are two new, intact checkpoints, so one may be damaged.
        if (complete.size() >= 2 && draw.chance(0.5)) {
          damageOne(disk, draw);
          least = complete.get(complete.size() - 2);
        }
      }
    }
    assertTrue(
        fallbacks > seeds / 3 && failures > seeds / 3,
        fallbacks + " fallbacks, " + failures + " failures");
  }

  private static void damageOne(SimDisk disk, Choice draw) {
    List<String> files = List.copyOf(disk.image().keySet());
    String file = files.get(draw.below(files.size()));
    int length = disk.image().get(file).length;
    if (length > 0) {
      disk.damage().flip(file, draw.below(length), 1);
    }
  }

  private SimDisk disk(long seed) {
    return new SimDisk(queue, Choices.seeded(seed, "disk"));
  }

  private CheckpointedState open(SimDisk disk, long seed) {
    return new CheckpointedState(queue, disk, seed);
  }
}
