package dev.dcore.node.internal.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.node.internal.members.MembersApi.Mismatch;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CommonOptionsTest {
  @Test
  void eachDifferenceNamesTheMembersThatHaveTheOption() {
    List<Mismatch> found =
        CommonOptions.mismatches(
            new TreeMap<>(
                Map.of(
                    "n1", new CommonOptions("raft", false, 1_000, "5m"),
                    "n2", new CommonOptions("gossip", true, 1_000, "1h"),
                    "n3", new CommonOptions(null, false, 2_000, null))));
    assertEquals(
        List.of(
            "the members differ in the coordinator (gossip at n2; raft at n1)",
            "the members differ in --shared-keys (off at n1, n3; on at n2)",
            "the members differ in the probe period (1s at n1, n2; 2s at n3)",
            "the members differ in the store's history (1h at n2; 5m at n1)"),
        found.stream().map(each -> each.problem().replaceFirst(":.*", "")).toList());
    assertEquals(
        List.of(true, true, false, false), found.stream().map(Mismatch::splitsData).toList());
  }

  @Test
  void onlyAMemberWithOtherOptionsThanTheDefaultsNeedsToAsk() {
    assertTrue(CommonOptions.of(null, false, SwimConfig.DEFAULT, null).areDefaults());
    assertFalse(CommonOptions.of("gossip", true, SwimConfig.DEFAULT, null).areDefaults());
  }
}
