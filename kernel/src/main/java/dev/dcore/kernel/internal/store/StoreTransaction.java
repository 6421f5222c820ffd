package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.store.KvMutation;
import java.time.Duration;
import java.util.List;

/// Combines a key-value transaction (`keys`) with commands (`steps`) to the store's other state
/// machines, its [NamedMachines]. Both are applied atomically, as one log entry. This requires
/// version 3 of the store.
///
/// The steps run only if the comparisons in `keys` hold. The result is the `KvAnswer` of `keys`. If
/// a step does not return its required answer, the whole transaction is aborted and the result is
/// empty.
///
/// A transaction with `listed` or `timesToLive` is *extended*. It has a type code of its own,
/// because a replica that skipped those fields would commit something else.
///
/// @param listed further conditions, beside the comparisons
/// @param timesToLive empty, or one for each step of `keys.then()`
public record StoreTransaction(
    KvMutation.Txn keys, List<Step> steps, List<ListedRange> listed, List<TimeToLive> timesToLive) {
  /// Maximum number of steps. Applying this many takes a few milliseconds on a replica's event
  /// loop.
  static final int STEPS_MAX = 1_000;

  /// A command to one named state machine.
  ///
  /// @param command the command, encoded by [NamedMachines#request]
  /// @param required the answer that the command must return, or the transaction is aborted; empty
  ///   to accept any answer
  public record Step(byte[] command, byte[] required) {}

  /// The time after which the key of a put expires, or 0 for never. It replaces the put's lease.
  public record TimeToLive(long nanos) {
    /// A hundred years, which keeps deadlines far from overflowing.
    private static final Duration MAX = Duration.ofDays(36_525);

    public static final TimeToLive NONE = new TimeToLive(0);

    public TimeToLive {
      if (nanos < 0 || nanos > MAX.toNanos()) {
        throw new IllegalArgumentException("the time to live is out of range");
      }
    }

    public static TimeToLive of(Duration time) {
      if (!time.isPositive() || time.compareTo(MAX) > 0) {
        throw new IllegalArgumentException(
            "a time to live must be positive, and at most 100 years");
      }
      return new TimeToLive(time.toNanos());
    }
  }

  public StoreTransaction {
    steps = List.copyOf(steps);
    listed = List.copyOf(listed);
    timesToLive = List.copyOf(timesToLive);
    if (!timesToLive.isEmpty() && timesToLive.size() != keys.then().size()) {
      throw new IllegalArgumentException("the times to live do not match the writes");
    }
  }

  public StoreTransaction(KvMutation.Txn keys, List<Step> steps) {
    this(keys, steps, List.of(), List.of());
  }

  public boolean isExtended() {
    return !listed.isEmpty() || !timesToLive.isEmpty();
  }

  public byte[] encode() {
    return (isExtended() ? KvMessages.EXTENDED_TRANSACTIONS : KvMessages.TRANSACTIONS).encode(this);
  }

  /// Returns the time to live of a step of `keys.then()`, or 0.
  long ttlNanos(int step) {
    return timesToLive.isEmpty() ? 0 : timesToLive.get(step).nanos;
  }

  /// Returns whether the encoded command is a `StoreTransaction`, judging by its first byte.
  static boolean isIn(byte[] command) {
    return command.length > 0
        && (command[0] == KvMessages.TRANSACT || command[0] == KvMessages.TRANSACT_EXTENDED);
  }
}
