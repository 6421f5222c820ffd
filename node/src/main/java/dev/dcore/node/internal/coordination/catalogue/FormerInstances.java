package dev.dcore.node.internal.coordination.catalogue;

import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.membership.former.Fate;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueKeys;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Takes the instances of written-off agents out of the catalogue. A registration is first
/// *shelved* under another of the [CatalogueKeys], and comes back if its agent does. It is deleted
/// shortly before the cluster forgets the agent.
///
/// The same happens to an instance that only its program could check, once that member has been
/// reaped: a program has to register again after a restart anyway.
///
/// Every member runs this duty around the catalogue's own. Their writes are conditional, so one
/// wins.
final class FormerInstances implements Duty {
  /// How often to ask about the agents whose instances have no health report.
  private static final long PERIOD_NANOS = Duration.ofSeconds(10).toNanos();

  private static final long NEVER = Long.MAX_VALUE;
  private static final Pattern KEY =
      Pattern.compile("(dcore/service/[^/]+/)(at|health|gone)(/[^/]+)");

  /// The keys of one service and address.
  private static final class Slot {
    final byte[] listedKey;
    final byte[] shelvedKey;
    @Nullable Stored listed;
    @Nullable Stored shelved;
    boolean reported;

    Slot(String prefix, String suffix) {
      listedKey = Bytes.utf8(prefix + "at" + suffix);
      shelvedKey = Bytes.utf8(prefix + "gone" + suffix);
    }

    /// Returns the listed registration if it is a member's, and that member does not report on it.
    @Nullable Stored unreported() {
      return listed == null || reported || listed.item.lease() != 0 ? null : listed;
    }
  }

  private record Stored(KvItem item, Registration registration) {}

  private final Duty catalogue;
  private final Consumer<Set<String>> askFates;
  private final Map<String, Slot> slots = new TreeMap<>();

  /// The slots with a shelved or an unreported registration.
  private final Map<String, Slot> doubtful = new TreeMap<>();

  /// The latest answer. It is used for one review only, because an agent may return at any time.
  private Map<String, Fate> fates = Map.of();

  private long askAtNanos = NEVER;

  /// @param askFates requests a call of [#onFates] for these agents, without blocking
  FormerInstances(Duty catalogue, Consumer<Set<String>> askFates) {
    this.catalogue = catalogue;
    this.askFates = askFates;
  }

  void onFates(Map<String, Fate> answer) {
    fates = answer;
  }

  @Override
  public void onKey(KvItem item) {
    catalogue.onKey(item);
    Matcher key = KEY.matcher(new String(item.key(), StandardCharsets.UTF_8));
    if (!key.matches()) {
      return;
    }
    String name = key.group(1) + key.group(3);
    Slot slot = slots.computeIfAbsent(name, _ -> new Slot(key.group(1), key.group(3)));
    switch (key.group(2)) {
      case "at" -> slot.listed = read(item);
      case "gone" -> slot.shelved = read(item);
      default -> slot.reported = item.version() != 0;
    }
    doubtful.remove(name);
    if (slot.shelved != null || slot.unreported() != null) {
      doubtful.put(name, slot);
    } else if (slot.listed == null && !slot.reported) {
      slots.remove(name);
    }
  }

  private static @Nullable Stored read(KvItem item) {
    Registration registration = CatalogueKeys.read(item, CatalogueKeys.REGISTRATIONS);
    return registration == null ? null : new Stored(item, registration);
  }

  @Override
  public void review(long nowNanos, Writes writes) {
    catalogue.review(nowNanos, writes);
    if (!fates.isEmpty()) {
      doubtful.forEach((name, slot) -> settle(name, slot, writes));
      fates = Map.of();
    }
    if (doubtful.isEmpty()) {
      askAtNanos = NEVER;
      return;
    }
    if (nowNanos >= askAtNanos) {
      askFates.accept(doubtfulAgents());
      askAtNanos = NEVER;
    }
    askAtNanos = Math.min(askAtNanos, nowNanos + PERIOD_NANOS);
    writes.wakeAt(askAtNanos);
  }

  private Set<String> doubtfulAgents() {
    Set<String> agents = new TreeSet<>();
    for (Slot slot : doubtful.values()) {
      for (Stored each : Arrays.asList(slot.listed, slot.shelved)) {
        if (each != null) {
          agents.add(each.registration.agent());
        }
      }
    }
    return agents;
  }

  private void settle(String name, Slot slot, Writes writes) {
    Stored unreported = slot.unreported();
    Stored shelved = slot.shelved;
    List<KvOp> steps = new ArrayList<>();
    if (unreported != null && isGivenUp(unreported)) {
      steps.add(KvOp.Delete.of(slot.listedKey));
      steps.add(new KvOp.Put(slot.shelvedKey, unreported.item.value()));
    } else if (shelved != null && fate(shelved).kind() == Fate.Kind.LIVE) {
      // Under gossip the steps of a shelving arrive one by one, so an equal registration may be
      // about to vanish. Writing it again keeps it.
      if (slot.listed == null || Arrays.equals(slot.listed.item.value(), shelved.item.value())) {
        steps.add(new KvOp.Put(slot.listedKey, shelved.item.value()));
      }
      steps.add(KvOp.Delete.of(slot.shelvedKey));
    } else if (shelved != null && isGivenUp(shelved) && fate(shelved).longAgo()) {
      steps.add(KvOp.Delete.of(slot.shelvedKey));
    } else {
      return;
    }
    List<KvCompare> unchanged =
        List.of(unchanged(slot.listedKey, slot.listed), unchanged(slot.shelvedKey, shelved));
    writes.write(name, new KvMutation.Txn(unchanged, steps, List.of()));
  }

  private static KvCompare unchanged(byte[] key, @Nullable Stored stored) {
    return KvCompare.revisionIs(key, stored == null ? 0 : stored.item.revision());
  }

  private boolean isGivenUp(Stored instance) {
    return switch (fate(instance).kind()) {
      case LIVE, ABSENT -> false;
      case REAPED -> instance.registration.check().equals(Registration.PROGRAM);
      case WRITTEN_OFF -> true;
    };
  }

  private Fate fate(Stored instance) {
    return fates.getOrDefault(instance.registration.agent(), new Fate(Fate.Kind.ABSENT, false));
  }
}
