package dev.dcore.kernel.internal.protocols.crdt;

import static dev.dcore.kernel.internal.protocols.crdt.Formats.SIBLING;
import static dev.dcore.kernel.internal.protocols.crdt.Formats.VECTOR;

import dev.dcore.kernel.internal.protocols.crdt.DigestTree.Range;
import dev.dcore.kernel.internal.protocols.crdt.DigestTree.Summary;
import dev.dcore.kernel.internal.protocols.crdt.Message.Difference;
import dev.dcore.kernel.internal.protocols.crdt.Message.Envelope;
import dev.dcore.kernel.internal.protocols.crdt.Message.Probe;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.nio.ByteBuffer;
import java.util.List;

/// The wire schemas of [Message].
///
/// A [DigestTree] node has 16 children, each with a digest. Digests that are zero are not sent, and
/// a bitmap says which ones are present. Sizes are in bytes:
///
/// ```text
///   bitmap (2) | one digest (8) for each bit that is set, lowest first      big endian
/// ```
final class Messages {
  private static final RecordCodec<Key> KEY =
      RecordCodec.<Key>of("key").bytes(1, Key::bytes).build(in -> Key.ofRow(in.bytes(1)));

  private static final RecordCodec<Row> ROW =
      RecordCodec.<Row>of("row")
          .bytes(1, row -> row.key().bytes())
          .list(2, SIBLING, Row::siblings)
          .record(3, VECTOR, Row::residual)
          .build(
              in ->
                  new Row(
                      Key.ofRow(in.bytes(1)),
                      validateSiblings(in.list(2, SIBLING)),
                      in.record(3, VECTOR)));

  private static final RecordCodec<Probe> PROBE =
      RecordCodec.<Probe>of("probe")
          .number(1, probe -> probe.range().path())
          .fixed(2, probe -> probe.summary().digest())
          .number(3, probe -> probe.summary().rows())
          .build(
              in -> new Probe(new Range(in.number(1)), new Summary(in.number(2), in.integer(3))));

  private static final RecordCodec<Difference> DIFFERENCE =
      RecordCodec.<Difference>of("difference")
          .number(1, Difference::probe)
          .bytes(2, difference -> packDigests(difference.children()))
          .list(3, ROW, Difference::rows)
          .build(in -> new Difference(in.integer(1), unpackDigests(in.bytes(2)), in.list(3, ROW)));

  private static final RecordCodec<Message.Delta> DELTA =
      RecordCodec.plain("delta", Message.Delta.class, ROW, VECTOR);

  private static final MessageTable<Message> TABLE =
      new MessageTable.Builder<Message>()
          .plain(1, "Delta", Message.Delta.class, ROW, VECTOR)
          .plain(2, "Exchange", Message.Exchange.class, ROW, KEY)
          .plain(3, "Rows", Message.Rows.class, ROW)
          .plain(4, "Compare", Message.Compare.class, PROBE)
          .plain(5, "Differences", Message.Differences.class, DIFFERENCE)
          .plain(6, "Enrol", Message.Enrol.class)
          .plain(7, "Welcome", Message.Welcome.class, ROW)
          .plain(8, "Survey", Message.Survey.class)
          .plain(9, "Surveyed", Message.Surveyed.class)
          .plain(10, "Copy", Message.Copy.class, ROW)
          .plain(11, "Copied", Message.Copied.class, ROW)
          .plain(12, "TakeOver", Message.TakeOver.class)
          .plain(13, "TookOver", Message.TookOver.class)
          .plain(14, "Relative", Message.Relative.class, DELTA)
          .build();

  /// Field 3 is no longer used. Field 5 is never read here, but some peers send no abridged vectors
  /// without it.
  static final RecordCodec<Envelope> ENVELOPE =
      RecordCodec.<Envelope>of("envelope")
          .record(1, VECTOR, Envelope::seen)
          .number(2, Envelope::epochMin)
          .oneOf(4, TABLE, Envelope::message)
          .flag(5, _ -> true)
          .flag(6, Envelope::abridged)
          .list(7, Formats.VOTER_SET, Envelope::voters)
          .build(
              in ->
                  new Envelope(
                      in.record(1, VECTOR),
                      Formats.bounded(in.number(2)),
                      in.oneOf(4, TABLE),
                      in.flag(6),
                      in.list(7, Formats.VOTER_SET)));

  private Messages() {}

  private static List<Sibling> validateSiblings(List<Sibling> siblings) {
    for (int i = 0; i < siblings.size(); i++) {
      Sibling sibling = siblings.get(i);
      if (sibling.value().length > Limits.VALUE_BYTES_MAX
          || sibling.ancestors().size() > Ancestors.WRITERS_MAX
          || (i > 0 && siblings.get(i - 1).dot().compareTo(sibling.dot()) >= 0)) {
        throw new IllegalArgumentException("a sibling is too large, or siblings are not sorted");
      }
    }
    if (Row.bytes(siblings) > Limits.ROW_BYTES_MAX) {
      throw new IllegalArgumentException("a row is too large");
    }
    return siblings;
  }

  private static byte[] packDigests(long[] digests) {
    if (digests.length == 0) {
      return new byte[0];
    }
    int bitmap = 0;
    for (int i = 0; i < digests.length; i++) {
      bitmap |= digests[i] == 0 ? 0 : 1 << i;
    }
    ByteBuffer out = ByteBuffer.allocate(packedBytes(bitmap)).putChar((char) bitmap);
    for (long digest : digests) {
      if (digest != 0) {
        out.putLong(digest);
      }
    }
    return out.array();
  }

  private static long[] unpackDigests(byte[] bytes) {
    if (bytes.length == 0) {
      return new long[0];
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int bitmap = bytes.length < Character.BYTES ? 0 : in.getChar();
    if (bytes.length != packedBytes(bitmap)) {
      throw new IllegalArgumentException("the digests do not match their bitmap");
    }
    long[] digests = new long[DigestTree.FANOUT];
    for (int i = 0; i < digests.length; i++) {
      digests[i] = (bitmap & 1 << i) == 0 ? 0 : in.getLong();
    }
    return digests;
  }

  private static int packedBytes(int bitmap) {
    return Character.BYTES + Long.BYTES * Integer.bitCount(bitmap);
  }
}
