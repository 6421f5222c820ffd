package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.cluster.swim.SuspicionConfig;
import dev.dcore.kernel.identity.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The suspicion of one incarnation of a member, and its timeout.
///
/// The minimum timeout grows with the logarithm of the cluster size, because a refutation needs
/// that many gossip rounds to reach all members (SWIM section 4.2, as in memberlist). A lone
/// accuser may itself be faulty, so the timeout starts at a multiple of the minimum. Each
/// independent confirmation shortens it (Lifeguard section IV-B).
///
/// The timeout is extended, up to a limit, by any time for which this node was paused or isolated.
/// If no refutation arrives by gossip, this node pings the suspect to get one directly. This class
/// schedules those pings too.
///
/// Invariant: the timeout is never below the minimum, and each accuser counts once.
final class Suspicion {
  /// When to first ping the suspect, as a fraction of the minimum timeout. By then, gossip should
  /// have delivered any refutation. Each ping multiplies the fraction by [#PING_BACKOFF].
  private static final double FIRST_PING = 0.5;

  private static final double PING_BACKOFF = 1.3;

  /// The most that local pauses and isolation can extend a suspicion.
  private static final long EXTENSION_NANOS_MAX = Duration.ofSeconds(30).toNanos();

  private final long incarnation;
  private final long startedNanos;

  /// The total time for which this node had been paused or isolated when the suspicion began
  /// ([PauseDetector#totalNanos]).
  private final long stalledNanos;

  private final List<NodeId> accusers = new ArrayList<>(4);

  /// Whether the suspicion has timed out at another member, which counts as full confirmation.
  private boolean declaredDeadElsewhere;

  /// When to ping the suspect next, as a fraction of the minimum timeout.
  private double nextPing = FIRST_PING;

  Suspicion(long incarnation, long startedNanos, long stalledNanos) {
    this.incarnation = incarnation;
    this.startedNanos = startedNanos;
    this.stalledNanos = stalledNanos;
  }

  long incarnation() {
    return incarnation;
  }

  /// Returns the accusers in order of arrival.
  List<NodeId> accusers() {
    return accusers;
  }

  /// Records that a member's probe of the suspect failed.
  ///
  /// @return false if the accuser was already recorded, or if there are already `accusersMax`
  ///   accusers
  boolean accuse(NodeId accuser, int accusersMax) {
    if (accusers.size() >= accusersMax || accusers.contains(accuser)) {
      return false;
    }
    return accusers.add(accuser);
  }

  /// Records that the suspicion timed out at another member, and returns whether that is new.
  boolean declare() {
    boolean first = !declaredDeadElsewhere;
    declaredDeadElsewhere = true;
    return first;
  }

  /// Returns whether the accusation can no longer change this suspicion.
  boolean isRedundant(Accusation accusation, int accusersMax) {
    // A "fatal" accusation declares the member dead, whereas any other only suspects it.
    return accusation.fatal()
        ? declaredDeadElsewhere
        : accusers.size() >= accusersMax || accusers.contains(accusation.accuser());
  }

  /// Returns a copy whose timeout starts now.
  Suspicion restarted(long nowNanos, long stalledTotalNanos) {
    Suspicion copy = new Suspicion(incarnation, nowNanos, stalledTotalNanos);
    copy.accusers.addAll(accusers);
    copy.declaredDeadElsewhere = declaredDeadElsewhere;
    return copy;
  }

  /// Returns whether a ping to the suspect is due, and if so schedules the next.
  ///
  /// @param waitedNanos the age of the suspicion, from [#waitedNanos]
  boolean takePingDue(long waitedNanos, long minNanos) {
    boolean due = waitedNanos >= nextPing * minNanos;
    if (due) {
      nextPing *= PING_BACKOFF;
    }
    return due;
  }

  /// Returns the age of the suspicion, excluding local pauses and isolation.
  ///
  /// @param stalledTotalNanos the current [PauseDetector#totalNanos]
  long waitedNanos(long nowNanos, long stalledTotalNanos) {
    return nowNanos - startedNanos - extensionNanos(stalledTotalNanos);
  }

  /// Returns the age, as in [#waitedNanos], at which the suspicion expires.
  long timeoutNanos(SuspicionConfig config, int members, long periodNanos) {
    int confirmations =
        declaredDeadElsewhere ? config.confirmations() : Math.max(0, accusers.size() - 1);
    return timeoutNanos(config, members, periodNanos, confirmations);
  }

  private long extensionNanos(long stalledTotalNanos) {
    return Math.min(EXTENSION_NANOS_MAX, stalledTotalNanos - stalledNanos);
  }

  /// Returns Lifeguard's timeout after c confirmations out of k expected: `max - (max - min)
  /// log(c+1) / log(k+1)`.
  ///
  /// @param members the number of live members, including this node
  static long timeoutNanos(
      SuspicionConfig config, int members, long periodNanos, int confirmations) {
    long min = config.minNanos(members, periodNanos);
    // Only members other than the accuser and the suspect can confirm.
    int expected = Math.min(config.confirmations(), members - 2);
    if (expected <= 0 || confirmations >= expected) {
      return min;
    }
    double max = min * config.maxFactor();
    double fraction = StrictMath.log(confirmations + 1.0) / StrictMath.log(expected + 1.0);
    return Math.max(min, (long) (max - (max - min) * fraction));
  }
}
