package dev.dcore.kernel.store;

import dev.dcore.kernel.identity.NodeId;
import java.util.Comparator;

/// One operation of a [Client], until its outcome is known.
final class ClientOperation {
  enum Kind {
    COMMAND,
    QUESTION,
    /// For the leader's companion.
    ASIDE,
    OPEN_SESSION,
    CLOSE_SESSION
  }

  static final Comparator<ClientOperation> OLDEST_FIRST = Comparator.comparingLong(each -> each.id);

  /// In the order in which they came.
  final long id;

  final long ticket;
  final Kind kind;
  final ReadLevel level;
  final byte[] body;
  final long deadlineNanos;

  /// In which a command has its number, or none yet.
  SessionId session = SessionId.NONE;

  long sequence;

  /// Its last call, while that is not answered.
  long call;

  /// The bytes of that call and of the answer that it is expected to get.
  long callBytes;

  /// The route on which it waits, or by which it was sent.
  ClientRoute route;

  NodeId asked = NodeId.NONE;
  long askedAgainNanos;

  /// Whether it was sent and nothing came back that says what became of that.
  boolean unsettled;

  /// @param level of a question; else [ReadLevel#LINEARIZABLE]
  ClientOperation(
      long id,
      long ticket,
      Kind kind,
      ReadLevel level,
      ClientRoute route,
      byte[] body,
      long deadlineNanos) {
    this.id = id;
    this.ticket = ticket;
    this.kind = kind;
    this.level = level;
    this.route = route;
    this.body = body;
    this.deadlineNanos = deadlineNanos;
  }

  boolean isCommand() {
    return kind == Kind.COMMAND;
  }
}
