package dev.dcore.kernel.internal.store.etcd;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The requests of etcd's KV and Lease services, with the same fields as in etcd. The records do
/// not validate their fields. [EtcdRules] does that, so that an invalid request gets the same error
/// as from etcd. Arrays must not be modified.
///
/// A `key` and a `rangeEnd` together select a range of keys; see [EtcdKeys#range].
public sealed interface EtcdRequest {
  /// A request that may change the store, and is therefore replicated through the Raft log.
  sealed interface Command extends EtcdRequest {}

  /// A request that any replica answers from its state.
  sealed interface Query extends EtcdRequest {}

  /// A request that only the leader can answer, because only the leader tracks when leases expire.
  sealed interface LeaderQuery extends EtcdRequest {}

  /// A request that can be a step of a transaction.
  sealed interface Op extends EtcdRequest {}

  /// Each constant's ordinal is its value in etcd's protobuf enum.
  enum SortOrder {
    NONE,
    ASCEND,
    DESCEND
  }

  /// Each constant's ordinal is its value in etcd's protobuf enum.
  enum SortTarget {
    KEY,
    VERSION,
    CREATE,
    MOD,
    VALUE
  }

  /// Inclusive bounds on the revisions of the keys that a [Range] returns; 0 for no bound.
  record Filter(
      long minModRevision, long maxModRevision, long minCreateRevision, long maxCreateRevision) {
    public static final Filter NONE = new Filter(0, 0, 0, 0);

    public boolean accepts(long modRevision, long createRevision) {
      return (minModRevision == 0 || modRevision >= minModRevision)
          && (maxModRevision == 0 || modRevision <= maxModRevision)
          && (minCreateRevision == 0 || createRevision >= minCreateRevision)
          && (maxCreateRevision == 0 || createRevision <= maxCreateRevision);
    }
  }

  /// Reads keys.
  ///
  /// @param limit the maximum number of keys; 0 or less for all
  /// @param revision 0 or less for the latest
  /// @param serializable whether a replica may answer without asking the leader
  record Range(
      byte[] key,
      byte[] rangeEnd,
      long limit,
      long revision,
      SortOrder sortOrder,
      SortTarget sortTarget,
      boolean serializable,
      boolean keysOnly,
      boolean countOnly,
      Filter filter)
      implements Op, Query {
    /// Returns a linearizable read of one key.
    public static Range of(byte[] key) {
      return of(key, new byte[0], 0, 0);
    }

    /// Returns a linearizable read in key order.
    public static Range of(byte[] key, byte[] rangeEnd, long limit, long revision) {
      return new Range(
          key,
          rangeEnd,
          limit,
          revision,
          SortOrder.NONE,
          SortTarget.KEY,
          false,
          false,
          false,
          Filter.NONE);
    }
  }

  /// Writes a key.
  ///
  /// @param ignoreValue whether the key, which must exist, keeps its value
  /// @param ignoreLease whether the key, which must exist, keeps its lease
  record Put(
      byte[] key,
      byte[] value,
      long lease,
      boolean prevKv,
      boolean ignoreValue,
      boolean ignoreLease)
      implements Op, Command {
    public static Put of(byte[] key, byte[] value, long lease) {
      return new Put(key, value, lease, false, false, false);
    }
  }

  /// Deletes keys, all at one revision.
  record DeleteRange(byte[] key, byte[] rangeEnd, boolean prevKv) implements Op, Command {
    public static DeleteRange of(byte[] key) {
      return new DeleteRange(key, new byte[0], false);
    }
  }

  /// A condition that each key of a range must meet. If the range has no keys, numeric targets
  /// compare as 0 and a `VALUE` comparison fails.
  ///
  /// @param number the operand for every target except `VALUE`
  /// @param value the operand for `VALUE`
  record Compare(
      byte[] key, byte[] rangeEnd, Target target, Result result, long number, byte[] value) {
    /// Each constant's ordinal is its value in etcd's protobuf enum.
    public enum Target {
      VERSION,
      CREATE,
      MOD,
      VALUE,
      LEASE
    }

    /// Each constant's ordinal is its value in etcd's protobuf enum.
    public enum Result {
      EQUAL,
      GREATER,
      LESS,
      NOT_EQUAL
    }

    /// Returns the condition that a numeric field of one key, such as its version, equals `number`.
    public static Compare equal(byte[] key, Target target, long number) {
      return new Compare(key, new byte[0], target, Result.EQUAL, number, new byte[0]);
    }
  }

  /// An atomic transaction. All comparisons, including those of nested transactions, see the state
  /// from before the transaction. It may be executed as a [Query] only if [#writes] returns false.
  record Txn(List<Compare> compares, List<Op> success, List<Op> failure)
      implements Op, Command, Query {
    public Txn {
      compares = List.copyOf(compares);
      success = List.copyOf(success);
      failure = List.copyOf(failure);
    }

    /// Returns whether any branch has a put or a deletion.
    public boolean writes() {
      return writes(success) || writes(failure);
    }

    private static boolean writes(List<Op> branch) {
      for (Op op : branch) {
        if (op instanceof Txn nested ? nested.writes() : !(op instanceof Range)) {
          return true;
        }
      }
      return false;
    }
  }

  /// Discards the history before a revision.
  record Compact(long revision) implements Command {}

  /// Creates a lease.
  ///
  /// @param id 0 to let the store choose
  /// @param owner the user whose [lease quota][LeaseUsage] is charged; null for the quota that
  ///   anonymous callers share
  record LeaseGrant(long id, long ttlSeconds, @Nullable String owner) implements Command {
    public LeaseGrant(long id, long ttlSeconds) {
      this(id, ttlSeconds, null);
    }
  }

  /// Ends a lease and deletes its keys, at one revision.
  record LeaseRevoke(long id) implements Command {}

  /// Ends a lease that was not renewed in time. Only the leader proposes this command.
  ///
  /// @param granted the revision at which the lease was granted. It keeps the command from ending a
  ///   newer lease with the same id
  record LeaseExpire(long id, long granted) implements Command {}

  record LeaseKeepAlive(long id) implements LeaderQuery {}

  record LeaseTimeToLive(long id) implements LeaderQuery {}

  /// Lists the keys that are attached to a lease.
  record LeaseKeys(long id) implements Query {}

  /// Lists the leases that were granted through etcd's API.
  record LeaseList() implements Query {}

  /// Asks whether the store accepts etcd's commands yet. It does so only once its leader has raised
  /// the command version.
  record Supported() implements Query {}

  /// Asks for the store's [EtcdResponse.ClusterId].
  record GetClusterId() implements Query {}

  /// Gives the store this cluster id, unless it has one.
  record ProposeClusterId(long id) implements Command {}
}
