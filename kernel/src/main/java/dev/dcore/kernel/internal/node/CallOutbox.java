package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Slice;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.internal.store.client.ClientMessage;
import dev.dcore.kernel.internal.store.client.ClientMessages;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.transport.Address;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// Sends the store's calls and replies. Small messages for the same peer are held until the current
/// iteration (*turn*) of the event loop ends, and are then sent in one frame. This requires that
/// the peer supports [ClientMessage.Batch].
///
/// A node must first announce that it accepts batches. This announcement is called an *offer*. A
/// busy node puts it in front of its ordinary messages, as an extra field that decoders skip.
/// Sending a batch counts as an offer too.
///
/// ```text
///   0x70 (field 14, varint) | 0x01 | message
/// ```
///
/// Invariants: a batch is sent only to a peer that has made an offer. Calls keep their order, and
/// so do replies. No message is held beyond the end of the turn.
final class CallOutbox {
  /// The ticket of a batch that contains calls. A *ticket* is the id that the transport reports if
  /// it has to drop a frame. A single call uses its call number as the ticket, and a frame with
  /// only replies uses 0.
  static final long BATCH_TICKET = -1;

  /// A node counts as busy, and starts to send offers, once it has sent this many messages in one
  /// turn. Batching fewer messages would save little.
  static final int BUSY_MESSAGES = 16;

  /// A batch is sent once it has this size, so that the peer works while the next one fills.
  private static final int BATCH_BYTES = 64 << 10;

  /// A message of this size gains nothing from sharing a frame.
  private static final int LARGE_BYTES = 8 << 10;

  /// An estimate of a message's size without its command or result.
  private static final int OVERHEAD_BYTES = 64;

  /// Maximum number of remembered offers. Above it, the oldest is evicted, and that peer gets
  /// unbatched messages again.
  private static final int OFFERS_MAX = 4_096;

  private static final byte[] OFFER = {14 << 3, 1};

  /// Identifies the process that made an offer. The offer applies only to that process, not to a
  /// later one at the same address.
  private record Offer(NodeId sender, long boot) {}

  /// The messages that wait for one peer; never empty.
  private static final class PendingBatch {
    final List<ClientMessage.Call> calls = new ArrayList<>();
    final List<ClientMessage.Reply> replies = new ArrayList<>();
    int bytes;
  }

  private final FrameRouter router;
  private final Address ownAddress;
  private final LinkedHashMap<Address, Offer> offers = new LinkedHashMap<>();
  private final LinkedHashMap<Address, PendingBatch> held = new LinkedHashMap<>();

  /// The number of the Raft group to which all [#held] messages belong.
  private long heldGroup;

  /// The number of small messages that were sent unbatched in this turn.
  private int unbatchedCount;

  CallOutbox(FrameRouter router, Address ownAddress) {
    this.router = router;
    this.ownAddress = ownAddress;
  }

  /// Learns from a peer's message whether that peer reads batches.
  ///
  /// @param from the address that the peer advertises
  void onReceived(Address from, Frame frame, ClientMessage message) {
    Slice body = frame.body();
    Offer known = offers.get(from);
    if (known != null && known.boot == frame.boot() && known.sender.equals(frame.sender())) {
      return;
    }
    if (known != null) {
      forget(from);
    }
    if (message instanceof ClientMessage.Batch || body.bytes()[body.offset()] == OFFER[0]) {
      offers.put(from, new Offer(frame.sender(), frame.boot()));
      if (offers.size() > OFFERS_MAX) {
        forget(offers.firstEntry().getKey());
      }
    }
  }

  /// Stops batching for an address, because another process may listen there now.
  void forget(Address peer) {
    offers.remove(peer);
    flush(peer);
  }

  /// Drops the messages that are held for the peer, just as the closed stream has dropped the
  /// frames that were queued on it.
  void onStreamClosed(Address peer) {
    held.remove(peer);
    offers.remove(peer);
  }

  /// Sends a call or a reply, now or when the turn ends.
  ///
  /// @return 0 on success, or the message's length if it is too long to be sent
  int send(Address to, ClientMessage message, long group) {
    if (group != heldGroup) {
      flushAll();
      heldGroup = group;
    }
    int bytes = payloadBytes(message);
    if (bytes >= LARGE_BYTES) {
      // Send a large message on its own.
      flush(to); // It must not overtake the held messages.
      return stream(to, FrameRouter.NO_PREFIX, message);
    }
    if (!offers.containsKey(to)) {
      return stream(to, ++unbatchedCount > BUSY_MESSAGES ? OFFER : FrameRouter.NO_PREFIX, message);
    }
    PendingBatch batch = held.computeIfAbsent(to, _ -> new PendingBatch());
    if (message instanceof ClientMessage.Call call) {
      batch.calls.add(call);
    } else {
      batch.replies.add((ClientMessage.Reply) message);
    }
    batch.bytes += OVERHEAD_BYTES + bytes;
    if (batch.bytes >= BATCH_BYTES) {
      flush(to);
    }
    return 0;
  }

  void onTurnEnded() {
    unbatchedCount = 0;
    flushAll();
  }

  private void flushAll() {
    while (!held.isEmpty()) {
      flush(held.firstEntry().getKey());
    }
  }

  /// Sends the messages that are held for a peer.
  void flush(Address to) {
    PendingBatch batch = held.remove(to);
    if (batch == null) {
      return;
    }
    if (batch.calls.size() + batch.replies.size() > 1 && offers.containsKey(to)) {
      stream(
          to,
          FrameRouter.NO_PREFIX,
          new ClientMessage.Batch(ownAddress, batch.calls, batch.replies));
    } else {
      batch.calls.forEach(call -> stream(to, FrameRouter.NO_PREFIX, call));
      batch.replies.forEach(reply -> stream(to, FrameRouter.NO_PREFIX, reply));
    }
  }

  private int stream(Address to, byte[] offer, ClientMessage message) {
    long ticket =
        switch (message) {
          case ClientMessage.Call call -> call.call();
          case ClientMessage.Reply _ -> 0;
          case ClientMessage.Batch batch -> batch.calls().isEmpty() ? 0 : BATCH_TICKET;
        };
    return router.stream(
        to, ticket, offer, ClientMessages.TABLE, message, heldGroup, ClientMessage.BYTES_MAX);
  }

  /// Returns the size of a message's command, query or result. The rare other kinds of messages
  /// count as large.
  private static int payloadBytes(ClientMessage message) {
    if (message instanceof ClientMessage.Call call) {
      return payloadBytes(call.what());
    }
    ClientReply reply = ((ClientMessage.Reply) message).reply();
    if (reply instanceof ClientReply.Written(Applied.Executed executed)) {
      return executed.result().length;
    }
    return reply instanceof ClientReply.Answered answered ? answered.result().length : LARGE_BYTES;
  }

  private static int payloadBytes(ClientCall call) {
    return switch (call) {
      case ClientCall.WriteAfter write -> write.command().command().length;
      case ClientCall.Write(Operation.Execute execute) -> execute.command().length;
      case ClientCall.Query query -> query.query().length;
      case ClientCall.AskLeader ask -> ask.question().length;
      case ClientCall.Guarded guarded -> guarded.guard().length + payloadBytes(guarded.call());
      case ClientCall.Write _, ClientCall.Unknown _ -> LARGE_BYTES;
    };
  }
}
