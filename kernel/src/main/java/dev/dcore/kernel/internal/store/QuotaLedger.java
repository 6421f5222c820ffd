package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.etcd.LeaseUsage;
import dev.dcore.kernel.internal.store.mvcc.KeySpace;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Enforces storage quotas for [ReplicatedState]. A quota limits the total size of the objects
/// whose names have a given prefix. Their records lie in several key ranges, the quota's *areas*
/// ([QuotaArea]). This class charges each record that a command writes to the quotas that cover it.
/// It looks only at the written records, so no API or state machine can bypass it.
///
/// Invariants:
///
/// - A new quota counts the existing records gradually. Its usage always equals the size of the
///   records that it has [counted][Quota#hasCounted] so far.
/// - A command that would raise a quota's usage above its limit has no effect. All other commands
///   are accepted, unless they exceed the separate limit for leases ([LeaseAllowance]).
///
/// Only an index of the areas is kept in memory, and it is rebuilt from the [QuotaMachine]'s
/// records. A store without quotas does no extra reads or writes.
final class QuotaLedger {
  private static final byte[] USAGE = NamedMachines.request(QuotaMachine.NAME, LeaseUsage.query());
  private static final KeySpace QUOTAS = NamedMachines.Request.keys(QuotaMachine.NAME);
  private static final byte[] QUOTA_COMMAND_PREFIX =
      NamedMachines.request(QuotaMachine.NAME, new byte[0]);

  private final @Nullable QuotaMachine machine;

  /// The areas of all quotas, by their start key. Quotas such as `A/` and `a/` can share an area.
  private final TreeMap<byte[], List<IndexEntry>> index = new TreeMap<>(Arrays::compareUnsigned);

  /// The usage of leases that no quota covers. It is maintained only while at least one quota
  /// exists.
  private final LeaseAllowance leases = new LeaseAllowance();

  private record IndexEntry(String prefix, QuotaArea area) {}

  /// The change that one command makes to one quota's usage. `countedGrowth` is the part of
  /// `growth` in records that the quota has already counted.
  private static final class Charge {
    private final Quota quota;
    private long growth;
    private long countedGrowth;

    Charge(Quota quota) {
      this.quota = quota;
    }
  }

  /// Creates an empty ledger.
  ///
  /// @param machine the state machine that stores the quotas, or null if quotas are not supported
  QuotaLedger(@Nullable QuotaMachine machine) {
    this.machine = machine;
  }

  void load(StateHistory state) {
    index.clear();
    if (machine != null) {
      QuotaMachine.all(state.of(QUOTAS))
          .forEach(quota -> updateIndex(quota.prefix(), true, state.storeVersion()));
    }
    if (!index.isEmpty()) {
      leases.load(state);
    }
  }

  /// Charges existing quotas for the areas that [StoreVersion#TEAMS] adds. It runs once, and scans
  /// all those areas while a single log entry is applied. That entry is slow if the areas hold much
  /// data, such as that of a large Vert.x cluster.
  void upgrade(StateWriter state) {
    for (Quota quota : QuotaMachine.all(state.before().of(QUOTAS))) {
      long[] addedBytes = {0};
      for (QuotaArea area : QuotaArea.addedInVersion6(quota.prefix())) {
        state.walk(
            KeyRange.ofPrefix(area.start()),
            Order.ASCENDING,
            Integer.MAX_VALUE,
            each -> {
              addedBytes[0] += quota.hasCounted(each.key()) ? bytes(area, each) : 0;
              return true;
            });
      }
      add(quota, addedBytes[0], state);
      updateIndex(quota.prefix(), true, StoreVersion.TEAMS);
    }
  }

  /// Answers the [LeaseUsage] query from memory, without reading any lease.
  ///
  /// @return null for any other query
  byte @Nullable [] answer(byte[] query) {
    if (machine == null || !Arrays.equals(query, USAGE)) {
      return null;
    }
    return LeaseUsage.CODEC.encode((index.isEmpty() ? new LeaseAllowance() : leases).usage());
  }

