package dev.dcore.vertx;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import io.vertx.core.spi.cluster.RegistrationUpdateEvent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// Tracks the consumers of each event bus address, and sends changes to Vert.x's
/// [RegistrationListener]. In the store, each consumer is a numbered *record* under its instance's
/// lease id. Confined to the loop thread of [Membership], except for [#beginLookup].
///
/// This instance's own consumers are kept in memory, so local delivery continues while the store is
/// down.
final class Subscriptions {
  static final RegistrationListener NO_LISTENER = new RegistrationListener() {};

  /// The placeholder record number of a local consumer, which is not published in the store.
  private static final long LOCAL = -1;

  private final Members members;
  private final Presence presence;
  private final RegistrationListener listener;
  private final Executor loop;

  /// The record number of each of this instance's consumers, by address.
  private final Map<String, Map<RegistrationInfo, Long>> ownConsumers = new HashMap<>();

  private final Map<Long, Map<Long, ConsumerRecord>> byLease = new HashMap<>();
  private final Map<String, Set<ConsumerRecord>> byAddress = new HashMap<>();
  private long lastRecordNumber = Keys.INFO;

  /// Addresses with changes that have not been reported to the listener.
  private final Set<String> changed = new LinkedHashSet<>();

  private boolean updateScheduled;

  /// The number of lookups in progress for each address. No update is sent for such an address
  /// until its lookups finish. Vert.x would queue the update and apply it after the lookup's
  /// result, even if that result is newer.
  private final Map<String, Integer> lookups = new ConcurrentHashMap<>();

  private final Set<String> heldBack = new HashSet<>();

  private record ConsumerRecord(long lease, long number, long sequence, String address) {}

  Subscriptions(Members members, Presence presence, RegistrationListener listener, Executor loop) {
    this.members = members;
    this.presence = presence;
    this.listener = listener;
    this.loop = loop;
  }

  CompletableFuture<Void> add(String address, RegistrationInfo consumer) {
    if (ownConsumers.getOrDefault(address, Map.of()).containsKey(consumer)) {
      return CompletableFuture.completedFuture(null);
    }
    // An address that cannot be encoded in UTF-8 is unreachable from other instances, so keep it
    // local.
    boolean local = consumer.localOnly() || !Values.isWellFormed(address);
    byte[] text = local ? new byte[0] : address.getBytes(UTF_8);
    if (Long.BYTES + text.length > Presence.RECORD_BYTES_MAX) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException(
              "the address has " + text.length + " bytes; it must be shorter than 512 KiB"));
    }
    long number = local ? LOCAL : ++lastRecordNumber;
    ownConsumers.computeIfAbsent(address, _ -> new LinkedHashMap<>()).put(consumer, number);
    markChanged(address);
    ByteBuffer record = ByteBuffer.allocate(Long.BYTES + text.length);
    return local
        ? CompletableFuture.completedFuture(null)
        : presence.put(number, record.putLong(consumer.seq()).put(text).array());
  }

  CompletableFuture<Void> remove(String address, RegistrationInfo consumer) {
    Map<RegistrationInfo, Long> consumers = ownConsumers.get(address);
    Long number = consumers == null ? null : consumers.remove(consumer);
    if (number == null) {
      return CompletableFuture.completedFuture(null);
    }
    ownConsumers.remove(address, Map.of());
    markChanged(address);
    return number == LOCAL ? CompletableFuture.completedFuture(null) : presence.remove(number);
  }

  /// Holds back the updates of an address until [#endLookup]. Runs on any thread.
  void beginLookup(String address) {
    lookups.merge(address, 1, Integer::sum);
  }

  /// Ends a lookup, and reschedules any update that it held back. Call this once Vert.x has the
  /// lookup's answer.
  void endLookup(String address) {
    lookups.computeIfPresent(address, (_, count) -> count == 1 ? null : count - 1);
    if (heldBack.remove(address)) {
      markChanged(address);
    }
  }

  List<RegistrationInfo> consumers(String address) {
    List<RegistrationInfo> consumers =
        new ArrayList<>(ownConsumers.getOrDefault(address, Map.of()).keySet());
    for (ConsumerRecord each : byAddress.getOrDefault(address, Set.of())) {
      String node = members.remoteMemberWithLease(each.lease());
      if (node != null) {
        consumers.add(new RegistrationInfo(node, each.sequence(), false));
      }
    }
    return consumers;
  }

  void onStored(long lease, long number, byte[] record) {
    String address = new String(record, Long.BYTES, record.length - Long.BYTES, UTF_8);
    ConsumerRecord stored =
        new ConsumerRecord(lease, number, ByteBuffer.wrap(record).getLong(), address);
    onDeleted(lease, number);
    byLease.computeIfAbsent(lease, _ -> new HashMap<>()).put(number, stored);
    byAddress.computeIfAbsent(address, _ -> new LinkedHashSet<>()).add(stored);
    markChangedIfRemote(stored);
  }

  void onDeleted(long lease, long number) {
    Map<Long, ConsumerRecord> records = byLease.get(lease);
    ConsumerRecord stored = records == null ? null : records.remove(number);
    if (stored != null) {
      byLease.remove(lease, Map.of());
      byAddress.computeIfPresent(
          stored.address(),
          (_, consumers) -> consumers.remove(stored) && consumers.isEmpty() ? null : consumers);
      markChangedIfRemote(stored);
    }
  }

  /// Marks the addresses of a member's consumers as changed. The member is identified by its lease.
  /// Call this after the member is added, and before it is removed.
  void onMemberChange(long lease) {
    byLease.getOrDefault(lease, Map.of()).values().forEach(this::markChangedIfRemote);
  }

  /// Forgets all stored consumers, before they are read again.
  void clearStored() {
    byLease.keySet().forEach(this::onMemberChange);
    byLease.clear();
    byAddress.clear();
  }

  /// Marks the consumer's address as changed, provided that its lease belongs to another current
  /// member.
  private void markChangedIfRemote(ConsumerRecord stored) {
    if (members.remoteMemberWithLease(stored.lease()) != null) {
      markChanged(stored.address());
    }
  }

  /// Marks an address as changed, and schedules an update of the listener. All changes that are
  /// already queued on the loop are batched into that update.
  private void markChanged(String address) {
    changed.add(address);
    if (!updateScheduled) {
      updateScheduled = true;
      loop.execute(this::update);
    }
  }

  private void update() {
    updateScheduled = false;
    List<String> addresses = List.copyOf(changed);
    changed.clear();
    for (String address : addresses) {
      if (listener.wantsUpdatesFor(address)) {
        RegistrationUpdateEvent event = new RegistrationUpdateEvent(address, consumers(address));
        if (lookups.containsKey(address)) {
          heldBack.add(address);
        } else {
          listener.registrationsUpdated(event);
        }
      }
    }
  }
}
