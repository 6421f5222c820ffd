package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.ExtensionPoint;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import java.util.List;

/// A replicated state machine: your code that executes commands and answers queries. It keeps all
/// its state in the ordered key-value store that is passed to it, and has no mutable fields. The
/// framework then handles checkpoints, snapshots, restarts and exactly-once execution.
///
/// The code must be deterministic, because every replica applies the same commands to the same
/// state and must reach the same result. Use no clock other than the state's, no randomness, no
/// hash iteration order and no external input. Configuration that affects a command must be
/// identical on all replicas.
///
/// An undeclared exception from [#query] or [#refusal] is reported to the caller. An undeclared
/// exception from [#apply] stops the node and fails all pending calls. None of that command's
/// writes are stored, and the command is applied again at the next start.
@ExtensionPoint
public interface StateMachine {
  /// Returns the name that identifies this state machine. A data directory opens only with the
  /// state machine that created it. The default is the simple class name; an empty name disables
  /// the check.
  default String name() {
    return getClass().getSimpleName();
  }

  /// Executes one command.
  ///
  /// @param state the state to read and write; writes are visible to this command immediately, and
  ///   to others after it returns
  /// @return the result for the client, which is retained for retries and must not be modified
  /// @throws UnknownCommand if this version does not know the command; the state is then unchanged,
  ///   and no later command may be applied
  byte[] apply(byte[] command, StateWriter state) throws UnknownCommand;

  /// Answers a query without changing the state.
  ///
  /// @throws UnknownQuery if this version does not know the query
  byte[] query(byte[] query, StateHistory state) throws UnknownQuery;

  /// Validates a command before it enters the log. Returns an empty string to accept it, or one
  /// sentence that says why it is refused.
  ///
  /// The bytes may come from any client. A command that [#apply] does not know must be refused
  /// here, or it stops every replica.
  ///
  /// @param state the proposer's state, which does not include commands in flight
  String refusal(byte[] command, StateReader state);

  /// Like [#refusal], but also returns the error code for the caller's exception. Override it to
  /// use a code other than [ErrorCode#FAILED_PRECONDITION], and make [#refusal] return the same
  /// sentence.
  default Refusal codedRefusal(byte[] command, StateReader state) {
    return new Refusal(ErrorCode.FAILED_PRECONDITION, refusal(command, state));
  }

  /// Returns the size limit of the whole state, as measured by [StateReader#heldBytes]. Above this
  /// size, [#refusal] refuses commands that add data.
  default long heldBytesMax() {
    return Long.MAX_VALUE;
  }

  /// Returns the newest command version that this code supports, starting at 1. Increase it in each
  /// release that adds a command. Commands of earlier versions must keep their meaning forever: new
  /// behaviour needs a new command.
  default int version() {
    return 1;
  }

  /// Returns the lowest [#version] that the Raft group must use for the application to work. The
  /// value decides whether an upgrade waits for learners (non-voting replicas), which halt on a
  /// version that they do not support:
  ///
  /// - If the group is below the required version, it upgrades as soon as all voters support the
  ///   new version, even if that halts a learner.
  /// - Otherwise, it waits until all learners support the new version too.
  ///
  /// The value is ignored for a named state machine that runs alongside the key-value store.
  /// Upgrades of such a state machine never wait for learners.
  default int versionRequired() {
    return version();
  }

  /// Returns the version that introduced the command. The command is proposed only after all voters
  /// have reported that they support that version, so no voter meets an unknown command during a
  /// rolling upgrade.
  ///
  /// @param command a command that [#refusal] accepts
  default int versionOf(byte[] command) {
    return 1;
  }

  /// Returns the names of the optional features that this replica supports. Other replicas may lack
  /// them, regardless of their [#version]. A name must not contain spaces.
  default List<String> features() {
    return List.of();
  }

  /// Returns the [#features] that commands have used so far, including any that this replica does
  /// not have. A node must have all of them to become a voter.
  default List<String> featuresInUse(StateReader state) {
    return List.of();
  }

  /// Creates the [Companion] that does a replica's local, unreplicated work. Each replica gets a
  /// new one.
  default Companion companion() {
    return Companion.NONE;
  }
}
