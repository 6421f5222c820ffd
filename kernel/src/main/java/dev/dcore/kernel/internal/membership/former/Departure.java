package dev.dcore.kernel.internal.membership.former;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Temporary;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.Flag;
import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.kernel.internal.wire.encoding.EnumCodes;
import dev.dcore.kernel.transport.RecordCodec;
import java.time.Duration;
import java.util.List;

/// The record that one incarnation of a member has gone, as it is sent and saved.
///
/// @param graceNanos how long a temporary member may be gone, or 0 for a lasting member
/// @param ageNanos how long ago it reached the stage. Clocks differ between nodes and between runs,
///   so this is not a timestamp
/// @param withoutReplica whether the member is known to hold no copy of the store
record Departure(
    NodeId id,
    String name,
    long incarnation,
    Stage stage,
    long graceNanos,
    long ageNanos,
    boolean withoutReplica) {
  /// For one incarnation, a later stage overrides an earlier one.
  enum Stage {
    DEAD,
    LEFT,
    WRITTEN_OFF
  }

  private static final EnumCodes<Stage> STAGES =
      EnumCodes.of(Stage.DEAD, Stage.LEFT, Stage.WRITTEN_OFF);

  private static final RecordCodec<Departure> CODEC =
      RecordCodec.<Departure>of("departure")
          .id(1, Departure::id)
          .text(2, Departure::name)
          .number(3, Departure::incarnation)
          .constant(4, STAGES, Departure::stage)
          .number(5, Departure::graceNanos)
          .number(6, Departure::ageNanos)
          .flag(7, Departure::withoutReplica)
          .build(
              in ->
                  new Departure(
                      in.id(1),
                      in.text(2),
                      in.number(3),
                      in.constant(4, STAGES),
                      in.number(5),
                      in.number(6),
                      in.flag(7)));

  /// The list is appended to the saved member list, which has the lower field numbers.
  static final RecordCodec<List<Departure>> LIST =
      RecordCodec.<List<Departure>>of("departures")
          .list(15, CODEC, all -> all)
          .build(in -> in.list(15, CODEC));

  /// The members that a node has not seen since its restart follow that list in the file.
  static final RecordCodec<List<Departure>> UNSEEN =
      RecordCodec.<List<Departure>>of("unseen members")
          .list(16, CODEC, all -> all)
          .build(in -> in.list(16, CODEC));

  Departure(NodeId id, String name, long incarnation, Stage stage, long graceNanos, long ageNanos) {
    this(id, name, incarnation, stage, graceNanos, ageNanos, false);
  }

  Departure {
    MemberName.require("a member's name", name);
    if (graceNanos < 0 || ageNanos < 0) {
      throw new IllegalArgumentException("a departure's times must not be negative");
    }
  }

  /// Returns the record of a member that has just died or left.
  static Departure of(Member gone) {
    Stage stage = gone.state() == MemberState.DEAD ? Stage.DEAD : Stage.LEFT;
    long graceNanos = Temporary.grace(gone.metadata()).map(Duration::toNanos).orElse(0L);
    return new Departure(
        gone.id(),
        gone.name(),
        gone.incarnation(),
        stage,
        graceNanos,
        0,
        Flag.WITHOUT_REPLICA.marks(gone));
  }

  Departure olderBy(long nanos) {
    return new Departure(
        id, name, incarnation, stage, graceNanos, ageNanos + nanos, withoutReplica);
  }

  Departure writtenOff() {
    return new Departure(id, name, incarnation, Stage.WRITTEN_OFF, graceNanos, 0, withoutReplica);
  }

  boolean isWrittenOff() {
    return stage == Stage.WRITTEN_OFF;
  }
}
