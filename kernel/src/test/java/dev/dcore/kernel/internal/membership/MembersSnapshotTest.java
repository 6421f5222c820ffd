package dev.dcore.kernel.internal.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.wire.Golden;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MembersSnapshotTest {
  private static final NodeId N1 = new NodeId(0x0123456789abcdefL, 0x0011223344556677L);
  private static final NodeId N2 = new NodeId(0xfedcba9876543210L, 0x8899aabbccddeeffL);

  /// The limit that the membership protocol puts on an encoded profile.
  private static final int PROFILE_BYTES_MAX = 900;

  private static final MembersSnapshot SAMPLE =
      new MembersSnapshot(
          List.of(
              new MembersSnapshot.Living(
                  N1, Incarnation.ofBoot(3) + 2, "n1", new Address("fe80::2", 7))),
          List.of(
              new MembersSnapshot.Tombstone(N2, Incarnation.ofBoot(1), MemberState.DEAD, true),
              new MembersSnapshot.Tombstone(N1, Incarnation.MAX, MemberState.LEFT, false),
              new MembersSnapshot.Tombstone(
                  N2, Incarnation.ofBoot(2), MemberState.DEAD, false, N1, new byte[] {1, 2})),
          new MembersSnapshot.Described(
              Metadata.of(Map.of("zone", "a")), Metadata.of(Map.of("zone", "b", "rack", "7"))));

  @Test
  void bytesArePinned() throws Exception {
    Golden.check("snapshot", SAMPLE.encode());
    assertEquals(SAMPLE, MembersSnapshot.decode(Golden.read("snapshot")));
  }

  @Test
  void theLargestSnapshotFitsItsFile() {
    MembersSnapshot.Living living =
        new MembersSnapshot.Living(
            N1, Incarnation.MAX, "n".repeat(64), new Address("h".repeat(255), 65535));
    MembersSnapshot.Tombstone tombstone =
        new MembersSnapshot.Tombstone(N2, Incarnation.MAX, MemberState.LEFT, true);
    MembersSnapshot.Tombstone listed =
        new MembersSnapshot.Tombstone(
            N2, Incarnation.MAX, MemberState.LEFT, false, N1, new byte[PROFILE_BYTES_MAX]);
    List<MembersSnapshot.Tombstone> tombstones =
        new ArrayList<>(Collections.nCopies(MembersSnapshot.TOMBSTONES_MAX, tombstone));
    Collections.fill(tombstones.subList(0, MembersSnapshot.LISTED_MAX), listed);
    MembersSnapshot largest =
        new MembersSnapshot(
            Collections.nCopies(MembersSnapshot.LIVING_MAX, living),
            tombstones,
            new MembersSnapshot.Described(largestTags(), largestTags()));
    assertTrue(largest.encode().length < MembersSnapshot.BYTES_MAX - 1_000);
  }

  private static Metadata largestTags() {
    return Metadata.of(Map.of("k", "v".repeat(248), "l", "v".repeat(250)));
  }

  @Test
  void aChangeOfMarksKeepsTheTagsThatWereChangedAtRuntime() {
    var saved =
        new MembersSnapshot.Described(
            Metadata.of(Map.of("zone", "a", "dcore.temporary", "5s")),
            Metadata.of(Map.of("zone", "b", "dcore.temporary", "5s")));

    assertEquals(
        Metadata.of(Map.of("zone", "b", "dcore.lasting", "true")),
        saved.atStart(Metadata.of(Map.of("zone", "a", "dcore.lasting", "true"))));
  }

  @Test
  void newlyConfiguredMetadataOverridesTheSavedMetadata() {
    Metadata changed = SAMPLE.own().changed();
    assertEquals(changed, SAMPLE.own().atStart(SAMPLE.own().given()));
    assertEquals(Metadata.EMPTY, SAMPLE.own().atStart(Metadata.EMPTY));
    assertEquals(changed, MembersSnapshot.EMPTY.own().atStart(changed));
  }

  @Test
  void aTombstoneOfALiveMemberIsRejected() {
    assertThrows(
        IllegalArgumentException.class,
        () -> new MembersSnapshot.Tombstone(N1, Incarnation.ofBoot(1), MemberState.SUSPECT, false));
  }

  /// Simulates corruption that the file's checksum does not detect.
  @Test
  void anyBytesAreReadOrRefused() {
    Choice choice = Choices.seeded(1, "snapshot").choice("mutation");
    byte[] good = SAMPLE.encode();
    for (int i = 0; i < 5_000; i++) {
      byte[] bytes = good.clone();
      bytes[choice.below(bytes.length)] = (byte) choice.below(256);
      bytes[choice.below(bytes.length)] = (byte) choice.below(256);
      try {
        MembersSnapshot _ = MembersSnapshot.decode(bytes);
      } catch (MalformedFrame _) {
        // Rejecting the bytes is a valid outcome.
      }
    }
  }
}
