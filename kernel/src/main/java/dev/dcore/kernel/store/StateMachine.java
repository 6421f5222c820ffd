package dev.dcore.kernel.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import java.util.List;

/// A user's code that is replicated: it executes commands and answers queries. All its state is in
/// the ordered keys that it is handed, so that it need not care about checkpoints, snapshots,
/// restarts and exactly-once; it has no field that changes.
///
/// Every replica applies the same commands to the same state, and must come to the same: no clock
/// but the state's, no randomness, no hash order, nothing from outside. A configuration that
/// changes what a command does must be the same on all.
///
/// An undeclared exception of a query or a refusal is the answer to its caller. One of [#apply]
/// stops the node, and all that wait for it are told; nothing of that command is written, and it is
/// applied again at the next start.
public interface StateMachine {
  /// Tells this state machine from others: a data directory opens only with the one that it began
  /// with. Unless given, the simple name of its class; an empty name is not checked.
  default String name() {
    return getClass().getSimpleName();
  }

  /// Executes one command.
  ///
  /// @param state to read and to write; what is written becomes visible at once to this command,
  ///   and to all others when it has returned
  /// @return the answer to the client, kept for repeated commands; never modified
  /// @throws UnknownCommand for bytes that are no command that this version knows; nothing is
  ///   changed then, and nothing may be applied after
  byte[] apply(byte[] command, StateWriter state) throws UnknownCommand;

  /// Answers a question, and changes nothing.
  ///
  /// @throws UnknownQuery for bytes that are no question that this version knows
  byte[] query(byte[] query, StateHistory state) throws UnknownQuery;

  /// The reason why a command must not be proposed, in one sentence, or empty. Called before a
  /// command comes into the log, with bytes that may come from any client: a command that [#apply]
  /// does not know must be refused here, or it stops every replica.
  ///
  /// @param state the state that the proposer has; commands that are on their way are not in it
  String refusal(byte[] command, StateReader state);

  /// As [#refusal], with the code that the caller's exception gets. Override it to give another
  /// code than [ErrorCode#FAILED_PRECONDITION], and let [#refusal] return its sentence.
  default Refusal codedRefusal(byte[] command, StateReader state) {
    return new Refusal(ErrorCode.FAILED_PRECONDITION, refusal(command, state));
  }

  /// Bytes that the whole state may hold ([StateReader#heldBytes]) before [#refusal] refuses what
  /// adds to it.
  default long heldBytesMax() {
    return Long.MAX_VALUE;
  }

  /// The newest version of its commands that this code knows, from 1. It goes up with the release
  /// that brings a command; commands of all earlier versions keep their meaning for ever: a new
  /// meaning needs a new command.
  default int version() {
    return 1;
  }

  /// The newest version that callers cannot do without. A group that uses it moves to a later one
  /// only when the replicas without a vote know that too, since they would stop otherwise.
  default int versionRequired() {
    return version();
  }

  /// The version that brought a command. It is proposed only when all voters have said that they
  /// know that version; so voters are replaced one by one, and none stops at what it does not know.
  ///
  /// @param command for which [#refusal] is empty
  default int versionOf(byte[] command) {
    return 1;
  }

  /// Words without spaces for what only some replicas can execute, whatever their [#version].
  default List<String> features() {
    return List.of();
  }

  /// Those [#features] that commands have needed so far, also if this replica lacks them. A node
  /// that lacks one gets no vote.
  default List<String> featuresInUse(StateReader state) {
    return List.of();
  }

  /// Work of a replica beside this state machine; a new companion for each replica.
  default Companion companion() {
    return Companion.NONE;
  }
}
