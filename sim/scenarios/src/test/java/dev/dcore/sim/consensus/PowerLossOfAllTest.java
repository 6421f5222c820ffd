package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.SyncPolicy;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.runtime.SimProcess;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// All voters lose power at once, and one never returns. The other two must resume service with
/// every acknowledged write.
@Tag("slow")
final class PowerLossOfAllTest {
  private static final int SEEDS = 40;

  private static final Duration BETWEEN_WRITES = Duration.ofNanos(200_000);
  private static final LogConfig LOG =
      new LogConfig("wal", 32 << 10, 4 << 10, 8 << 10, SyncPolicy.EVERY_APPEND);

  @Test
  void twoOfThreeServeAfterAPowerLoss() {
    List<Integer> silent = new ArrayList<>();
    for (int seed = 1; seed <= SEEDS; seed++) {
      if (!servesAfterPowerLoss(seed, Duration.ZERO)) {
        silent.add(seed);
      }
    }
    assertEquals(List.of(), silent, "seeds with which they do not");
  }

  @Test
  void twoOfThreeServeAfterAPowerLossWhileIdle() {
    for (int seed = 1; seed <= SEEDS / 4; seed++) {
      assertTrue(servesAfterPowerLoss(seed, Duration.ofSeconds(1)), "seed " + seed);
    }
  }

  /// @param idle the time between the last write and the power loss
  private static boolean servesAfterPowerLoss(int seed, Duration idle) {
    SplittableRandom random = new SplittableRandom(seed);
    SimulatedGroup group =
        new SimulatedGroup(
            seed,
            3,
            3,
            _ -> new KvMachine(StoreLimits.DEFAULT),
            voters -> GroupConfig.of(voters).withLog(LOG).withCheckpointBytes(20 << 10));
    group.startAll();
    group.runFor(5);
    Map<String, Long> writes = new LinkedHashMap<>();
    for (int i = random.nextInt(1_000); i >= 0; i--) {
      // Zeros on disk may be real data.
      String value = "\0".repeat(random.nextInt(400)) + i;
      KvOp.Put write = new KvOp.Put(bytes("key" + i), bytes(value));
      writes.put("" + i, group.begin(group.leader(), write));
      group.simulation.runFor(BETWEEN_WRITES.toNanos());
    }
    group.simulation.runFor(idle.toNanos());

    group.voters().forEach(SimProcess::losePower);
    List<SimProcess> left = new ArrayList<>(group.voters());
    left.remove(seed % 3);
    left.forEach(SimProcess::start);
    group.runFor(5);

    if (left.stream().anyMatch(each -> group.status(each).notes().contains("does not vote"))) {
      return false;
    }
    group.put(left.getFirst(), "more", "");
    writes.values().removeIf(ticket -> !group.succeeded(ticket));
    for (String write : writes.keySet()) {
      String value = group.get(left.getLast(), "key" + write, ReadLevel.LINEARIZABLE);
      assertEquals(write, value.replace("\0", ""), "seed " + seed);
    }
    return true;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
