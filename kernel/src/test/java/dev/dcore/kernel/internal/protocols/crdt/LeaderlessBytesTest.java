package dev.dcore.kernel.internal.protocols.crdt;

import static dev.dcore.kernel.internal.protocols.crdt.LeaderlessSamples.KEY;
import static dev.dcore.kernel.internal.protocols.crdt.LeaderlessSamples.ROW;
import static dev.dcore.kernel.internal.protocols.crdt.LeaderlessSamples.SEEN;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.crdt.Writer;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.membership.Mark;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.wire.Golden;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/// Members of different releases must read each other's messages and their own old files.
class LeaderlessBytesTest {
  /// The `Compare` sample also pins the hashes of keys and rows.
  @Test
  void everyMessageHasASampleWhoseBytesArePinned() throws Exception {
    List<Message> samples = LeaderlessSamples.messages();
    for (Message sample : samples) {
      String name = "crdt-" + sample.getClass().getSimpleName().toLowerCase(Locale.ROOT);
      Golden.check(name, LeaderlessSamples.encode(sample));
      byte[] golden = Golden.read(name);
      assertArrayEquals(golden, Messages.ENVELOPE.encode(Messages.ENVELOPE.decode(golden)));
    }
    assertEquals(
        List.of(Message.class.getPermittedSubclasses()),
        samples.stream().map(Object::getClass).toList());
  }

  @Test
  void theAncestorsOfASiblingArePinned() throws Exception {
    List<Dot> ancestors = List.of(new Dot(new Writer(-3, 1_800_000_000_000L, 4), 2));
    Sibling sibling = new Sibling(LeaderlessSamples.DOT, 9, Bytes.utf8("v"), ancestors, 0);
    Golden.check("crdt-ancestors", Formats.SIBLING.encode(sibling));
    assertEquals(ancestors, Formats.SIBLING.decode(Golden.read("crdt-ancestors")).ancestors());
  }

  @Test
  void theMarksOfKeyframesAndAbridgedVectorsArePinned() throws Exception {
    var delta = new Message.Delta(List.of(), VersionVector.EMPTY, 0, 1_900_000_000_000L);
    var envelope = new Message.Envelope(SEEN, 2, delta, true, List.of());
    Golden.check("crdt-abridged", Messages.ENVELOPE.encode(envelope));
    assertEquals(envelope, Messages.ENVELOPE.decode(Golden.read("crdt-abridged")));
  }

  @Test
  void theMarksOfMembersArePinned() throws Exception {
    NodeId id = new NodeId(1, 2);
    var rows =
        new Message.Rows(
            List.of(), List.of(new Message.CountedMember("n1", Roster.code(Mark.NONE))));
    Golden.check(
        "crdt-marks",
        Bytes.joined(
            Roster.marking(id, Mark.LASTING),
            Roster.marking(id, Mark.WITHOUT_REPLICA),
            Roster.marking(id, Mark.TEMPORARY),
            Roster.writeOff(id),
            LeaderlessSamples.encode(rows)));
  }

  @Test
  void theSetsOfVotersArePinned() throws Exception {
    var voter = new VoterSet.Voter(new NodeId(1, 2), "n1", true);
    var sets = List.of(new VoterSet(3, -4, 5, List.of(voter)));
    var envelope = new Message.Envelope(SEEN, 2, Message.Exchange.GREETING, false, sets);
    Golden.check("crdt-voters", Messages.ENVELOPE.encode(envelope));
    assertEquals(envelope, Messages.ENVELOPE.decode(Golden.read("crdt-voters")));
    Golden.check(
        "crdt-stored-voters",
        Bytes.joined(Formats.VOTERS_KEY.bytes(), Formats.VOTER_SETS.encode(sets)));
    assertEquals(sets, Formats.VOTER_SETS.decode(Formats.VOTER_SETS.encode(sets)));
  }

  @Test
  void theDatagramsArePinned() throws Exception {
    var table = new MessageTable.Typed<>(DatagramMessage.TABLE);
    int subject = DatagramMessage.SUBJECTS.indexOf(DatagramMessage.VOUCH);
    Golden.check(
        "crdt-datagrams",
        Bytes.joined(
            table.encode(new DatagramMessage.Query(7, subject, new byte[] {1})),
            table.encode(new DatagramMessage.Response(7, true, new byte[] {2}))));
  }

  @Test
  void theStoredBytesArePinned() throws Exception {
    var header = new Formats.Header(Formats.VERSION, SEEN, -3, 2, VersionVector.EMPTY, 4);
    List<Sibling> shares =
        List.of(new Sibling(LeaderlessSamples.DOT, 9, Shares.share(-8), List.of(), 0));
    Golden.check(
        "crdt-stored-1",
        Bytes.joined(
            Formats.HEADER_KEY.bytes(),
            Formats.HEADER.encode(header),
            Formats.residualKey(4).bytes(),
            Formats.VECTOR.encode(SEEN),
            KEY.bytes(),
            Formats.STORED.encode(new Formats.Stored(4, ROW.siblings())),
            Shares.fold(shares, new VersionVector.Floor(-3, 2_000_000_000_000L))));
  }
}