  private void updateIndex(String prefix, boolean exists, int version) {
    for (QuotaArea area :
        Invariant.present(machine, "the quota state machine is missing").areas(prefix, version)) {
      List<IndexEntry> entries = index.computeIfAbsent(area.start(), _ -> new ArrayList<>());
      entries.removeIf(each -> each.prefix.equals(prefix));
      if (exists) {
        entries.add(new IndexEntry(prefix, area));
      } else if (entries.isEmpty()) {
        index.remove(area.start());
      }
    }
  }

  /// Charges a command that has just been executed. The updated usage of each quota is added to the
  /// command's pending writes.
  ///
  /// @param enforces whether to reject a command that exceeds a quota
  /// @return an empty string if the command is accepted, or else the reason why its writes must be
  ///   dropped
  String charge(byte[] command, StateWriter state, boolean enforces) {
    // A command that manages the quotas themselves is not charged, but may change the index.
    if (machine != null
        && Arrays.mismatch(command, QUOTA_COMMAND_PREFIX) == QUOTA_COMMAND_PREFIX.length) {
      if (index.isEmpty()) {
        leases.load(state.before());
      }
      for (Entry each : state.written()) {
        if (Arrays.mismatch(each.key(), QUOTAS.prefix()) == QUOTAS.prefix().length) {
          updateIndex(
              new String(QUOTAS.out(each).key(), StandardCharsets.UTF_8),
              !each.tombstone(),
              state.version());
        }
      }
      return "";
    }
    if (index.isEmpty()) {
      return "";
    }
    for (Charge charge : charges(state)) {
      Quota quota = charge.quota;
      if (enforces && charge.growth > 0 && charge.growth > quota.limitBytes() - quota.usedBytes()) {
        return quota.refusal();
      }
      add(quota, charge.countedGrowth, state);
    }
    return leases.charge(state, enforces);
  }

  private static void add(Quota quota, long bytes, StateWriter state) {
    if (bytes != 0) {
      byte[] charged = Quota.CODEC.encode(quota.plus(bytes));
      Entry _ = state.overwrite(QUOTAS.in(Quota.key(quota.prefix())), charged);
    }
  }

  private Iterable<Charge> charges(StateWriter state) {
    Map<String, Charge> charges = new TreeMap<>();
    for (Entry after : state.written()) {
      List<IndexEntry> areas = areasOf(after.key());
      Entry before = areas.isEmpty() ? null : state.before().entry(after.key());
      for (IndexEntry each : areas) {
        long growth = bytes(each.area, after) - bytes(each.area, before);
        Charge charge = charges.computeIfAbsent(each.prefix, prefix -> newCharge(prefix, state));
        charge.growth += growth;
        charge.countedGrowth += charge.quota.hasCounted(after.key()) ? growth : 0;
      }
    }
    return charges.values();
  }

  private static Charge newCharge(String prefix, StateWriter state) {
    byte[] stored = state.get(QUOTAS.in(Quota.key(prefix)));
    return new Charge(Quota.decode(Invariant.present(stored, "an indexed quota must exist")));
  }

  private static long bytes(QuotaArea area, @Nullable Entry record) {
    return record == null || record.tombstone() ? 0 : area.meter().applyAsLong(record);
  }

  /// Returns the areas whose start is a prefix of the key, by looking up ever shorter prefixes of
  /// the key in the index.
  private List<IndexEntry> areasOf(byte[] key) {
    List<IndexEntry> areas = new ArrayList<>();
    for (var floor = index.floorEntry(key); floor != null; ) {
      byte[] start = floor.getKey();
      boolean contains = floor.getValue().getFirst().area.contains(key);
      if (contains) {
        areas.addAll(floor.getValue());
      }
      int length = contains ? start.length - 1 : Arrays.mismatch(start, key);
      floor = index.floorEntry(Arrays.copyOf(key, length));
    }
    return areas;
  }
}
