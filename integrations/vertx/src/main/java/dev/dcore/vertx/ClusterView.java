package dev.dcore.vertx;

import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvItem;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One instance's view of its Vert.x cluster: the members, their addresses and their event bus
/// consumers.
///
/// Each member holds a lease in the key-value store. It publishes its address and each of its
/// consumers as a *record*: a key made of the lease id and a record number (see [Keys]).
/// [ClusterWatch] watches the store and passes the changes to this class.
///
/// Confined to the loop thread of [Membership].
final class ClusterView {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterView.class);

  private final Keys keys;
  private final Members members;
  private final Subscriptions subscriptions;
  private final LongConsumer onLeaseEnded;

  /// Maps each member's lease id to its serialized [NodeInfo].
  private final Map<Long, byte[]> infos = new HashMap<>();

  /// Creates an empty view.
  ///
  /// @param onLeaseEnded called with the lease id of each member that leaves. It is also called for
  ///   orphaned records in a snapshot, whose lease no longer belongs to any member
  ClusterView(Keys keys, Members members, Subscriptions subscriptions, LongConsumer onLeaseEnded) {
    this.keys = keys;
    this.members = members;
    this.subscriptions = subscriptions;
    this.onLeaseEnded = onLeaseEnded;
  }

  Optional<NodeInfo> info(String node) {
    OptionalLong lease = members.leaseOf(node);
    byte[] stored = lease.isPresent() ? infos.get(lease.getAsLong()) : null;
    if (stored == null) {
      return Optional.empty();
    }
    NodeInfo info = new NodeInfo();
    int _ = info.readFromBuffer(0, Buffer.buffer(stored));
    return Optional.of(info);
  }

  /// Replaces the view with a snapshot.
  ///
  /// New members are announced before departures. When a member leaves, Vert.x fails over every
  /// instance that is missing from the member list, so it would wrongly fail over a new member that
  /// had not been announced yet.
  void onSnapshot(long revision, List<KvItem> items) {
    infos.clear();
    subscriptions.clearStored();
    Map<String, Long> oldLeases = members.leases();
    Map<String, Long> newLeases = new TreeMap<>();
    Set<Long> orphans = new TreeSet<>();
    for (KvItem item : items) {
      switch (keys.parse(item.key())) {
        case Keys.Live.OfMember(String node) -> newLeases.put(node, item.lease());
        case Keys.Live.OfRecord(long lease, long number) -> {
          orphans.add(lease);
          onRecord(lease, number, item.value());
        }
        case Keys.Live.Unknown _ -> {}
      }
    }
    newLeases.forEach(
        (node, lease) -> {
          if (!oldLeases.containsKey(node)) {
            onMember(node, lease, revision);
          }
        });
    newLeases.forEach((node, lease) -> onMember(node, lease, revision));
    oldLeases.keySet().stream()
        .filter(node -> !newLeases.containsKey(node))
        .forEach(node -> onMemberDeleted(node, revision));
    newLeases.values().forEach(orphans::remove);
    orphans.forEach(onLeaseEnded::accept);
  }

  void onEvents(long revision, List<KvEvent> events) {
    for (KvEvent event : events) {
      KvItem item = event.item();
      switch (keys.parse(item.key())) {
        case Keys.Live.OfMember(String node) when event.deleted() ->
            onMemberDeleted(node, revision);
        case Keys.Live.OfMember(String node) -> onMember(node, item.lease(), revision);
        case Keys.Live.OfRecord(long lease, long number) when event.deleted() -> {
          if (number == Keys.INFO) {
            infos.remove(lease);
          } else {
            subscriptions.onDeleted(lease, number);
          }
        }
        case Keys.Live.OfRecord(long lease, long number) -> onRecord(lease, number, item.value());
        case Keys.Live.Unknown _ -> {}
      }
    }
  }

  /// Adds a member. If it is already known under another lease, it has left and rejoined, so both
  /// events are reported.
  private void onMember(String node, long lease, long revision) {
    if (!members.leaseOf(node).equals(OptionalLong.of(lease))) {
      onMemberDeleted(node, revision);
      members.add(node, lease, revision);
      subscriptions.onMemberChange(lease);
    }
  }

  private void onMemberDeleted(String node, long revision) {
    OptionalLong lease = members.leaseOf(node);
    if (lease.isPresent()) {
      subscriptions.onMemberChange(lease.getAsLong());
      members.remove(node, revision);
      onLeaseEnded.accept(lease.getAsLong());
    }
  }

  private void onRecord(long lease, long number, byte[] value) {
    if (number == Keys.INFO) {
      infos.put(lease, value);
    } else if (value.length >= Long.BYTES) {
      subscriptions.onStored(lease, number, value);
    } else {
      LOG.warn("record {} of lease {} is not a consumer, and is ignored", number, lease);
    }
  }
}
