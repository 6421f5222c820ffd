package dev.dcore.kernel.internal.replica.upstream;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import java.util.function.Consumer;

/// The member's end of an ordered stream of [Item]s to and from one replica. One batch is in flight
/// in each direction, and the items that arise meanwhile form the next.
///
/// Invariant: there are no gaps, because the first request that fails ends the link.
final class Link {
  interface Listener {
    void onItem(Item item) throws MalformedFrame;

    void onBroken(Refusal why);
  }

  final Member replica;

  private final Host host;
  private final long number;
  private final long timeoutNanos;
  private final Listener listener;
  private final ItemQueue outgoing = new ItemQueue();
  private final ItemQueue incoming = new ItemQueue();

  /// The newest state that the member may have seen, on this link or an earlier one.
  private long position;

  private long sentItems;
  private boolean sending;
  private boolean closed;

  Link(
      Host host, Member replica, long number, long position, long timeoutNanos, Listener listener) {
    this.host = host;
    this.replica = replica;
    this.number = number;
    this.position = position;
    this.timeoutNanos = timeoutNanos;
    this.listener = listener;
  }

  /// Sends an item, and returns how many have been sent with it.
  long send(Item item) {
    long count = ++sentItems;
    outgoing.add(item);
    flush();
    return count;
  }

  private void flush() {
    if (!sending && !outgoing.isEmpty()) {
      sending = true;
      call(
          new LinkMessages.Send(number, position, outgoing.takeBatch(LinkMessages.BATCH_BYTES_MAX)),
          _ -> {
            sending = false;
            flush();
          });
    }
  }

  /// Receives items until the link ends.
  void receive() {
    call(new LinkMessages.Receive(number), this::onBatch);
  }

  private void onBatch(byte[] body) {
    try {
      LinkMessages.Batch batch = LinkMessages.BATCH.decode(body);
      position = Math.max(position, batch.position());
      batch.items().forEach(incoming::add);
      receive();
      while (!closed && !incoming.isEmpty()) {
        listener.onItem(incoming.take());
      }
    } catch (MalformedFrame e) {
      listener.onBroken(unreadable(e));
    }
  }

  private void call(LinkMessages.Request request, Consumer<byte[]> then) {
    host.call(
        replica.id(),
        Downstreams.SUBJECT,
        LinkMessages.REQUESTS.encode(request),
        LinkMessages.HEARTBEAT_NANOS + timeoutNanos,
        outcome -> {
          if (!closed) {
            dispatch(outcome, then, listener::onBroken);
          }
        });
  }

  static void dispatch(Outcome outcome, Consumer<byte[]> onAnswer, Consumer<Refusal> onFailure) {
    switch (outcome) {
      case Outcome.Ok(byte[] body) -> onAnswer.accept(body);
      case Outcome.Rejected rejected -> onFailure.accept(rejected.refusal());
      case Outcome.Indeterminate(String reason) ->
          onFailure.accept(new Refusal(ErrorCode.TIMEOUT, reason));
    }
  }

  static Refusal unreadable(MalformedFrame e) {
    return new Refusal(ErrorCode.INVALID_ARGUMENT, "a message cannot be read: " + e.reason());
  }

  /// Ends the link, and returns the position at which the next one must begin.
  long close() {
    closed = true;
    return position;
  }
}
