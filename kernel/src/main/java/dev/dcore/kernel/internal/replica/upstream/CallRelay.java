package dev.dcore.kernel.internal.replica.upstream;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.internal.store.client.ClientMessage;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Passes other members' calls to the leader, and the replies back. A new leader thus needs no
/// connection to those members, whose handshakes would take longer than their leases last.
///
/// Invariant: the relay never retries, and answers each call once.
public final class CallRelay {
  static final ClientReply LOST = new ClientReply.Indeterminate("the connection was lost");

  // The limits of the calls in flight leave room on the stream for Raft and the node's own calls.
  private static final int CALLS_MAX = 4_096;
  private static final long BYTES_MAX = 4L << 20;

  /// By this time the caller has retried.
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

  /// Sends a call, whose reply goes to [#onReply].
  public interface Sender {
    void send(long call, NodeId to, ClientCall what);
  }

  private record Relayed(int bytes, long sentNanos, Consumer<ClientReply> answer) {}

  private final LongSupplier callIds;
  private final Sender sender;

  /// The calls in flight, oldest first. All went to [#leader].
  private final LinkedHashMap<Long, Relayed> calls = new LinkedHashMap<>();

  private NodeId leader = NodeId.NONE;
  private long bytes;

  public CallRelay(LongSupplier callIds, Sender sender) {
    this.callIds = callIds;
    this.sender = sender;
  }

  public static ClientCall unguarded(ClientCall call) {
    return call instanceof ClientCall.Guarded guarded ? guarded.call() : call;
  }

  static ClientReply retry(String reason) {
    return new ClientReply.NotLeader(ErrorCode.FAILED_PRECONDITION, reason, NodeId.NONE);
  }

  /// Returns the refusal of a call or reply that is too large to send.
  public static ClientReply tooLarge(int bytes) {
    return new ClientReply.Rejected(
        ErrorCode.LIMIT_EXCEEDED,
        "a message of " + bytes + " bytes exceeds the limit of " + ClientMessage.BYTES_MAX);
  }

  /// Gives up the calls that are overdue, or that went to another node than this leader.
  void update(long nowNanos, NodeId currentLeader) {
    if (!currentLeader.equals(NodeId.NONE) && !currentLeader.equals(leader)) {
      onLost(leader);
      leader = currentLeader;
    }
    while (!calls.isEmpty() && nowNanos - calls.firstEntry().getValue().sentNanos > TIMEOUT_NANOS) {
      onReply(calls.firstEntry().getKey(), leader, LOST);
    }
  }

  void relay(long nowNanos, ClientCall call, int callBytes, Consumer<ClientReply> answer) {
    if (calls.size() >= CALLS_MAX || bytes >= BYTES_MAX) {
      answer.accept(retry("too many calls are on their way to the leader"));
    } else {
      long id = callIds.getAsLong();
      calls.put(id, new Relayed(callBytes, nowNanos, answer));
      bytes += callBytes;
      sender.send(id, leader, call);
    }
  }

  /// Passes a reply on, if it belongs to a relayed call.
  public void onReply(long call, NodeId from, ClientReply reply) {
    Relayed relayed = from.equals(leader) ? calls.remove(call) : null;
    if (relayed != null) {
      bytes -= relayed.bytes;
      relayed.answer.accept(reply);
    }
  }

  /// Called when messages to or from a node may have been lost.
  public void onLost(NodeId node) {
    if (node.equals(leader)) {
      List.copyOf(calls.keySet()).forEach(call -> onReply(call, node, LOST));
    }
  }
}
