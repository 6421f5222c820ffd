package dev.dcore.kernel.internal.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterIdsTest {
  private static final ClusterIds A = new ClusterIds(List.of(11L));
  private static final ClusterIds B = new ClusterIds(List.of(22L));

  @Test
  void theIdsOfAnotherClusterAreIgnored() {
    assertSame(A, A.heard(B));
    assertSame(ClusterIds.NONE, ClusterIds.NONE.heard(A));
    assertSame(A, A.heard(ClusterIds.NONE));
  }

  @Test
  void formerPeersFollowANodeThatSwitchesClusters() {
    ClusterIds moved = A.follow(22);
    assertEquals(new ClusterIds(List.of(22L, 11L)), moved);
    assertEquals(moved, A.heard(moved));
    assertEquals(moved, moved.heard(A));
  }

  @Test
  void aFullListDropsItsOldestId() {
    ClusterIds leader = A.establish();
    ClusterIds peer = A;
    for (long id = 100; id < 100 + 3 * ClusterIds.IDS_MAX; id++) {
      leader = leader.follow(id);
      peer = peer.heard(leader);
      assertEquals(id, peer.current());
      assertEquals(peer.establish(), peer);
    }
  }

  /// Each node in a ring switches to the next node's cluster. They then exchange ids in random
  /// order.
  @Test
  void nodesThatExchangeIdsConvergeOnOne() {
    for (int seed = 0; seed < 500; seed++) {
      Choice choice = Choices.seeded(seed, "ids").choice("order");
      int nodes = 2 + choice.below(6);
      List<ClusterIds> all = new ArrayList<>();
      for (int i = 0; i < nodes; i++) {
        all.add(new ClusterIds(List.of(1L + i)).follow(1 + (i + 1) % nodes));
      }
      for (int i = 0; i < 100 * nodes; i++) {
        int hearer = choice.below(nodes);
        all.set(hearer, all.get(hearer).heard(all.get(choice.below(nodes))));
      }
      assertEquals(1, all.stream().map(ClusterIds::current).distinct().count(), all::toString);
    }
  }

  @Test
  void theEncodingRoundTripsAndInvalidBytesAreRefused() {
    ClusterIds ids = new ClusterIds(List.of(-1L, 7L));
    assertEquals(ids, ClusterIds.decode(ids.encode()));
    assertThrows(IllegalArgumentException.class, () -> ClusterIds.decode(new byte[9]));
    assertThrows(IllegalArgumentException.class, () -> ClusterIds.decode(new byte[8]));
    assertThrows(
        IllegalArgumentException.class,
        () -> ClusterIds.decode(new byte[8 * (ClusterIds.IDS_MAX + 1)]));
  }
}
