package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;

/// The command versions of the key-value store, named after the rules that each introduced. A log
/// entry raises the version ([Operation.AllowVersion]), so all replicas change their rules at the
/// same position. The built-in state machines follow the store's version too.
///
/// Logs may still hold entries of every version, so applying a command must keep all the old rules.
/// Validating one need not: a leader raises the version to [#REQUIRED] as soon as it is elected.
public final class StoreVersion {
  /// The lease of a `KvMutation.PutForTime` is revoked when its key is detached from it, instead of
  /// remaining until it expires.
  static final int OWNED_LEASES = 2;

  /// The commands of etcd's API, with their longer keys and larger values.
  static final int ETCD = 4;

  /// The store keeps a long-term history of the users' keys.
  static final int JOURNAL = 4;

  /// The journal keeps a summary of the keys that changed in its discarded part, and etcd's API
  /// reports the revision of the last change to a key.
  static final int JOURNAL_SUMMARY = 5;

  /// Each new store gets its own cluster id.
  static final int CLUSTER_ID = 5;

  /// A command of etcd's API may be marked as oversized, which raises its limits.
  static final int OVERSIZED = 5;

  /// A [KvSwap] writes its key. Before, it only reads.
  static final int SWAP = 6;

  /// A standalone store has an [IdOffset].
  static final int ID_OFFSET = 6;

  /// Quotas also cover [QuotaArea#addedInVersion6], etcd's leases have owners, and a
  /// [LeaseAllowance] no longer blocks the release of a lock.
  static final int TEAMS = 6;

  /// A take can acknowledge the worker's previous job.
  public static final int ACK_AND_TAKE = 6;

  /// A large job's progress is stored apart from its body.
  public static final int JOB_PROGRESS = 6;

  /// A long lease has a [LeaseCheckpoint].
  static final int LEASE_CHECKPOINT = 7;

  /// A command that exceeds a quota is repeated [without its optional
  /// data][Metered#withoutOptionalData].
  static final int OPTIONAL_DATA = 7;

  /// After a restore, a topic waits out the default lease even of a reader that has released it.
  public static final int READER_DELAY = 7;

  /// The newest version that every member with a compatible protocol supports.
  static final int REQUIRED = 7;

  /// Log entries carry a [Fence].
  static final int FENCE = 8;

  /// A [StoreTransaction] may be extended, and keys may have a deadline ([KeyExpiry]).
  static final int EXTENDED_TRANSACTIONS = 8;

  /// A new store has a [TokenOrigin].
  static final int TOKEN_ORIGIN = 8;

  /// Every replica holds back the jobs of a restored backup ([GrantDelay]). Before, the leader
  /// answers every take with no job.
  public static final int JOB_DELAY = 8;

  /// A put replaces a dead job that has its id.
  public static final int DEAD_JOB_REPLACED = 8;

  /// A queue remembers more than the most recent ids of finished jobs.
  public static final int OLDER_JOB_IDS = 8;

  /// A job may have a key.
  public static final int JOB_KEYS = 8;

  /// One command can add many jobs.
  public static final int JOB_BATCHES = 8;

  /// A job remembers when it first became due.
  public static final int JOB_START = 8;

  /// A job that was taken but never started can return to the front of its queue.
  public static final int JOB_PLACE_KEPT = 8;

  /// A retry of a delayed job ends its delay.
  public static final int DELAYED_JOB_RETRIED = 8;

  /// A topic's default limits remove only messages that every subscriber has handled.
  public static final int UNREAD_MESSAGES_KEPT = 8;

  /// The store has rate limiters.
  public static final int LIMITERS = 8;

  static final int LATEST = 8;

  private StoreVersion() {}

  /// Returns the version that the log allows. It is the same on all replicas, so a command's effect
  /// may depend on it.
  ///
  /// @param state the state that is passed to the key-value store or to a named state machine
  public static int of(StateReader state) {
    StateReader applied = state instanceof StateWriter writer ? writer.before() : state;
    return applied instanceof StateHistory history ? history.storeVersion() : 1;
  }
}
