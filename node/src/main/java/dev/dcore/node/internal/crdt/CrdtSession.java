package dev.dcore.node.internal.crdt;

import dev.dcore.kernel.internal.protocols.crdt.Kind;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.messaging.Payloads;
import java.time.Duration;

/// The state and settings shared by all CRDT handles of one node or client.
///
/// @param timeout how long a call waits for other replicas
/// @param keepsUnknownFields whether a write preserves stored fields that the value's Java class
///   does not declare
public record CrdtSession(
    CrdtPort replica,
    Merges merges,
    LastReads lastReads,
    Payloads payloads,
    Duration timeout,
    boolean keepsUnknownFields) {
  /// The default timeout. It is far longer than a round trip plus a disk sync, yet leaves a caller
  /// time to retry at a lower consistency level.
  public static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// The maximum timeout. There is a limit because a call holds memory while it waits.
  static final long TIMEOUT_MILLIS_MAX = 60_000;

  public CrdtSession {
    if (!timeout.isPositive() || timeout.compareTo(Duration.ofMillis(TIMEOUT_MILLIS_MAX)) > 0) {
      throw new IllegalArgumentException("the timeout must be above 0, and at most a minute");
    }
  }

  public static CrdtSession of(CrdtPort replica, Payloads payloads, Scheduler scheduler) {
    return new CrdtSession(
        replica, new Merges(replica, scheduler), new LastReads(), payloads, TIMEOUT, true);
  }

  public CrdtSession within(Duration newTimeout) {
    return new CrdtSession(replica, merges, lastReads, payloads, newTimeout, keepsUnknownFields);
  }

  public CrdtSession with(Payloads newPayloads) {
    return new CrdtSession(replica, merges, lastReads, newPayloads, timeout, keepsUnknownFields);
  }

  CrdtSession discardingUnknownFields() {
    return new CrdtSession(replica, merges, lastReads, payloads, timeout, false);
  }

  /// @throws IllegalArgumentException if the name is not legal
  public ReplicatedObject object(String name, Kind kind) {
    return new ReplicatedObject(this, CrdtNames.id(name, kind));
  }
}
