package dev.dcore.kernel.founding;

import dev.dcore.kernel.consensus.Configuration;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// State of one node in the founding of a store: what it tells others, and keeps on its disk.
///
/// @param expected number of nodes that it waits for; 0 when it waits for none
/// @param promised it takes part in no proposal before this one
/// @param accepted the last proposal that it has agreed to
/// @param voters by that proposal, or of the store that it belongs to
/// @param begun whether it belongs to the store
/// @param settled whether a majority of the voters does: then there is no other one
record Standing(
    int expected,
    Round promised,
    Round accepted,
    List<NodeId> voters,
    boolean begun,
    boolean settled) {
  static final RecordCodec<Standing> CODEC =
      RecordCodec.<Standing>of("standing")
          .number(1, Standing::expected)
          .number(2, standing -> standing.promised.number())
          .id(3, standing -> standing.promised.by())
          .number(4, standing -> standing.accepted.number())
          .id(5, standing -> standing.accepted.by())
          .record(6, Configuration.CODEC, standing -> Configuration.of(standing.voters))
          .flag(7, Standing::begun)
          .flag(8, Standing::settled)
          .build(
              in ->
                  new Standing(
                      in.integer(1),
                      new Round(in.number(2), in.id(3)),
                      new Round(in.number(4), in.id(5)),
                      in.record(6, Configuration.CODEC).voters(),
                      in.flag(7),
                      in.flag(8)));

  Standing {
    voters = List.copyOf(voters);
  }

  /// Of a node that waits for so many.
  static Standing waiting(int expected) {
    return new Standing(expected, Round.NONE, Round.NONE, List.of(), false, false);
  }

  /// Of a member of a store that there is.
  static Standing in(List<NodeId> voters) {
    return new Standing(0, Round.NONE, Round.NONE, voters, true, true);
  }

  Standing expecting(int nodes) {
    return new Standing(nodes, promised, accepted, voters, begun, settled);
  }

  /// What becomes of it by a message; the same when that comes too late. A node that belongs to a
  /// store still helps others to begin it.
  Standing on(Proposal proposal) {
    Round round = proposal.round();
    boolean free = !begun || proposal.voters().equals(voters);
    return switch (proposal.step()) {
      case LOOK -> this;
      case PREPARE ->
          round.compareTo(promised) > 0
              ? new Standing(expected, round, accepted, voters, begun, settled)
              : this;
      case ACCEPT ->
          free && round.compareTo(promised) >= 0
              ? new Standing(expected, round, round, proposal.voters(), begun, settled)
              : this;
      case BEGIN ->
          round.equals(promised) && round.equals(accepted)
              ? new Standing(expected, promised, accepted, voters, true, settled)
              : this;
    };
  }

  /// It belongs to no proposal any more, and keeps its promise.
  Standing withdraw() {
    return new Standing(expected, promised, Round.NONE, List.of(), false, false);
  }

  Standing settle(List<NodeId> known) {
    return new Standing(expected, promised, accepted, known, true, true);
  }
}
