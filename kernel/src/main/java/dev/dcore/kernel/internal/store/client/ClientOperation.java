package dev.dcore.kernel.internal.store.client;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.SessionId;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// The state of one operation of a [Client], from its submission to its outcome. Each attempt to
/// send the operation is a *call*, and at most one call is in flight. Every call has a new id, so a
/// late reply to an earlier call is ignored, unless it opens a session.
final class ClientOperation {
  enum Kind {
    COMMAND,
    QUERY,
    /// A query to the unreplicated part of the leader's state machine (`Companion`).
    LEADER_QUERY,
    OPEN_SESSION,
    CLOSE_SESSION
  }

  static final Comparator<ClientOperation> OLDEST_FIRST =
      (one, other) -> Long.compare(one.id, other.id);

  /// The operation's id. Ids increase in the order in which operations are submitted.
  final long id;

  /// The correlation id that the caller chose. It is passed back in [ClientEffect.Completed].
  final long ticket;

  final Kind kind;
  final ReadLevel level;
  final byte[] body;
  final long submittedNanos;
  final long deadlineNanos;

  /// How long the caller waited before it withdrew the operation, or -1 if it still waits.
  long leftAfterNanos = -1;

  /// The backlog that counts the operation, or null if the operation is never shed.
  @Nullable ClientBacklog backlog;

  /// A query that the replica runs as an access check before the operation, or null if there is
  /// none. See [ClientCall.Guarded].
  byte @Nullable [] guard;

  Fence fence = Fence.NONE;

  /// The session to which a command belongs. It is [SessionId#NONE] until the command gets its
  /// sequence number.
  SessionId session = SessionId.NONE;

  /// A command's number in its session, or 0 while it has none. Retries keep the number.
  long sequence;

  /// The id of the most recent call.
  long call;

  /// The size of the most recent call. If a large reply is expected, the reply's size is included.
  long callBytes;

  /// The send queue that holds the operation, or from which it was sent.
  ClientRoute route;

  /// The node to which the most recent call went; [NodeId#NONE] for this node's replica.
  NodeId target = NodeId.NONE;

  /// The time at which the call in flight times out and is retried. Replies to earlier calls may
  /// postpone the timeout.
  long callDeadlineNanos;

  /// Whether some attempt ended with an unknown outcome. It is never reset, because a later refusal
  /// says nothing about that attempt.
  boolean maybeExecuted;

  /// Creates an operation that has not been sent yet.
  ///
  /// @param level the consistency level of a query. Other kinds use [ReadLevel#LINEARIZABLE]
  ClientOperation(
      long id,
      long ticket,
      Kind kind,
      ReadLevel level,
      ClientRoute route,
      byte[] body,
      long submittedNanos,
      long deadlineNanos) {
    this.submittedNanos = submittedNanos;
    this.id = id;
    this.ticket = ticket;
    this.kind = kind;
    this.level = level;
    this.route = route;
    this.body = body;
    this.deadlineNanos = deadlineNanos;
  }

  long timeoutNanos() {
    return deadlineNanos == Long.MAX_VALUE ? Long.MAX_VALUE : deadlineNanos - submittedNanos;
  }

  boolean isCommand() {
    return kind == Kind.COMMAND;
  }

  boolean isQuery() {
    return kind == Kind.QUERY || kind == Kind.LEADER_QUERY;
  }

  /// Overridden only for speed: computing an object's identity hash for the first time requires a
  /// call into the JVM.
  @Override
  public int hashCode() {
    return Long.hashCode(id);
  }
}
