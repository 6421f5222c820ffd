package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.HybridClock;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.crdt.VersionVector.Floor;
import dev.dcore.kernel.crdt.Writer;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.RecordCodec;
import dev.dcore.kernel.transport.RecordCodec.Schema;
import dev.dcore.kernel.transport.RecordCodec.Values;
import java.util.List;
import java.util.function.Function;

/// The on-disk format of a leaderless [Replica]. Values use the Protocol Buffers wire format.
///
/// ```text
///   key               value
///   'a'               1                 present while this member is out of quorums; see Fence
///   'h'               Header            the version vector and related state
///   'p'               1                 present while the data may be partial; see FirstCopy
///   'v'               VoterSet list        the voters that make up a majority; see VoterSets
///   'c' | id (8)      VersionVector     a residual, which rows may share; see Residuals
///   'r' | …           Stored            a row: the concurrent values of one key; see Key
/// ```
///
/// Every write of rows includes the header, so the rows always match the version vector.
///
/// A *residual* is an extra causal context. It lists updates that a row has seen but that the
/// replica's version vector does not cover yet. A row may refer to a residual that no longer
/// exists, which means that the vector now covers those updates.
final class Formats {
  static final int VERSION = 1;

  static final Key AWAY_KEY = new Key(new byte[] {'a'});
  static final Key HEADER_KEY = new Key(new byte[] {'h'});
  static final Key PARTIAL_KEY = new Key(new byte[] {'p'});
  static final Key VOTERS_KEY = new Key(new byte[] {'v'});
  static final byte RESIDUAL = 'c';

  /// The maximum value of a counter or an epoch. It is low enough to rule out overflow.
  static final long NUMBER_MAX = 1L << 62;

  /// The state that belongs to the replica as a whole. Each run of a node numbers its updates under
  /// a new identity, called a *writer*. The writer's *epoch* is the time at which it started.
  ///
  /// @param seen the replica's version vector, which applies to all rows
  /// @param lineage the id of the group that this member's writers belong to ([Enrolment]), or 0 if
  ///   the member has not joined one yet
  /// @param epochMin the lowest epoch that an active writer may have. Older writers must stop
  ///   writing, because they are about to be removed from the version vector
  /// @param unsent the latest of this member's updates that are not known to have reached another
  ///   member
  /// @param residuals the number of residual ids allocated so far
  record Header(
      int version,
      VersionVector seen,
      long lineage,
      long epochMin,
      VersionVector unsent,
      long residuals) {
    static final Header BLANK =
        new Header(VERSION, VersionVector.EMPTY, 0, 0, VersionVector.EMPTY, 0);
  }

  /// A row as it is stored on disk.
  ///
  /// @param residual the id of the row's residual, or 0 if it has none
  record Stored(long residual, List<Sibling> siblings) {}

  private static final RecordCodec<VoterSet.Voter> VOTER =
      RecordCodec.plain("voter", VoterSet.Voter.class);

  static final RecordCodec<VoterSet> VOTER_SET =
      RecordCodec.<VoterSet>of("set of voters")
          .number(1, VoterSet::number)
          .fixed(2, VoterSet::store)
          .fixed(3, VoterSet::version)
          .list(4, VOTER, VoterSet::voters)
          .build(in -> new VoterSet(in.number(1), in.number(2), in.number(3), in.list(4, VOTER)));

  static final RecordCodec<List<VoterSet>> VOTER_SETS =
      RecordCodec.<List<VoterSet>>of("sets of voters")
          .list(1, VOTER_SET, sets -> sets)
          .build(in -> in.list(1, VOTER_SET));

  static final RecordCodec<Dot> DOT = withDot("dot", (Dot dot) -> dot).build(Formats::dot);

  private static final RecordCodec<Floor> FLOOR =
      RecordCodec.<Floor>of("floor")
          .fixed(1, Floor::lineage)
          .number(2, Floor::epoch)
          .build(in -> new Floor(in.number(1), bounded(in.number(2))));

  static final RecordCodec<VersionVector> VECTOR =
      RecordCodec.<VersionVector>of("vector")
          .list(1, DOT, VersionVector::dots)
          .list(2, FLOOR, VersionVector::floors)
          .build(in -> new VersionVector(in.list(1, DOT), in.list(2, FLOOR)));

  static final RecordCodec<Sibling> SIBLING =
      withDot("sibling", Sibling::dot)
          .fixed(5, Sibling::timestamp)
          .bytes(6, Sibling::value)
          .list(7, DOT, Sibling::ancestors)
          .number(8, Sibling::ttlMillis)
          .number(9, Sibling::ageMillis)
          .number(10, Sibling::presumedAgeMillis)
          .number(11, Sibling::bornMillis)
          .number(12, Sibling::witness)
          .build(
              in ->
                  new Sibling(
                      dot(in),
                      timestamp(in.number(5)),
                      in.bytes(6),
                      in.list(7, DOT),
                      ttl(in.number(8)),
                      ttl(in.number(9)),
                      ttl(in.number(10)),
                      Math.max(0, in.number(11)),
                      in.number(12)));

  static final RecordCodec<Stored> STORED =
      RecordCodec.<Stored>of("row")
          .number(1, Stored::residual)
          .list(2, SIBLING, Stored::siblings)
          .build(in -> new Stored(in.number(1), List.copyOf(in.list(2, SIBLING))));

  static final RecordCodec<Header> HEADER =
      RecordCodec.plain("header", Header.class, VECTOR, VECTOR);

  private Formats() {}

  /// Decodes the header.
  ///
  /// @throws MalformedFrame if the header is malformed or has a newer format
  static Header header(byte[] bytes) throws MalformedFrame {
    Header header = HEADER.decode(bytes);
    if (header.version() != VERSION) {
      throw new MalformedFrame(
          "the replica's format " + header.version() + " needs a later release");
    }
    return header;
  }

  static Key residualKey(long id) {
    return new Key(Bytes.prefixed(RESIDUAL, Bytes.ofLong(id)));
  }

  /// Returns `number` after checking that it is a valid counter or epoch.
  static long bounded(long number) {
    if (number < 0 || number > NUMBER_MAX) {
      throw new IllegalArgumentException("a counter or an epoch is out of range");
    }
    return number;
  }

  private static long timestamp(long number) {
    if (number < 0 || number > HybridClock.TIMESTAMP_MAX) {
      throw new IllegalArgumentException("a timestamp is out of range");
    }
    return number;
  }

  private static long ttl(long millis) {
    if (millis < 0 || millis > Limits.TTL_MILLIS_MAX) {
      throw new IllegalArgumentException("a time to live is out of range");
    }
    return millis;
  }

  private static <T> Schema<T> withDot(String name, Function<T, Dot> dot) {
    return RecordCodec.<T>of(name)
        .fixed(1, each -> dot.apply(each).writer().lineage())
        .number(2, each -> dot.apply(each).writer().epoch())
        .fixed(3, each -> dot.apply(each).writer().id())
        .number(4, each -> dot.apply(each).counter());
  }

  private static Dot dot(Values in) {
    Writer writer = new Writer(in.number(1), bounded(in.number(2)), in.number(3));
    return new Dot(writer, bounded(in.number(4)));
  }
}
