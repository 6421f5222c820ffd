package dev.dcore.kernel.internal.membership.swim;

import static dev.dcore.kernel.internal.membership.ClusterMessages.STATES;

import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.membership.swim.Accusation.Verdict;
import dev.dcore.kernel.internal.membership.topology.Coordinate;
import dev.dcore.kernel.internal.wire.AddressCodec;
import dev.dcore.kernel.internal.wire.TagCodec;
import dev.dcore.kernel.internal.wire.encoding.EnumCodes;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.function.Function;

/// The wire codes and schemas of [SwimMessage]. Codes 1 to 31 are reserved for membership.
public final class SwimMessages {
  /// Messages with codes up to this one are sent as datagrams, as are those with the two codes
  /// below.
  private static final int LAST_DATAGRAM_CODE = 4;

  private static final int NACK_CODE = 20;
  private static final int TWIN_CODE = 21;
  private static final int JOIN_REFUSED_CODE = 8;
  private static final int JOIN_CODE = 10;
  private static final int RECONCILE_CODE = 12;

  private static final EnumCodes<Verdict> VERDICTS =
      EnumCodes.of(Verdict.SUSPECTED, Verdict.DEAD, Verdict.LEFT, Verdict.FORGOTTEN);

  private static final EnumCodes<Evidence.Kind> KINDS =
      EnumCodes.of(
          Evidence.Kind.PING_SENT,
          Evidence.Kind.PING_TIMED_OUT,
          Evidence.Kind.RELAY_ASKED,
          Evidence.Kind.STREAM_TRIED,
          Evidence.Kind.STREAM_FAILED,
          Evidence.Kind.NO_ANSWER,
          Evidence.Kind.SUSPECTED,
          Evidence.Kind.SUSPICION_HEARD,
          Evidence.Kind.SUSPICION_EXPIRED,
          Evidence.Kind.DEATH_HEARD,
          Evidence.Kind.REFUTED,
          Evidence.Kind.LEFT,
          Evidence.Kind.CONFIRMED,
          Evidence.Kind.DOUBTED,
          Evidence.Kind.FORCED_TO_LEAVE,
          Evidence.Kind.REMEMBERED);

  /// The codec for the body of a [Claim]. A claim corresponds to SWIM's Alive message.
  public static final RecordCodec<Profile> PROFILE =
      RecordCodec.<Profile>of("profile")
          .text(1, Profile::name)
          .record(2, AddressCodec.ADVERTISED, Profile::address)
          .list(3, TagCodec.CODEC, profile -> profile.metadata().tags())
          .flag(4, Profile::draining)
          .number(5, profile -> profile.protocol().lowest() - 1L)
          .number(6, profile -> profile.protocol().highest() - profile.protocol().lowest())
          .text(7, Profile::coordinator)
          .build(
              in ->
                  new Profile(
                      in.text(1),
                      in.record(2, AddressCodec.ADVERTISED),
                      Metadata.ofTags(in.list(3, TagCodec.CODEC)),
                      in.flag(4),
                      new ProtocolRange(in.integer(5) + 1, in.integer(5) + 1 + in.integer(6)),
                      in.text(7)));

  private static final RecordCodec<Claim> CLAIM =
      RecordCodec.<Claim>of("claim")
          .id(1, Claim::id)
          .number(2, Claim::incarnation)
          .flag(3, Claim::left)
          .bytes(4, Claim::body)
          .build(in -> new Claim(in.id(1), in.number(2), in.flag(3), in.bytes(4)));

  private static final RecordCodec<Accusation> ACCUSATION =
      RecordCodec.<Accusation>of("accusation")
          .id(1, Accusation::target)
          .number(2, Accusation::incarnation)
          .constant(3, VERDICTS, Accusation::verdict)
          .id(4, Accusation::accuser)
          .build(in -> new Accusation(in.id(1), in.number(2), in.constant(3, VERDICTS), in.id(4)));

  private static final RecordCodec<GrayReport> DOUBT = RecordCodec.plain("doubt", GrayReport.class);

