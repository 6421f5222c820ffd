package dev.dcore.kernel.internal.replica.bootstrap;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.replica.restore.Era;
import dev.dcore.kernel.internal.wire.encoding.EnumCodes;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// A Paxos request that is sent while a new store agrees on its initial voters ([Founding]). It
/// goes to an acceptor, which responds with its [AcceptorState].
///
/// @param round the proposal number; [Round#NONE] in a query
/// @param voters the proposed value; empty in a query or prepare request
/// @param era the starting point of the store if it is being restored from a backup, and otherwise
///   [Era#NONE]. It is part of the proposed value
/// @param restoring whether the sender was restored from a backup. If so, the acceptor also reports
///   whether it supports restores, and whether it is the leader of a store
record Proposal(Step step, Round round, List<NodeId> voters, Era era, boolean restoring) {
  /// The phases, in order.
  enum Step {
    /// Reads the acceptor's state without changing it.
    QUERY,
    /// Phase 1: asks for a promise to reject lower rounds.
    PREPARE,
    /// Phase 2: asks the acceptor to accept the value.
    ACCEPT,
    /// Reports that every acceptor has accepted the value in this round.
    COMMIT
  }

  private static final EnumCodes<Step> STEPS =
      EnumCodes.of(Step.QUERY, Step.PREPARE, Step.ACCEPT, Step.COMMIT);

  static final RecordCodec<Proposal> CODEC =
      RecordCodec.<Proposal>of("proposal")
          .constant(1, STEPS, Proposal::step)
          .number(2, proposal -> proposal.round.number())
          .id(3, proposal -> proposal.round.proposer())
          .record(4, Configuration.CODEC, proposal -> Configuration.of(proposal.voters))
          .list(5, Era.CODEC, proposal -> optional(proposal.era))
          .flag(6, Proposal::restoring)
          .build(
              in ->
                  new Proposal(
                      in.constant(1, STEPS),
                      new Round(in.number(2), in.id(3)),
                      in.record(4, Configuration.CODEC).voters(),
                      era(in.list(5, Era.CODEC)),
                      in.flag(6)));

  Proposal {
    voters = List.copyOf(voters);
  }

  /// Converts an era to a list of zero or one elements, because the codec cannot represent an
  /// absent nested record.
  static List<Era> optional(Era era) {
    return era.isNone() ? List.of() : List.of(era);
  }

  static Era era(List<Era> optional) {
    return optional.isEmpty() ? Era.NONE : optional.getFirst();
  }
}
