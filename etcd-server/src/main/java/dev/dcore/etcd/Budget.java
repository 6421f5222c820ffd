package dev.dcore.etcd;

import dev.dcore.io.internal.platform.ClientMemory;
import dev.dcore.kernel.internal.store.etcd.EtcdLimits;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;

/// Limits the memory that the messages of all gRPC calls use together. A request counts against the
/// budget until it is answered, and a response until it is written to the socket. Confined to the
/// event loop of the [Port].
final class Budget {
  /// Messages up to this size are always admitted, so that large ones cannot starve lease renewals.
  /// Their total size is still bounded, because the number of concurrent calls is limited.
  static final int SMALL_BYTES = 1 << 10;

  /// How many copies of each message are in memory: one encoded and one decoded.
  private static final int COPIES = 2;

  private final long bytesMax;
  private final Executor loop;
  private final ClientMemory memory = ClientMemory.current();
  private final ClientMemory.Claim claim = memory.claim(ClientMemory.Use.ETCD);

  /// The tasks that are waiting for memory; at most one per call.
  private final Deque<Runnable> waiting = new ArrayDeque<>();

  private long bytes;
  private boolean wasExhausted;
  private boolean wakeScheduled;

  Budget(long bytesMax, Executor loop) {
    this.loop = loop;
    this.bytesMax = bytesMax;
  }

  /// Returns whether a message of this size may be held. Any size is admitted until the budget is
  /// exhausted, so that even a message larger than the budget eventually gets through.
  boolean admits(long size) {
    return size <= SMALL_BYTES || !isExhausted();
  }

  /// Like [#admits(long)], for a message of which `heldBytes` have already arrived. Those must not
  /// count against it.
  boolean admitsRest(long size, long heldBytes) {
    return size <= SMALL_BYTES || bytes - heldBytes < bytesMax();
  }

  /// Returns the effective limit: the configured one, or less if the process is short of memory.
  private long bytesMax() {
    return Math.min(bytesMax, memory.bytesMax(ClientMemory.Use.ETCD) / COPIES);
  }

  /// Returns the size limit for a response, given that encoding it keeps `copies` copies in memory.
  /// The limit shrinks when the process is short of memory, but not below what a single value
  /// needs.
  long responseBytesMax(int copies) {
    return Math.min(
        bytesMax / copies,
        Math.max(Encoding.messageBytesMax(EtcdLimits.LARGEST), bytesMax() / copies));
  }

  /// Returns whether the budget was exhausted at any time since this method last ran. Checking only
  /// the current usage would miss shortages: if stalled clients hold nearly the whole budget, each
  /// new request exhausts it only briefly before being rejected.
  boolean takeShortage() {
    boolean shortage = wasExhausted;
    wasExhausted = false;
    add(0); // Wakes waiting tasks if other parts of the process have released memory.
    return shortage;
  }

  private boolean isExhausted() {
    return bytes >= bytesMax();
  }

  /// Updates the memory in use, and wakes the waiting tasks if there is room.
  ///
  /// @param deltaBytes the number of bytes to add, or a negative number to release bytes
  void add(long deltaBytes) {
    bytes += deltaBytes;
    claim.add(COPIES * deltaBytes);
    boolean exhausted = isExhausted();
    wasExhausted |= exhausted;
    if (!exhausted && !wakeScheduled && !waiting.isEmpty()) {
      wakeScheduled = true;
      loop.execute(this::wake);
    }
  }

  /// Returns whether a task would have to wait its turn for memory.
  boolean isContended() {
    return isExhausted() || !waiting.isEmpty();
  }

  /// Queues a task until memory is available. Call it only while the budget is contended.
  void whenMemoryAvailable(Runnable task) {
    waiting.add(task);
  }

  private void wake() {
    wakeScheduled = false;
    while (!isExhausted() && !waiting.isEmpty()) {
      waiting.remove().run();
    }
  }
}