  private static final RecordCodec<SwimMessage.StateEntry> STATE_ENTRY =
      RecordCodec.<SwimMessage.StateEntry>of("state entry")
          .record(1, CLAIM, SwimMessage.StateEntry::claim)
          .constant(2, STATES, SwimMessage.StateEntry::state)
          .id(3, SwimMessage.StateEntry::accuser)
          .build(
              in ->
                  new SwimMessage.StateEntry(
                      in.record(1, CLAIM), in.constant(2, STATES), in.id(3)));

  private static final RecordCodec<SwimMessage.Ping> PING =
      withRumors(
              RecordCodec.<SwimMessage.Ping>of("ping")
                  .number(1, SwimMessage.Ping::sequence)
                  .fixed(2, SwimMessage.Ping::target)
                  .number(6, SwimMessage.Ping::epoch)
                  .fixed(7, SwimMessage.Ping::digest)
                  .number(9, SwimMessage.Ping::mark),
              SwimMessage.Ping::rumors)
          .build(
              in ->
                  new SwimMessage.Ping(
                      in.number(1),
                      in.number(2),
                      in.number(6),
                      in.number(7),
                      in.integer(9),
                      rumors(in)));

  private static final RecordCodec<SwimMessage.Ack> ACK =
      withRumors(
              RecordCodec.<SwimMessage.Ack>of("ack")
                  .number(1, SwimMessage.Ack::sequence)
                  .fixed(2, SwimMessage.Ack::target)
                  .fixed(7, SwimMessage.Ack::digest)
                  .number(9, SwimMessage.Ack::mark),
              SwimMessage.Ack::rumors)
          .bytes(8, SwimMessages::packedCoordinate)
          .build(
              in ->
                  new SwimMessage.Ack(
                      in.number(1),
                      in.number(2),
                      in.number(7),
                      in.integer(9),
                      rumors(in),
                      Coordinate.unpack(in.bytes(8))));

  private static final RecordCodec<SwimMessage.Twin> TWIN =
      RecordCodec.<SwimMessage.Twin>of("twin")
          .fixed(1, SwimMessage.Twin::sequence)
          .number(2, SwimMessage.Twin::upNanos)
          .flag(3, SwimMessage.Twin::answer)
          .build(in -> new SwimMessage.Twin(in.number(1), in.number(2), in.flag(3)));

  private static final RecordCodec<SwimMessage.IndirectPing> INDIRECT_PING =
      withRumors(
              RecordCodec.<SwimMessage.IndirectPing>of("indirect ping")
                  .number(1, SwimMessage.IndirectPing::sequence)
                  .id(2, SwimMessage.IndirectPing::target),
              SwimMessage.IndirectPing::rumors)
          .build(in -> new SwimMessage.IndirectPing(in.number(1), in.id(2), rumors(in)));

  private static final RecordCodec<SwimMessage.Gossip> GOSSIP =
      withRumors(RecordCodec.<SwimMessage.Gossip>of("gossip"), SwimMessage.Gossip::rumors)
          .build(in -> new SwimMessage.Gossip(rumors(in)));

  private static final RecordCodec<SwimMessage.Reconcile> RECONCILE =
      RecordCodec.<SwimMessage.Reconcile>of("reconcile")
          .record(1, CLAIM, SwimMessage.Reconcile::claim)
          .fixed(2, SwimMessage.Reconcile::digest)
          .flag(3, SwimMessage.Reconcile::opening)
          .bytes(4, SwimMessage.Reconcile::digests)
          .bytes(5, SwimMessage.Reconcile::rows)
          .bytes(6, SwimMessage.Reconcile::wanted)
          .list(7, STATE_ENTRY, SwimMessage.Reconcile::entries)
          .build(
              in ->
                  new SwimMessage.Reconcile(
                      in.record(1, CLAIM),
                      in.number(2),
                      in.flag(3),
                      in.bytes(4),
                      in.bytes(5),
                      in.bytes(6),
                      in.list(7, STATE_ENTRY)));

  private static final RecordCodec<SwimMessage.JoinRefused> JOIN_REFUSED =
      RecordCodec.<SwimMessage.JoinRefused>of("join refused")
          .text(1, SwimMessage.JoinRefused::reason)
          .list(2, AddressCodec.ADVERTISED, refused -> refused.seed().stream().toList())
          .flag(3, SwimMessage.JoinRefused::foreign)
          .flag(4, SwimMessage.JoinRefused::permanent)
          .build(
              in ->
                  new SwimMessage.JoinRefused(
                      in.list(2, AddressCodec.ADVERTISED).stream().findFirst(),
                      in.text(1),
                      in.flag(3),
                      in.flag(4)));

