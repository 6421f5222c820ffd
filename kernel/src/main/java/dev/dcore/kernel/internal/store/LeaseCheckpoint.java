package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.internal.store.mvcc.LeaseKind;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.Lease;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A command that stores the logical time in a long lease's record, so that a new leader continues
/// the countdown instead of restarting it. Only the leader proposes it. A grant includes the
/// lease's first checkpoint.
///
/// ```text
/// offset  0      1      2       10
///         +------+------+-------+
///         | type | etcd | lease |      big endian
///         +------+------+-------+
/// ```
///
/// Invariant: every acknowledged renewal of a long lease happened at most [#SLACK_NANOS] after a
/// checkpoint that a majority has. Logical time never runs faster than the leaders' clocks, so
/// [#ageNanos] never exceeds the true time since the last renewal.
///
/// etcd instead logs every lease's remaining time periodically. Here, a lease that nobody renews
/// needs no entry of its own.
///
/// @param lease the lease's id, or 0 in [#INHERITED]
record LeaseCheckpoint(LeaseKind kind, long lease) {
  /// One checkpoint for all leases that were granted before [StoreVersion#LEASE_CHECKPOINT] and
  /// have none of their own. The entry that raises the version cannot serve as that, because the
  /// leader renews leases without checkpoints until that entry commits.
  static final LeaseCheckpoint INHERITED = new LeaseCheckpoint(LeaseKind.NATIVE, 0);

  /// The time to live from which a lease is *long*. Leaders outlive shorter leases, whose renewals
  /// therefore need no write.
  private static final long LONG_NANOS = Duration.ofMinutes(5).toNanos();

  /// For how long a checkpoint covers further renewals, which limits the writes per lease.
  private static final long SLACK_NANOS = Duration.ofSeconds(10).toNanos();

  /// No other command of the key-value store may have this type.
  private static final byte TYPE = 126;

  private static final int BYTES = 2 + Long.BYTES;

  static boolean isNeededBy(Lease lease) {
    return lease.ttlNanos() >= LONG_NANOS;
  }

  /// Returns the checkpoint of a lease that is being granted, or null if it gets none.
  static @Nullable Long atGrant(Lease lease, StateWriter state) {
    return state.version() >= StoreVersion.LEASE_CHECKPOINT && isNeededBy(lease)
        ? state.nowNanos()
        : null;
  }

  /// Returns the checkpoint that must be logged before the leader answers a query, or null if the
  /// query is not a renewal that needs one.
  ///
  /// @param nowNanos the logical time on the leader's clock
  static @Nullable LeaseCheckpoint dueFor(byte[] query, StateHistory state, long nowNanos) {
    LeaseCheckpoint checkpoint = ofRenewal(query);
    Entry record = checkpoint == null ? null : state.entry(checkpoint.key());
    if (record == null || !isNeededBy(Lease.of(record)) || isRestored(record, state)) {
      return null;
    }
    Long last = Lease.checkpointOf(record);
    return last == null || nowNanos - last > SLACK_NANOS ? checkpoint : null;
  }

  private static @Nullable LeaseCheckpoint ofRenewal(byte[] query) {
    if (NamedMachines.Request.of(query) != null) {
      return null;
    }
    try {
      if (!EtcdMessages.isRequest(query)) {
        return new LeaseCheckpoint(LeaseKind.NATIVE, KvMessages.KEEP_ALIVES.decode(query).lease());
      }
      return EtcdMessages.LEADER_QUERIES.decode(query) instanceof EtcdRequest.LeaseKeepAlive renewal
          ? new LeaseCheckpoint(LeaseKind.ETCD, renewal.id())
          : null;
    } catch (MalformedFrame _) {
      return null; // An unreadable query renews nothing.
    }
  }

  /// Returns a lower bound on the time since the lease in this record was last renewed.
  static long ageNanos(Entry record, StateReader state) {
    Long checkpoint = isNeededBy(Lease.of(record)) ? latest(record, state) : null;
    if (checkpoint == null) {
      return 0;
    }
    // A backup lacks later renewals, so the countdown of a restored lease starts at the restore.
    return Math.max(0, state.nowNanos() - Math.max(checkpoint, state.eraNanos()) - SLACK_NANOS);
  }

  private static @Nullable Long latest(Entry record, StateReader state) {
    Long own = Lease.checkpointOf(record);
    if (own != null) {
      return own;
    }
    byte[] inherited = state.get(KvLayout.leaseCheckpointKey());
    return inherited == null ? null : Bytes.getLong(inherited, 0);
  }

  private static boolean isRestored(Entry record, StateReader state) {
    return Lease.of(record).granted() < state.era();
  }

  /// Executes the command. It does nothing if the lease has ended.
  void apply(StateWriter state) {
    Entry record = state.entry(key());
    if (equals(INHERITED)) {
      Entry _ = state.overwrite(KvLayout.leaseCheckpointKey(), Bytes.ofLong(state.nowNanos()));
    } else if (record != null) {
      Entry _ =
          state.overwrite(key(), Lease.of(record).encode(state.nowNanos(), Lease.ownerOf(record)));
    }
  }

  private byte[] key() {
    return kind.lease(lease);
  }

  static boolean isIn(byte[] command) {
    return command.length == BYTES && command[0] == TYPE;
  }

  byte[] encode() {
    byte etcd = (byte) (kind == LeaseKind.ETCD ? 1 : 0);
    return ByteBuffer.allocate(BYTES).put(TYPE).put(etcd).putLong(lease).array();
  }

  static LeaseCheckpoint decode(byte[] command) {
    return new LeaseCheckpoint(
        command[1] == 0 ? LeaseKind.NATIVE : LeaseKind.ETCD, Bytes.getLong(command, 2));
  }
}
