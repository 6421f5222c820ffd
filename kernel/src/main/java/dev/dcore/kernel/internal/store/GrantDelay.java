package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.mvcc.LeaseKind;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.Lease;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Keeps a restored store from granting what a holder of the earlier era may still have. The backup
/// lacks the leases that were taken after it, but none of them can be renewed any more.
///
/// How long those leases last is not recorded anywhere. Contenders for one thing usually ask for
/// the same time, so each waits for as long as its own lease lasts. The wait is measured in logical
/// time, which starts with the era's first leader and never runs ahead of real time.
///
/// A *grant* is a conditional write that attaches a key to a lease. Every recipe for a lock, an
/// election or a semaphore has one, also in etcd's clients.
public final class GrantDelay {
  /// The lease of a session, which holds a program's locks and resources.
  public static final long NANOS_MIN = Duration.ofSeconds(10).toNanos();

  /// Longer leases expire data. Waiting for them would keep that data from being written for days.
  private static final long NANOS_MAX = Duration.ofMinutes(5).toNanos();

  private static final KeyRange RESERVED = prefix("");

  /// The reserved keys that grant something. Others with a lease, such as services, do not wait.
  private static final List<KeyRange> GRANTS =
      Stream.concat(Fence.LOCKS.stream(), Stream.of(prefix("resource/"))).toList();

  private GrantDelay() {}

  private static KeyRange prefix(String directory) {
    return KeyRange.ofPrefix(Bytes.utf8("dcore/" + directory));
  }

  /// Returns the logical time before which no job from the backup is delivered, or 0.
  public static long jobsFromNanos(StateWriter state, long timeoutNanos) {
    return state.before().storeVersion() < StoreVersion.JOB_DELAY
        ? 0
        : endNanos(state, timeoutNanos);
  }

  /// Returns the logical time before which nothing is granted for this long, or 0.
  public static long endNanos(StateReader state, long leaseNanos) {
    return state.era() == 0 ? 0 : state.eraNanos() + Math.clamp(leaseNanos, NANOS_MIN, NANOS_MAX);
  }

  /// Refuses a grant that comes too early. Only the leader checks this, before it proposes.
  ///
  /// @param nowNanos the logical time on the leader's clock
  static Refusal refusal(byte[] command, StateReader state, long nowNanos) {
    if (nowNanos >= endNanos(state, NANOS_MAX)) {
      return Refusal.NONE;
    }
    LeaseKind kind = EtcdMessages.isRequest(command) ? LeaseKind.ETCD : LeaseKind.NATIVE;
    return leases(command)
        .mapToObj(id -> Lease.find(state, kind, id))
        .filter(Objects::nonNull)
        .map(Lease::ttlNanos)
        .max(Long::compare)
        .map(ttlNanos -> refusal(ttlNanos, state, nowNanos))
        .orElse(Refusal.NONE);
  }

  private static Refusal refusal(long leaseNanos, StateReader state, long nowNanos) {
    long remainingNanos = endNanos(state, leaseNanos) - nowNanos;
    return remainingNanos <= 0
        ? Refusal.NONE
        : new Refusal(
            ErrorCode.UNAVAILABLE,
            "the store was just restored or taken over, and waits for earlier leases to end:"
                + " try again in "
                + Math.ceilDiv(remainingNanos, 1_000_000_000)
                + " s");
  }

  static boolean isGrant(byte[] command) {
    return leases(command).findAny().isPresent();
  }

  /// Returns the leases to which the command would grant something.
  private static LongStream leases(byte[] command) {
    try {
      if (EtcdMessages.isRequest(command)) {
        return EtcdMessages.COMMANDS.decode(EtcdMessages.unmarked(command))
                instanceof EtcdRequest.Txn txn
            ? leases(txn, false)
            : LongStream.empty();
      }
      if (StoreTransaction.isIn(command)) {
        return leases(KvMessages.TRANSACTIONS.decode(command).keys());
      }
      return KvMessages.MUTATIONS.decode(command) instanceof KvMutation.Txn txn
          ? leases(txn)
          : LongStream.empty();
    } catch (MalformedFrame _) {
      return LongStream.empty(); // The command is for another state machine.
    }
  }

  private static LongStream leases(KvMutation.Txn txn) {
    return Stream.concat(txn.then().stream(), txn.otherwise().stream())
        .mapToLong(op -> op instanceof KvOp.Put put && grants(put.key()) ? put.lease() : 0)
        .filter(lease -> lease > 0 && !txn.compares().isEmpty());
  }

  private static boolean grants(byte[] key) {
    return !RESERVED.contains(key) || GRANTS.stream().anyMatch(each -> each.contains(key));
  }

  private static LongStream leases(EtcdRequest.Op op, boolean isConditional) {
    return switch (op) {
      case EtcdRequest.Put put when isConditional && put.lease() != 0 -> LongStream.of(put.lease());
      case EtcdRequest.Txn txn ->
          Stream.concat(txn.success().stream(), txn.failure().stream())
              .flatMapToLong(step -> leases(step, isConditional || !txn.compares().isEmpty()));
      case EtcdRequest.Put _, EtcdRequest.DeleteRange _, EtcdRequest.Range _ -> LongStream.empty();
    };
  }
}
