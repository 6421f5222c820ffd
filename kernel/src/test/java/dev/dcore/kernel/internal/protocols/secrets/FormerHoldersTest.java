package dev.dcore.kernel.internal.protocols.secrets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.access.FormerHolders;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class FormerHoldersTest {
  private static final NodeId N1 = new NodeId(0, 1);

  @Test
  void aFoldKeepsTheMarksOfHoldersAndThoseThatOthersMayLack() {
    Secrets known = write(write(Secrets.NONE, "gone", ""), "holder", "token");

    Secrets folded = write(known, "late", "").folded(known.clock());

    assertEquals(Set.of("holder", "holder/named", "late/named"), folded.all("access/").keySet());
    assertTrue(folded.binds("gone"));
    assertFalse(folded.binds("good"));
    assertTrue(new Revocations(folded).isSameAs(new Revocations(known)));
  }

  @Test
  void concurrentFoldsConvergeOnTheUnion() {
    Secrets left = fold(write(Secrets.NONE, "left", ""));
    Secrets right = fold(write(Secrets.NONE, "right", ""));

    Secrets merged = left.merge(right);

    assertTrue(merged.binds("left") && merged.binds("right"));
    assertEquals(merged.digest(), right.merge(merged.since(right)).digest());
    assertSame(merged, merged.merge(left).merge(right));
  }

  @Test
  void aMarkSurvivesACompactionOnTheOtherSideOfAPartition() {
    Secrets cutOff = write(Secrets.NONE, "eve", "");
    Secrets others = Secrets.NONE.compacted(900);

    assertTrue(cutOff.merge(others).binds("eve"));
    assertTrue(others.merge(cutOff).binds("eve"));
  }

  @Test
  void aRestoreKeepsAFoldedWithdrawalOfEitherSide() throws Exception {
    Secrets before = write(Secrets.NONE, "eve", "token");
    Secrets after = Secrets.decode(fold(write(before, "eve", "")).forBackup().encode());

    for (Secrets restored :
        List.of(
            after.restored(before, N1, 0),
            before.restored(after, N1, 0),
            Secrets.NONE.restored(after, N1, 0))) {
      assertTrue(restored.binds("eve"));
      assertNull(restored.get("access/eve"));
    }
    assertEquals(Map.of(), after.restored(before, N1, 0).all("access/"));
  }

  @Test
  void falsePositivesAreAsRareAsTheManualSays() {
    Map<String, byte[]> filter = filterOf(builds(0, 50_000));
    assertEquals(50_000, hits(filter, builds(0, 50_000)));
    assertTrue(hits(filter, builds(500_000, 700_000)) <= 20);
    assertTrue(hits(filterOf(builds(0, 100_000)), builds(500_000, 510_000)) <= 100);
  }

  @Test
  void aSaturatedFilterSparesNamesOfOtherShapes() {
    Map<String, byte[]> filter = filterOf(builds(0, 500_000));

    assertTrue(hits(filter, builds(500_000, 500_100)) > 80);
    assertEquals(0, hits(filter, List.of("apisix", "build-server", "grafana-12345")));
  }

  /// With other bits, the names in stored filters would get their default rights back.
  @Test
  void theBitsOfANameNeverChange() {
    assertEquals(
        "{revoked/holders/32={1299, 6536, 11311, 16332, 16492, 20989, 21104, 22022, 29424, 32136},"
            + " revoked/holders/4={3131, 3649, 6702, 10151, 10707, 13501, 14788, 21125, 28467, 28918}}",
        FormerHolders.bitsOf(List.of("eve")).toString());
  }

  private static List<String> builds(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> "build-" + (1_000_000 + i)).toList();
  }

  private static Map<String, byte[]> filterOf(List<String> names) {
    Map<String, byte[]> blocks = new TreeMap<>();
    FormerHolders.bitsOf(names).forEach((block, bits) -> blocks.put(block, bits.toByteArray()));
    return blocks;
  }

  private static long hits(Map<String, byte[]> filter, List<String> names) {
    return names.stream().filter(name -> FormerHolders.mayContain(name, filter::get)).count();
  }

  private static Secrets fold(Secrets secrets) {
    return secrets.folded(secrets.clock());
  }

  private static Secrets write(Secrets old, String holder, String grant) {
    SortedMap<String, byte[]> changes = new TreeMap<>();
    changes.put("access/" + holder, Bytes.utf8(grant));
    changes.put("access/" + holder + "/named", Bytes.utf8("1"));
    return old.with(changes, N1);
  }
}
