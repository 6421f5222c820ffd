package dev.dcore.sim.persistence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.dcore.kernel.persistence.compaction.CompactionPlan;
import dev.dcore.kernel.persistence.compaction.CompactionPolicy;
import dev.dcore.kernel.persistence.compaction.Key;
import dev.dcore.kernel.persistence.compaction.KeyedRecord;
import dev.dcore.kernel.persistence.compaction.SegmentStats;
import dev.dcore.kernel.persistence.keyed.KeyedLogEffect;
import dev.dcore.kernel.persistence.keyed.KeyedLogInput;
import dev.dcore.sim.junit.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that no plan of a user's policy loses data, and that the check refuses no built-in plan.
@Tag("soak")
final class CompactionPolicyTest {
  private static final int STEPS = 80;

  @Seeds(40)
  void anyPlanIsRefusedOrHarmless(long seed) {
    Random random = new Random(seed);

    KeyedMachine machine = play(seed, random, (segments, _) -> anyPlan(segments, random));

    assertFalse(machine.effects(KeyedLogEffect.Compacted.class).isEmpty());
    assertFalse(machine.effects(KeyedLogEffect.CompactionFailed.class).isEmpty());
  }

  @Seeds(20)
  void thePlansOfTheBuiltInPoliciesAreAccepted(long seed) {
    var planners = KeyedLogRandomTest.PLANNERS;
    CompactionPolicy planner = planners.get(Math.floorMod(seed, planners.size()));

    // A lambda is checked like a user's policy, which the planner itself is not.
    KeyedMachine machine = play(seed, new Random(seed), (all, nanos) -> planner.plan(all, nanos));

    assertEquals(List.of(), machine.effects(KeyedLogEffect.CompactionFailed.class));
  }

  /// A segment lies between two inputs of its level, and the plan cuts the output there.
  @Test
  void aPlanMayEncloseASegmentIfItCutsAroundIt() {
    thePlansOfTheBuiltInPoliciesAreAccepted(728252117);
  }

  private static KeyedMachine play(long seed, Random random, CompactionPolicy policy) {
    KeyedMachine machine = new KeyedMachine(seed, KeyedMachine.CONFIG);
    machine.open();
    for (int step = 0; step < STEPS; step++) {
      machine.add(record(machine.last() + 1, random), record(machine.last() + 2, random));
      machine.settle();
      machine.step(new KeyedLogInput.Passed(machine.acknowledged()));
      for (SegmentStats segment : machine.log().segments()) {
        machine.step(new KeyedLogInput.Replaced(segment.id(), random.nextInt(10)));
      }
      machine.compactBy(policy);
      machine.settle();
      machine.check(machine.last());
      assertLevelsAreDisjoint(machine.log().segments());
    }
    return machine;
  }

  private static void assertLevelsAreDisjoint(List<SegmentStats> segments) {
    for (SegmentStats one : segments) {
      for (SegmentStats other : segments) {
        if (one.id() < other.id() && one.level() > 0 && one.level() == other.level()) {
          assertFalse(one.overlaps(other), () -> one + " overlaps " + other);
        }
      }
    }
  }

  private static KeyedRecord record(long sequence, Random random) {
    String key = "k" + random.nextInt(8);
    return switch (random.nextInt(3)) {
      case 0 -> KeyedMachine.tombstone(key, sequence);
      case 1 -> KeyedMachine.patch(key, sequence, "+" + sequence);
      default -> KeyedMachine.value(key, sequence, "v" + sequence);
    };
  }

  private static CompactionPlan anyPlan(List<SegmentStats> segments, Random random) {
    List<Long> ids = new ArrayList<>(segments.stream().map(SegmentStats::id).toList());
    Collections.shuffle(ids, random);
    int inputs = Math.min(ids.size(), random.nextInt(10) == 0 ? ids.size() : random.nextInt(1, 4));
    int end = Math.min(ids.size(), inputs + random.nextInt(2));
    List<Key> cuts =
        segments.stream()
            .filter(each -> !each.active() && random.nextBoolean())
            .map(SegmentStats::firstKey)
            .sorted()
            .toList();
    return new CompactionPlan(
        ids.subList(0, inputs), ids.subList(inputs, end), random.nextInt(3), cuts);
  }
}
