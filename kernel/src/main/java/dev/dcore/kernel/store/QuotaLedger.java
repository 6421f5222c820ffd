package dev.dcore.kernel.store;

import dev.dcore.kernel.base.Invariant;
import dev.dcore.kernel.etcd.LeaseUsage;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.mvcc.KeySpace;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Charges each command's writes to the quotas that they fall under. It looks only at the records
/// that were written, so no API or state machine can bypass it. Invariants:
///
/// - A quota's usage equals the size of the records that it has [counted][Quota#hasCounted].
/// - A command that would grow a prefix beyond its limit has no effect. Every other one passes,
///   except for leases beyond their [LeaseAllowance].
///
/// Only an index of the prefixes is in memory, and it is rebuilt from the [QuotaMachine]'s records.
/// Without quotas, a command reads and writes nothing more.
final class QuotaLedger {
  /// The version of the store's commands from which [QuotaArea#addedForTeams] count, leases of
  /// etcd's API have owners, and no [LeaseAllowance] refuses to release a lock.
  static final int TEAMS_VERSION = 6;

  private static final byte[] USAGE = NamedMachines.request(QuotaMachine.NAME, LeaseUsage.query());
  private static final KeySpace QUOTAS = NamedMachines.Request.keys(QuotaMachine.NAME);
  private static final byte[] ADDRESS = NamedMachines.request(QuotaMachine.NAME, new byte[0]);

  private final @Nullable QuotaMachine machine;

  /// The areas of all quotas, by their start. Quotas such as `A/` and `a/` share some.
  private final TreeMap<byte[], List<Indexed>> index = new TreeMap<>(Arrays::compareUnsigned);

  /// Up to date only while there are quotas.
  private final LeaseAllowance leases = new LeaseAllowance();

  private record Indexed(String prefix, QuotaArea area) {}

  /// What one command does to one quota.
  private static final class Charge {
    private final Quota quota;
    private long growth;
    private long countedGrowth;

    Charge(Quota quota) {
      this.quota = quota;
    }
  }

  /// @param machine null for a state that cannot have quotas
  QuotaLedger(@Nullable QuotaMachine machine) {
    this.machine = machine;
  }

  void load(StateHistory state) {
    index.clear();
    if (machine != null) {
      QuotaMachine.all(state.of(QUOTAS))
          .forEach(quota -> index(quota.prefix(), true, state.storeVersion()));
    }
    if (!index.isEmpty()) {
      leases.load(state);
    }
  }

  /// Adds what [#TEAMS_VERSION] begins to count to the existing quotas. It runs once, and in one
  /// step: a large Vert.x cluster below a quota delays that entry.
  void upgrade(StateWriter state) {
    for (Quota quota : QuotaMachine.all(state.before().of(QUOTAS))) {
      long[] found = {0};
      for (QuotaArea area : QuotaArea.addedForTeams(quota.prefix())) {
        state.walk(
            KeyRange.ofPrefix(area.start()),
            Order.ASCENDING,
            Integer.MAX_VALUE,
            each -> {
              found[0] += quota.hasCounted(each.key()) ? bytes(area, each) : 0;
              return true;
            });
      }
      add(quota, found[0], state);
      index(quota.prefix(), true, TEAMS_VERSION);
    }
  }

  /// Answers the query for the [LeaseUsage] from memory, so that it reads no lease.
  ///
  /// @return null for any other query
  byte @Nullable [] answer(byte[] query) {
    if (machine == null || !Arrays.equals(query, USAGE)) {
      return null;
    }
    return LeaseUsage.CODEC.encode((index.isEmpty() ? new LeaseAllowance() : leases).usage());
  }

  private void index(String prefix, boolean exists, int version) {
    for (QuotaArea area :
        Invariant.present(machine, "quotas have a machine").areas(prefix, version)) {
      List<Indexed> sharing = index.computeIfAbsent(area.start(), _ -> new ArrayList<>());
      sharing.removeIf(each -> each.prefix.equals(prefix));
      if (exists) {
        sharing.add(new Indexed(prefix, area));
      } else if (sharing.isEmpty()) {
        index.remove(area.start());
      }
    }
  }

  /// Adds the new usage to the writes of a command that has just been executed.
  ///
  /// @param enforces false to let the command exceed the quotas
  /// @return why the command's writes must be dropped, or an empty string
  String charge(byte[] command, StateWriter state, boolean enforces) {
    if (machine != null && Arrays.mismatch(command, ADDRESS) == ADDRESS.length) {
      if (index.isEmpty()) {
        leases.load(state.before());
      }
      for (Entry each : state.written()) {
        if (Arrays.mismatch(each.key(), QUOTAS.prefix()) == QUOTAS.prefix().length) {
          index(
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
        return "the quota of %s bytes for \"%s\" has no room for this write; delete data under that prefix, or have the quota raised"
            .formatted(quota.limitBytes(), quota.prefix());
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
      List<Indexed> areas = areasOf(after.key());
      Entry before = areas.isEmpty() ? null : state.before().entry(after.key());
      for (Indexed each : areas) {
        long growth = bytes(each.area, after) - bytes(each.area, before);
        Charge charge = charges.computeIfAbsent(each.prefix, prefix -> open(prefix, state));
        charge.growth += growth;
        charge.countedGrowth += charge.quota.hasCounted(after.key()) ? growth : 0;
      }
    }
    return charges.values();
  }

  private static Charge open(String prefix, StateWriter state) {
    byte[] stored = state.get(QUOTAS.in(Quota.key(prefix)));
    return new Charge(Quota.decode(Invariant.present(stored, "an indexed quota exists")));
  }

  private static long bytes(QuotaArea area, @Nullable Entry record) {
    return record == null || record.tombstone() ? 0 : area.meter().applyAsLong(record);
  }

  /// Returns the areas whose start is a prefix of the key. Each step shortens the candidate.
  private List<Indexed> areasOf(byte[] key) {
    List<Indexed> areas = new ArrayList<>();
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
