package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.etcd.EtcdKeys;
import dev.dcore.kernel.internal.store.mvcc.FrameworkKeys;
import dev.dcore.kernel.internal.store.mvcc.KeySpace;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.StoreLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.function.ToLongFunction;

/// One range of stored records whose size counts against a [Quota]. A quota applies to a name
/// prefix, and each kind of data with that prefix has its own area: plain keys, locks, jobs, and so
/// on.
///
/// The areas affect the results of commands, which must be the same on all replicas. They may
/// therefore change only with a new version of the store's command set.
///
/// @param start the common prefix of the records' keys, as stored by [NamedMachines]
/// @param meter a function that returns the number of bytes to charge for a record
record QuotaArea(byte[] start, ToLongFunction<Entry> meter) {
  /// The minimum charge for a key of the service registry. An instance's health record can grow to
  /// this size at no extra charge, so the instance can be marked unhealthy even when the quota is
  /// full.
  private static final int SERVICE_BYTES_MIN = 4 << 10;

  /// The minimum charge for the record that stores when a scheduled method last ran. Updates within
  /// this size cost nothing extra, so a full quota does not stop the schedule.
  private static final int RUN_BYTES_MIN = 1 << 10;

  /// The fixed charge for the record of a resource or a resource type. Updating the record costs
  /// nothing extra, so a full quota does not prevent the resource from failing over.
  private static final int RESOURCE_BYTES = 4 << 10;

  /// Returns the areas of a quota's prefix, in key order.
  ///
  /// No record is charged twice. Areas overlap only if the prefix, such as `d`, also matches the
  /// reserved `dcore/` keys. The area of plain keys then contains other areas, but it charges
  /// nothing for reserved keys.
  static List<QuotaArea> of(String prefix, SortedMap<String, Metered> machines, int version) {
    List<QuotaArea> areas = new ArrayList<>();
    areas.add(new QuotaArea(storageKey(prefix), QuotaArea::plainKeyBytes));
    String escaped = NamedRules.escaped(prefix);
    areas.add(new QuotaArea(storageKey("dcore/config/" + escaped), QuotaArea::keyBytes));
    if (version >= StoreVersion.TEAMS) {
      areas.addAll(addedInVersion6(prefix));
    }
    for (String directory : NamedRules.PRIMITIVES) {
      areas.add(
          new QuotaArea(storageKey("dcore/" + directory + "/" + escaped), QuotaArea::keyBytes));
    }
    areas.add(reservedArea("service/" + prefix, SERVICE_BYTES_MIN));
    for (String directory : List.of("dcore/resource/at/", "dcore/resource/type/")) {
      areas.add(new QuotaArea(storageKey(directory + prefix), _ -> RESOURCE_BYTES));
    }
    machines.forEach(
        (name, machine) -> {
          KeySpace space = NamedMachines.Request.keys(name);
          for (byte kind : machine.meteredKinds()) {
            areas.add(
                new QuotaArea(
                    space.in(Bytes.prefixed(kind, Bytes.utf8(prefix))),
                    each -> recordBytes(each, machine.meteredBytes(space.out(each)))));
          }
        });
    // Add the user state machines whose names match. Their keys begin with `m`, the name and a
    // slash, so the prefix `billing/` also covers the state machine `billing`.
    int slash = prefix.indexOf('/');
    if (!prefix.startsWith(".") && (slash < 0 || slash == prefix.length() - 1)) {
      areas.add(
          new QuotaArea(Bytes.utf8("m" + prefix), each -> recordBytes(each, each.value().length)));
    }
    areas.sort(Comparator.comparing(QuotaArea::start, Arrays::compareUnsigned));
    return areas;
  }

  /// Returns the areas that command version 6 added: settings, the keys of framework integrations,
  /// and services whose names were converted to lower case.
  ///
  /// Only clusters that coordinate through gossip use `dcore/setting/`. It is charged in every
  /// cluster, because a client that may change settings could otherwise store unlimited data there.
  static List<QuotaArea> addedInVersion6(String prefix) {
    String escaped = NamedRules.escaped(prefix);
    List<String> starts = new ArrayList<>(List.of("setting/" + escaped));
    starts.addAll(FrameworkKeys.ofSchedules(prefix, escaped));
    starts.addAll(FrameworkKeys.ofVertx(prefix));
    // Avoid charging twice: for a prefix such as `v`, the area `lock/v` already covers
    // `lock/vertx:`.
    NamedRules.PRIMITIVES.forEach(
        kind -> starts.removeIf(it -> it.startsWith(kind + "/" + escaped)));
    List<QuotaArea> areas = new ArrayList<>();
    for (String start : starts) {
      areas.add(reservedArea(start, start.startsWith("scheduled-run/") ? RUN_BYTES_MIN : 0));
    }
    String service = prefix.toLowerCase(Locale.ROOT);
    if (!service.equals(prefix)) {
      areas.add(reservedArea("service/" + service, SERVICE_BYTES_MIN));
    }
    return areas;
  }

  private static QuotaArea reservedArea(String start, int bytesMin) {
    return new QuotaArea(storageKey("dcore/" + start), each -> Math.max(bytesMin, keyBytes(each)));
  }

  boolean contains(byte[] key) {
    int mismatchIndex = Arrays.mismatch(start, key);
    return mismatchIndex < 0 || mismatchIndex == start.length;
  }

  private static byte[] storageKey(String key) {
    return KvLayout.data(Bytes.utf8(key));
  }

  private static long plainKeyBytes(Entry data) {
    return EtcdKeys.isReserved(KvLayout.keyOfData(data.key())) ? 0 : keyBytes(data);
  }

  private static long keyBytes(Entry data) {
    return KvLayout.heldBytes(KvLayout.keyOfData(data.key()), data);
  }

  private static long recordBytes(Entry record, long valueBytes) {
    return StoreLimits.KEY_OVERHEAD_BYTES + valueBytes + record.key().length;
  }
}
