package dev.dcore.kernel.internal.replica.bootstrap;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.replica.restore.Era;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// A node's durable state as a Paxos acceptor. During bootstrap ([Founding]), the nodes use Paxos
/// to agree on one value: the list of the store's initial voters. An acceptor responds to every
/// [Proposal] with this state.
///
/// There is one more phase than in classic Paxos: an acceptor *commits* a value once it knows that
/// all acceptors have accepted it.
///
/// Invariants: `promised` never decreases, `accepted <= promised`, and a committed acceptor accepts
/// no other value. It gives up its value only if the value can never be decided, because an
/// operator has declared too many voters permanently lost.
///
/// @param expected the number of nodes that this node waits for, or 0 if it is not bootstrapping
/// @param promised the highest round that the acceptor has promised; it rejects lower ones
/// @param accepted the round of the last proposal that it accepted
/// @param voters the accepted value, or the decided one
/// @param era the starting point of a store that is restored from a backup, or `Era.NONE`. The era
///   is part of the value to agree on. If there is one, it names the store's voters, and `voters`
///   lists only the acceptors
/// @param committed whether this acceptor knows that every acceptor has accepted the value
/// @param decided whether it knows that a majority has committed, which makes the value final
record AcceptorState(
    int expected,
    Round promised,
    Round accepted,
    List<NodeId> voters,
    Era era,
    boolean committed,
    boolean decided) {
  static final RecordCodec<AcceptorState> CODEC =
      RecordCodec.<AcceptorState>of("standing")
          .number(1, AcceptorState::expected)
          .number(2, acceptor -> acceptor.promised.number())
          .id(3, acceptor -> acceptor.promised.proposer())
          .number(4, acceptor -> acceptor.accepted.number())
          .id(5, acceptor -> acceptor.accepted.proposer())
          .record(6, Configuration.CODEC, acceptor -> Configuration.of(acceptor.voters))
          .flag(7, AcceptorState::committed)
          .flag(8, AcceptorState::decided)
          .list(11, Era.CODEC, acceptor -> Proposal.optional(acceptor.era))
          .build(
              in ->
                  new AcceptorState(
                      in.integer(1),
                      new Round(in.number(2), in.id(3)),
                      new Round(in.number(4), in.id(5)),
                      in.record(6, Configuration.CODEC).voters(),
                      Proposal.era(in.list(11, Era.CODEC)),
                      in.flag(7),
                      in.flag(8)));

  AcceptorState {
    voters = List.copyOf(voters);
  }

  /// Returns the initial state of a node that waits for `expected` nodes before it bootstraps.
  static AcceptorState waiting(int expected) {
    return new AcceptorState(expected, Round.NONE, Round.NONE, List.of(), Era.NONE, false, false);
  }

  /// Returns the state of a node that already belongs to a store with these initial voters.
  static AcceptorState memberOf(List<NodeId> voters) {
    return new AcceptorState(0, Round.NONE, Round.NONE, voters, Era.NONE, true, true);
  }

  AcceptorState expecting(int nodes) {
    return new AcceptorState(nodes, promised, accepted, voters, era, committed, decided);
  }

  /// Returns whether both acceptors hold the same voters and era.
  boolean hasSameValue(AcceptorState other) {
    return voters.equals(other.voters) && era.equals(other.era);
  }

  /// The store's initial voters.
  List<NodeId> firstVoters() {
    return era.isNone() ? voters : era.voters();
  }

  /// The acceptor's state after a request; unchanged if the request's round is stale. A committed
  /// acceptor still takes part in later rounds for the same value, so that the others can finish.
  AcceptorState on(Proposal proposal) {
    Round round = proposal.round();
    boolean compatible =
        !committed || (proposal.voters().equals(voters) && proposal.era().equals(era));
    return switch (proposal.step()) {
      case QUERY -> this;
      case PREPARE ->
          round.compareTo(promised) > 0
              ? new AcceptorState(expected, round, accepted, voters, era, committed, decided)
              : this;
      case ACCEPT ->
          compatible && round.compareTo(promised) >= 0
              ? new AcceptorState(
                  expected, round, round, proposal.voters(), proposal.era(), committed, decided)
              : this;
      case COMMIT ->
          round.equals(promised) && round.equals(accepted)
              ? new AcceptorState(expected, promised, accepted, voters, era, true, decided)
              : this;
    };
  }

  /// Forgets the accepted value, but keeps the promise.
  AcceptorState withdraw() {
    return new AcceptorState(expected, promised, Round.NONE, List.of(), Era.NONE, false, false);
  }

  AcceptorState decide(List<NodeId> decidedVoters, Era decidedEra) {
    return new AcceptorState(expected, promised, accepted, decidedVoters, decidedEra, true, true);
  }
}
