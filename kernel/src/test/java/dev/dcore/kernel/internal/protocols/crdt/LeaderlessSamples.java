package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.crdt.Writer;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.crdt.DigestTree.Range;
import dev.dcore.kernel.internal.protocols.crdt.DigestTree.Summary;
import dev.dcore.kernel.internal.protocols.crdt.Message.Difference;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// One sample of each message type that replicas exchange.
public final class LeaderlessSamples {
  public static final RecordCodec<?> CODEC = Messages.ENVELOPE;

  static final Dot DOT = new Dot(new Writer(-3, 1_900_000_000_000L, 5), 7);
  static final VersionVector SEEN = VersionVector.EMPTY.with(DOT).retire(-3, 1);
  static final Key KEY = Key.of(new ObjectId("carts", Kind.MAP)).row(Bytes.utf8("ann"));
  static final Row ROW =
      new Row(KEY, List.of(new Sibling(DOT, 9, Bytes.utf8("v"), List.of(), 0)), SEEN);

  private LeaderlessSamples() {}

  /// Returns the encoded envelopes.
  public static List<byte[]> encoded() {
    return messages().stream().map(LeaderlessSamples::encode).toList();
  }

  static byte[] encode(Message message) {
    return Messages.ENVELOPE.encode(new Message.Envelope(SEEN, 2, message, false, List.of()));
  }

  static List<Message> messages() {
    long[] children = new long[DigestTree.FANOUT];
    children[1] = 11;
    children[15] = -1;
    return List.of(
        new Message.Delta(List.of(ROW), VersionVector.EMPTY.with(DOT), 6, 0),
        new Message.Exchange(List.of(Row.absent(KEY)), List.of(KEY)),
        new Message.Rows(List.of(ROW), List.of()),
        new Message.Compare(
            List.of(new Message.Probe(Range.ALL.child(10), new Summary(ROW.digest(), 1)))),
        new Message.Differences(
            2,
            List.of(
                new Difference(0, children, List.of()),
                new Difference(1, new long[0], List.of(ROW)))),
        new Message.Enrol("n1", false),
        new Message.Welcome(-3, List.of(Row.absent(Roster.key("n1"))), false),
        new Message.Survey(),
        new Message.Surveyed(1_900_000_000_000L, 13),
        new Message.Copy(List.of(Row.absent(Roster.key("n1"))), KEY.bytes()),
        new Message.Copied(List.of(Row.absent(KEY)), true, true),
        new Message.TakeOver(13),
        new Message.TookOver(true, true, List.of(new Message.CountedMember("n1", 0))),
        new Message.Relative(
            Keyframes.digest(SEEN),
            new Message.Delta(List.of(ROW), VersionVector.EMPTY.with(DOT), 6, 0)));
  }
}
