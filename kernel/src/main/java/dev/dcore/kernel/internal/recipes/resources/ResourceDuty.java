package dev.dcore.kernel.internal.recipes.resources;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.internal.store.GrantDelay;
import dev.dcore.kernel.resources.Strategy;
import dev.dcore.kernel.store.KvItem;
import java.util.Map;
import java.util.TreeMap;

/// The background task that manages resources on one member. A *resource* is a named unit of work
/// that one member owns at a time. A member that accepts resources of a type is a *host* of that
/// type.
///
/// The task runs the resources that this member owns. If the member is the oldest host of a type,
/// the task also assigns that type's resources to members.
public final class ResourceDuty implements Duty {
  private final Inventory inventory = new Inventory();
  private final Map<String, Strategy> strategies = new TreeMap<>();
  private final Effects<ResourceEffect> effects;
  private final Hosting hosting;
  private final Placing placing;

  /// Whether a restore has undone a change of a resource since the last review.
  private boolean isRolledBack;

  /// Until this time, this member starts and assigns no resource. The restored records may name its
  /// session, which has not failed yet, while a later owner still runs.
  private long quietUntilNanos = Long.MIN_VALUE;

  /// @param effects receives the actions for the user's resource handlers
  public ResourceDuty(Effects<ResourceEffect> effects) {
    this.effects = effects;
    this.hosting = new Hosting(inventory, effects);
    this.placing = new Placing(inventory, strategies, hosting);
  }

  /// Sets a custom placement strategy for a type. All hosts of the type should set the same one.
  public void strategy(String type, Strategy strategy) {
    strategies.put(type, strategy);
  }

  public Hosting hosting() {
    return hosting;
  }

  public Inventory inventory() {
    return inventory;
  }

  /// Returns the strategy that this member would use to assign the resources of a type.
  public Strategy strategyOf(String type) {
    return strategies.getOrDefault(type, inventory.strategy(type));
  }

  @Override
  public void onKey(KvItem item) {
    isRolledBack |= inventory.isRolledBackBy(item);
    Inventory.Change change = inventory.apply(item);
    placing.onChange(change);
    hosting.onChange(change);
    if (change instanceof Inventory.Change.OfResource(String name, String _)) {
      effects.add(new ResourceEffect.Changed(name, inventory.resource(name)));
    }
  }

  @Override
  public void onFailure(String subject, ErrorCode code, String reason) {
    if (code.indeterminate() && subject.startsWith(Placing.SUBJECT)) {
      placing.onOutcomeUnknown(subject);
    } else if (!code.indeterminate() && subject.startsWith(Hosting.SUBJECT)) {
      hosting.onRefused(subject, reason);
    }
  }

  @Override
  public void review(long nowNanos, Writes writes) {
    if (isRolledBack) {
      isRolledBack = false;
      quietUntilNanos = nowNanos + GrantDelay.NANOS_MIN;
    }
    boolean isQuiet = nowNanos < quietUntilNanos;
    if (isQuiet) {
      writes.wakeAt(quietUntilNanos);
    }
    hosting.review(nowNanos, writes, !isQuiet);
    if (!isQuiet && !hosting.self().isEmpty()) {
      placing.review(nowNanos, writes);
    }
  }
}
