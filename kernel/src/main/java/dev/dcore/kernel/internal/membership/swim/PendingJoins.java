package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.internal.membership.SeedList;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Predicate;

/// The unanswered join requests in which this node has offered to switch clusters, one per address.
///
/// A seed lists this node as soon as it accepts the offer. Its welcome therefore still counts if it
/// is late, or if another seed has admitted this node in the meantime.
final class PendingJoins {
  /// How long a join still accepts a welcome after its last retry. Without a limit, one mistyped
  /// address would leave this node open to other clusters' welcomes forever.
  static final long LATE_WELCOME_NANOS = Duration.ofMinutes(5).toNanos();

  /// Why a join was sent. A later constant takes precedence for the same address.
  enum Cause {
    FIRST_START,
    UNMET_SEED,
    OPERATOR
  }

  private record Join(Address to, Cause cause, long retriedUntilNanos) {}

  private final SequencedMap<Address, Join> joins = new LinkedHashMap<>();

  void add(long nowNanos, Address to, Cause cause) {
    Join earlier = joins.get(to);
    if (earlier == null || earlier.cause.compareTo(cause) <= 0) {
      long retriesNanos = cause == Cause.OPERATOR ? SwimInput.Join.RETRIED_FOR.toNanos() : 0;
      joins.putLast(to, new Join(to, cause, nowNanos + retriesNanos));
    }
    if (joins.size() > SeedList.SEEDS_MAX) {
      joins.pollFirstEntry();
    }
  }

  boolean isEmpty() {
    return joins.isEmpty();
  }

  /// Returns whether a welcome may answer a request to merge. Its address does not tell, because a
  /// member can be contacted under another address than it advertises.
  boolean awaitsMerge() {
    return !addresses(join -> join.cause != Cause.FIRST_START).isEmpty();
  }

  /// Returns the addresses that an operator has asked this node to join.
  List<Address> requested() {
    return addresses(join -> join.cause == Cause.OPERATOR);
  }

  /// Returns the [#requested] addresses whose retries have not ended.
  List<Address> retried(long nowNanos) {
    return addresses(join -> nowNanos < join.retriedUntilNanos);
  }

  void onAnswered(Address from) {
    joins.remove(from);
  }

  /// Withdraws the offers that this node made to the matching addresses on its first start.
  void endFirstStart(Predicate<Address> to) {
    joins.values().removeIf(join -> join.cause == Cause.FIRST_START && to.test(join.to));
  }

  void expire(long nowNanos) {
    joins.values().removeIf(join -> nowNanos - join.retriedUntilNanos >= LATE_WELCOME_NANOS);
  }

  private List<Address> addresses(Predicate<Join> filter) {
    return joins.values().stream().filter(filter).map(Join::to).toList();
  }
}
