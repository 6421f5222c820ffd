package dev.dcore.vertx;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.node.Dcore;
import dev.dcore.node.internal.assembly.options.ClientStart;
import dev.dcore.node.internal.assembly.options.MemberStart;
import dev.dcore.node.internal.assembly.options.StartProperties;
import java.time.Duration;
import java.util.Objects;

/// The dcore member or client that a [DcoreClusterManager] uses, and the manager's settings.
///
/// @param keys the layout of this Vert.x cluster's keys in the store
/// @param lease how long a Vert.x instance stays in the cluster after it stops responding
/// @param owned whether the manager has started `dcore`, and so must close it
record Backing(Dcore dcore, Keys keys, Duration lease, boolean owned) {
  static final String DEFAULT_CLUSTER = "default";

  /// The minimum lease. A shorter lease would expire while the store elects a leader.
  private static final Duration LEASE_MIN = Duration.ofSeconds(1);

  /// The maximum lease. Messages are sent to a dead instance until its lease expires, so a longer
  /// lease is surely a mistake.
  private static final Duration LEASE_MAX = Duration.ofDays(1);

  /// Wraps a member or client that the application supplied and still owns.
  static Backing wrap(Dcore dcore, String cluster, Duration lease) {
    return new Backing(dcore, new Keys(cluster), requireValidLease(lease), false);
  }

  /// Starts a member or client that the manager owns.
  static Backing start(StartProperties properties) throws InterruptedException {
    String cluster = properties.text(PropertySources.CLUSTER);
    Keys keys = new Keys(Objects.requireNonNullElse(cluster, DEFAULT_CLUSTER));
    Duration lease =
        properties.get(
            PropertySources.LEASE, text -> requireValidLease(StartProperties.duration(text)));
    Dcore dcore =
        properties.isClient()
            ? ClientStart.start(properties)
            : new MemberStart(properties, System::getenv, _ -> {}, /* testDirectory= */ null)
                .start();
    return new Backing(
        dcore, keys, Objects.requireNonNullElse(lease, LinearizableStore.LEASE), true);
  }

  private static Duration requireValidLease(Duration lease) {
    if (lease.compareTo(LEASE_MIN) < 0 || lease.compareTo(LEASE_MAX) > 0) {
      throw new IllegalArgumentException(
          "the lease must be between 1 second and 1 day, not " + lease);
    }
    return lease;
  }

  /// Closes the member or client, if the manager has started it.
  void release() {
    if (owned) {
      dcore.close();
    }
  }
}
