package dev.dcore.kernel.internal.replica.upstream;

import dev.dcore.kernel.internal.base.limits.Handshakes;
import dev.dcore.kernel.internal.replica.restore.StoreEra;
import dev.dcore.kernel.internal.store.client.ClientMessage;
import dev.dcore.kernel.internal.store.client.ClientMessages;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.time.Duration;
import java.util.List;

/// The requests that a member sends to its upstream. Types and fields are append-only.
///
/// ```text
///   Open     answered by a Welcome; replaces the member's previous link at that replica
///   Send     answered at once, with an empty body
///   Receive  answered by a Batch, as soon as there are items
///   Confirm  answered with an empty body, once the replica has served a linearizable read
/// ```
final class LinkMessages {
  /// The longest time between two reports of an upstream's status.
  static final long HEARTBEAT_NANOS = Duration.ofSeconds(2).toNanos();

  /// Half the time after which an idle stream is closed.
  static final long KEEP_ALIVE_NANOS = Handshakes.IDLE.toNanos() / 2;

  /// The size of a full batch, which even a slow network carries within the timeout.
  static final int BATCH_BYTES_MAX = 256 << 10;

  sealed interface Request {
    /// The random number that the member gave the link.
    long link();
  }

  record Open(long link) implements Request {}

  /// @param position the items wait until the replica has applied this entry, so that the member
  ///   never sees the store go back in time
  record Send(long link, long position, List<Item> items) implements Request {}

  record Receive(long link) implements Request {}

  /// Needs no link.
  record Confirm(long link) implements Request {}

  record Welcome(StoreEra store, ReplicaStatus status) {}

  /// @param position the replica's last applied entry
  record Batch(long position, List<Item> items) {}

  static final MessageTable.Typed<Request> REQUESTS =
      new MessageTable.Builder<Request>()
          .plain(1, "open", Open.class)
          .plain(2, "send", Send.class, Item.CODEC)
          .plain(3, "receive", Receive.class)
          .plain(4, "confirm", Confirm.class)
          .typed();

  static final RecordCodec<Welcome> WELCOME =
      RecordCodec.plain("welcome", Welcome.class, StoreEra.CODEC, ReplicaStatus.CODEC);

  static final RecordCodec<Batch> BATCH = RecordCodec.plain("batch", Batch.class, Item.CODEC);

  static final MessageTable.Typed<ClientMessage> CALLS =
      new MessageTable.Typed<>(ClientMessages.TABLE);

  private LinkMessages() {}

  /// Returns how long either end waits for a message that is due.
  static long timeoutNanos(long electionNanos) {
    return Math.max(HEARTBEAT_NANOS, 2 * electionNanos);
  }
}
