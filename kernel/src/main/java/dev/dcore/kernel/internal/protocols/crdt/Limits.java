package dev.dcore.kernel.internal.protocols.crdt;

/// The fixed limits of replicated data. An update that exceeds one is refused. A *row* stores one
/// key with its concurrent values, the *siblings*.
public final class Limits {
  /// Maximum size of an object's name in UTF-8. The name is repeated in the key of each of the
  /// object's rows.
  public static final int NAME_BYTES_MAX = 128;

  /// Maximum size of a key or of a set's element, the same as in the key-value store.
  public static final int KEY_BYTES_MAX = 1 << 10;

  /// Maximum size of one value. Several concurrent values must fit in a row.
  public static final int VALUE_BYTES_MAX = 32 << 10;

  /// Maximum total size of the siblings of one key, so that a row fits in one atomic disk write. A
  /// row must stay within this limit even after concurrent writes are merged. The limit is
  /// therefore divided equally among the replicas, and each may write only its own portion
  /// ([Allowance]).
  public static final int ROW_BYTES_MAX = 384 << 10;

  /// The longest time to live: ten years, so that a deadline in nanoseconds cannot overflow.
  public static final long TTL_MILLIS_MAX = 3_650 * 86_400_000L;

  /// Maximum number of changes in one update. The event loop applies them in one step.
  public static final int CHANGES_MAX = 1_024;

  /// Maximum number of entries in one page. The event loop reads them in one step.
  public static final int PAGE_ENTRIES_MAX = 4_096;

  /// Maximum number of entries in the version vector, which most messages carry. Each time a member
  /// starts, its first write adds an entry. If the vector is full, that write is refused until old
  /// entries have been removed ([Retirement]).
  ///
  /// A rolling restart of 1,000 members needs up to 3,000: each has an old entry, one for its
  /// departure, and one for its return.
  public static final int WRITERS_MAX = 4_096;

  /// How many members may each add a writer concurrently, just below a limit.
  static final int CONCURRENT_WRITERS_MAX = 1_024;

  /// Maximum number of calls that wait for the disk or for a quorum, so that a stall cannot fill
  /// the heap.
  public static final int PENDING_MAX = 16_384;

  /// Maximum total size of the keys and values of the waiting calls.
  public static final int PENDING_BYTES_MAX = 64 << 20;

  /// Estimated heap overhead per row, for its entries in the key index and the [DigestTree].
  public static final int ROW_OVERHEAD_BYTES = 160;

  /// Estimated heap overhead per expiring sibling in the index of [Expiry], excluding its key.
  static final int DEADLINE_OVERHEAD_BYTES = 256;

  /// The map that holds the key-value store's data when the cluster is coordinated by gossip
  /// instead of Raft. Each node keeps a second, decoded copy of it, which also counts towards the
  /// memory limit.
  public static final ObjectId MIRRORED = new ObjectId("dcore/keys", Kind.MAP);

  /// The prefix of the settings in [#MIRRORED].
  public static final String MIRRORED_SETTINGS = "dcore/setting/";

  /// Estimated heap overhead per row in the decoded copy of [#MIRRORED].
  static final int MIRROR_OVERHEAD_BYTES = 400;

  private Limits() {}
}
