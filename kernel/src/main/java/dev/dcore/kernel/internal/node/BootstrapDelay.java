package dev.dcore.kernel.internal.node;

import java.time.Duration;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/// Delays the bootstrap of an empty store while this node may be the recreated seed of a running
/// cluster. Such a seed knows no member, so it listens briefly for the datagrams of one: probes of
/// its predecessor, or a [SeedBeacon]. If it hears any, it waits for that cluster's offer to merge.
///
/// Invariant: the delay is bounded, whatever the node receives.
final class BootstrapDelay {
  /// How long a starting node listens. It covers two beacons, and the default probe period.
  private static final long LISTEN_NANOS = Duration.ofSeconds(1).toNanos();

  /// How long one datagram of another cluster delays the bootstrap.
  private static final long SILENCE_NANOS = Duration.ofSeconds(3).toNanos();

  /// The longest wait for an offer, which members make within a few reconnect rounds.
  private static final long OFFER_NANOS = Duration.ofMinutes(5).toNanos();

  /// The longest wait if the datagrams cannot be decrypted. The cluster may have rotated its keys,
  /// but it may also have another certificate authority, and then no offer arrives.
  private static final long UNREADABLE_NANOS = Duration.ofSeconds(30).toNanos();

  /// Stands for the cluster of a datagram that cannot be decrypted. Real ids are odd.
  static final long UNREADABLE = 2;

  private final LongSupplier clock;
  private long listensUntilNanos = Long.MIN_VALUE;

  /// The cluster that was heard last, and the end of the delay that it has caused.
  private long heard;

  private long heardUntilNanos = Long.MIN_VALUE;
  private long firstHeardNanos = Long.MAX_VALUE;

  /// The cluster whose offer this node has refused last.
  private long refused;

  BootstrapDelay(LongSupplier clock) {
    this.clock = clock;
  }

  void listen() {
    listensUntilNanos = clock.getAsLong() + LISTEN_NANOS;
  }

  void onForeignDatagram(long cluster) {
    long nowNanos = clock.getAsLong();
    firstHeardNanos = Math.min(firstHeardNanos, nowNanos);
    long limitNanos = cluster == UNREADABLE ? UNREADABLE_NANOS : OFFER_NANOS;
    if (cluster != refused && nowNanos - firstHeardNanos < limitNanos) {
      heard = cluster;
      heardUntilNanos = nowNanos + SILENCE_NANOS;
    }
  }

  void onOfferRefused(long cluster) {
    refused = cluster;
  }

  /// @param isOurs tests whether this node has merged with a cluster in the meantime
  boolean isActive(LongPredicate isOurs) {
    long nowNanos = clock.getAsLong();
    return nowNanos < listensUntilNanos
        || (nowNanos < heardUntilNanos && heard != refused && !isOurs.test(heard));
  }
}
