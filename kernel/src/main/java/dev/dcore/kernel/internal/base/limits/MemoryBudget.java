package dev.dcore.kernel.internal.base.limits;

/// Divides a process's memory among its uses. All limits that depend on the heap size are computed
/// here.
///
/// ```text
/// process   outside the heap   the JVM, direct buffers, and RocksDB if it is used
///           heap               state      the store, its history, replicated data types
///                              clients    watches, connections, requests and responses
///                              log        entries in flight, and those kept for followers
///                              program    static data, the member list, metrics
///                              headroom   garbage collection, values pinned by a checkpoint
/// ```
///
/// The state has a fixed share of the heap. It must be able to rely on that memory, because a
/// replica cannot refuse to apply a committed log entry or to merge a CRDT update. Clients may
/// borrow the part that the state does not use, but must give it back when the state grows.
///
/// @param heapBytes the maximum heap size
public record MemoryBudget(long heapBytes) {
  /// The default budget of an agent's process.
  public static final long PROCESS_BYTES_DEFAULT = 1L << 30;

  /// Below this budget the JVM runs *lean*: without the optimizing compiler and the AOT cache.
  public static final long LEAN_PROCESS_BYTES_MAX = 512L << 20;

  /// Maximum bytes of old values that one command may add to the store's history. The limit is the
  /// same on all replicas.
  ///
  /// Copying those values into the history loads them into the heap, even if the store is on disk.
  /// This much of the state's memory is therefore never lent to clients.
  public static final long HISTORY_PER_COMMAND_BYTES_MAX = 32L << 20;

  private static final long MIB = 1 << 20;

  /// The minimum and maximum allowance for the memory that a busy JVM uses outside the heap. This
  /// covers the JVM's own code, classes, compiled code, the collector's tables, thread stacks and
  /// direct buffers. A lean JVM gets the minimum, and the allowance grows with the budget.
  private static final long JVM_BYTES_MIN = 116 * MIB;

  private static final long JVM_BYTES_MAX = 204 * MIB;

  /// Estimated native memory for RocksDB's code, indexes and compactions.
  private static final long ENGINE_BYTES = 20 * MIB;

  /// Number of buffers of [#engineBufferBytes] that are budgeted for RocksDB. They cover four write
  /// buffers, the cache, and memory pinned by a backup's snapshot.
  private static final int ENGINE_BUFFERS = 6;

  /// Estimated heap for static data, the member list and metrics.
  private static final long PROGRAM_BYTES = 16 * MIB;

  /// Returns the budget of an agent whose whole process may use `processBytes` of memory.
  ///
  /// @param stateOnDisk whether the agent uses RocksDB, which needs memory outside the heap
  public static MemoryBudget ofProcess(long processBytes, boolean stateOnDisk) {
    long jvm = Math.clamp(52 * MIB + processBytes / 4, JVM_BYTES_MIN, JVM_BYTES_MAX);
    long heap = Math.min(heapBytesMax(processBytes), processBytes - jvm);
    if (stateOnDisk) {
      heap -= ENGINE_BYTES + ENGINE_BUFFERS * new MemoryBudget(heap).engineBufferBytes();
    }
    return new MemoryBudget(heap);
  }

  /// Returns the upper limit on the heap of a process of this size. [#ofProcess] gives a small
  /// process less than this. Its heap is raised to the limit only if its existing data would not
  /// fit otherwise.
  public static long heapBytesMax(long processBytes) {
    return processBytes / 5 * 4;
  }

  /// Returns whether existing data of these sizes is clearly too large for this budget. The store
  /// may exceed its share by a tenth. Replicated data types may take twice their share, because
  /// merges can legitimately exceed their limit.
  public boolean isExceededBy(long storeWithHistoryBytes, long crdtBytes) {
    return storeWithHistoryBytes > (storeBytes() + historyBytes()) / 10 * 11
        || crdtBytes > 2 * crdtBytes();
  }

  /// The capacity of an in-memory store: two fifths of the heap, or less if the other shares do not
  /// leave enough for the store and its history.
  public long storeBytes() {
    long others = crdtBytes() + clientBytes() + 2 * logBytes() + PROGRAM_BYTES + headroomBytes();
    return Math.clamp((heapBytes - others) / 5 * 4, heapBytes / 8, heapBytes / 5 * 2);
  }

  /// Returns the default size of an in-memory store's history. Even the minimum is enough for
  /// several writes of the maximum size.
  public long historyBytes() {
    return Math.max(8 * MIB, storeBytes() / 4);
  }

  /// The size above which replicated data types refuse new data.
  public long crdtBytes() {
    return Math.max(MIB, (heapBytes - 64 * MIB) / 8);
  }

  /// The maximum size of all replicated state.
  public long stateBytes() {
    return storeBytes() + historyBytes() + crdtBytes();
  }

  /// The most that a program's own unanswered calls may hold. It is no share of the heap: it
  /// refuses only a batch that would end in an `OutOfMemoryError`.
  public long queuedCallsBytesMax() {
    return Math.max(32 * MIB, heapBytes / 4 * 3);
  }

  /// The memory that is guaranteed to clients, even when the state is at its limits.
  public long clientBytes() {
    return Math.max(12 * MIB, heapBytes / 10);
  }

  /// The memory for log entries that wait to be applied. Entries retained for followers may take
  /// the same amount again.
  public long logBytes() {
    return Math.clamp(heapBytes / 32, 4 * MIB, 16 * MIB);
  }

  /// Returns the size of the heap that stays unassigned. The garbage collector needs free regions,
  /// and a large value wastes part of the regions that it occupies.
  private long headroomBytes() {
    return 16 * MIB + heapBytes / 6;
  }

  /// Returns how many bytes of log entries trigger a checkpoint of an in-memory store. A larger
  /// value means less disk I/O, but needs more headroom in the heap: a restart reads all entries
  /// since the last checkpoint into memory, and a running checkpoint retains overwritten values.
  public long checkpointBytes() {
    return Math.clamp(Math.min(heapBytes / 16, (heapBytes - 128 * MIB) / 8), 4 * MIB, 48 * MIB);
  }

  /// The size of each of RocksDB's write buffers, and of its cache.
  public long engineBufferBytes() {
    return Math.clamp(heapBytes / 40, 4 * MIB, 32 * MIB);
  }
}