  private static final RecordCodec<Evidence.Step> STEP =
      RecordCodec.<Evidence.Step>of("evidence step")
          .number(1, Evidence.Step::agoNanos)
          .constant(2, KINDS, Evidence.Step::kind)
          .text(3, Evidence.Step::via)
          .text(4, Evidence.Step::detail)
          .build(
              in -> new Evidence.Step(in.number(1), in.constant(2, KINDS), in.text(3), in.text(4)));

  /// The codec of [Evidence], which explains why a member is in its current state. It has no
  /// message code, because it is only sent inside the reply to a request.
  public static final RecordCodec<Evidence> EVIDENCE =
      RecordCodec.<Evidence>of("evidence")
          .id(1, Evidence::target)
          .text(2, Evidence::name)
          .number(3, Evidence::incarnation)
          .constant(4, STATES, Evidence::state)
          .id(5, Evidence::accuser)
          .text(6, Evidence::accuserName)
          .list(7, STEP, Evidence::steps)
          .build(
              in ->
                  new Evidence(
                      in.id(1),
                      in.text(2),
                      in.number(3),
                      in.constant(4, STATES),
                      in.id(5),
                      in.text(6),
                      in.list(7, STEP)));

  /// Maps wire codes to message types. A code must never be reused for another message.
  public static final MessageTable<SwimMessage> TABLE =
      new MessageTable.Builder<SwimMessage>()
          .add(1, SwimMessage.Ping.class, PING)
          .add(2, SwimMessage.Ack.class, ACK)
          .add(3, SwimMessage.IndirectPing.class, INDIRECT_PING)
          .add(4, SwimMessage.Gossip.class, GOSSIP)
          .plain(5, "stream ping", SwimMessage.StreamPing.class, AddressCodec.ADVERTISED)
          .plain(6, "stream ack", SwimMessage.StreamAck.class)
          .add(JOIN_REFUSED_CODE, SwimMessage.JoinRefused.class, JOIN_REFUSED)
          .plain(JOIN_CODE, "join", SwimMessage.Join.class, CLAIM)
          .plain(11, "welcome", SwimMessage.Welcome.class, STATE_ENTRY)
          .add(RECONCILE_CODE, SwimMessage.Reconcile.class, RECONCILE)
          .plain(NACK_CODE, "nack", SwimMessage.Nack.class)
          .add(TWIN_CODE, SwimMessage.Twin.class, TWIN)
          .build();

  private SwimMessages() {}

  /// Adds the fields for piggybacked gossip (rumors). They have the same field numbers in every
  /// message.
  private static <T> RecordCodec.Schema<T> withRumors(
      RecordCodec.Schema<T> schema, Function<T, Rumors> get) {
    return schema
        .list(3, CLAIM, message -> get.apply(message).claims())
        .list(4, ACCUSATION, message -> get.apply(message).accusations())
        .list(10, DOUBT, message -> get.apply(message).doubts());
  }

  private static byte[] packedCoordinate(SwimMessage.Ack ack) {
    Coordinate coordinate = ack.coordinate();
    return coordinate == null ? new byte[0] : coordinate.pack();
  }

  private static Rumors rumors(RecordCodec.Values in) {
    return Rumors.of(in.list(3, CLAIM), in.list(4, ACCUSATION), in.list(10, DOUBT));
  }

  /// Returns whether messages with this code are accepted from a *twin*, which is another running
  /// node with the receiver's own id.
  public static boolean isForTwins(int code) {
    return code == TWIN_CODE || code == JOIN_CODE;
  }

  /// Returns whether messages with this code may pass between nodes of different clusters: the
  /// messages for joining and reconciling, and the refusal of a join.
  public static boolean crossesClusters(int code) {
    return code == JOIN_REFUSED_CODE || (code >= JOIN_CODE && code <= RECONCILE_CODE);
  }

  /// Returns whether messages with this code travel as datagrams. All others travel on streams.
  public static boolean isDatagram(int code) {
    return code <= LAST_DATAGRAM_CODE || code == NACK_CODE || code == TWIN_CODE;
  }
}
