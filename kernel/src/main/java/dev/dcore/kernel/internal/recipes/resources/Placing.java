package dev.dcore.kernel.internal.recipes.resources;

import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.internal.recipes.resources.Inventory.Kept;
import dev.dcore.kernel.internal.recipes.resources.Inventory.StoredHost;
import dev.dcore.kernel.internal.store.TxnCommand;
import dev.dcore.kernel.resources.Strategy;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Assigns resources to members. A *resource*, such as a shard, is owned by one member at a time.
/// The members that can own resources of a given type are that type's *hosts*, and each has a host
/// key in the store. The oldest host is the type's *decider*. Where this member is the decider,
/// this class runs the [Planner] and writes the resulting moves to the store.
///
/// Each plan is based on one view of the store. The next plan waits until every write of the
/// previous plan is either visible or can no longer succeed. Otherwise two plans that each respect
/// a constraint could together violate it.
///
/// To make that possible, a write succeeds only if this member's host key is unchanged. When a
/// write's outcome is unknown, the member changes that key, so the write cannot take effect later.
/// The same condition stops a former decider that has not yet learned that it was replaced.
final class Placing {
  /// How long rebalancing waits after the hosts have changed. This lets a rolling restart finish
  /// first, so that resources do not move repeatedly.
  static final long SETTLE_NANOS = 60_000_000_000L;

  /// How long a decider waits, from the start of its session, before it reassigns resources that
  /// have lost their owners. Without this delay, the first member to return after a full cluster
  /// restart would take all of them.
  private static final long STARTUP_DELAY_NANOS = 3_000_000_000L;

  /// Rate-limits planning: the minimum time between plans is this value times the number of
  /// resources.
  private static final long NANOS_PER_RESOURCE = 1_000;

  /// After this time, a member that failed to start a resource may be tried again.
  private static final long RETRY_FAILED_NANOS = 30_000_000_000L;

  private static final long NEVER = Long.MAX_VALUE;

  /// The prefix of this class's write subjects. A *subject* is a label for what a write changes,
  /// here a resource. Only one write per subject is in flight at a time.
  static final String SUBJECT = "place ";

  /// The planning state of one type.
  private static final class TypeState {
    boolean changed = true;

    /// The number of rebalancing moves still to write. Only some of a plan's moves are written at a
    /// time, so later plans must keep rebalancing until this is 0.
    int rebalanceMovesLeft;

    // The earliest time for the next plan.
    long planNanos;
    long balanceNanos = NEVER;
    long retryFailedNanos = NEVER;
    // The revision of the last explicit rebalancing request that was handled.
    long balanceRequest;
    int hosts;
    final SortedMap<String, Planner.Move> moves = new TreeMap<>();

    /// The writes in flight: for each resource, the revision that its write expects.
    final SortedMap<String, Long> inFlight = new TreeMap<>();
  }

  private final Inventory inventory;
  private final Map<String, Strategy> strategies;
  private final Hosting hosting;
  private final SortedMap<String, TypeState> typeStates = new TreeMap<>();

  /// The subjects of the writes whose outcome is unknown.
  private final Set<String> writesInDoubt = new TreeSet<>();

  /// @param strategies the user's custom strategies, by type
  Placing(Inventory inventory, Map<String, Strategy> strategies, Hosting hosting) {
    this.inventory = inventory;
    this.strategies = strategies;
    this.hosting = hosting;
  }

  void onChange(Inventory.Change change) {
    switch (change) {
      case Inventory.Change.OfResource(String name, String type) -> {
        Kept stored = inventory.resource(name);
        if (stored == null || needsPlacement(stored.resource())) {
          stateOf(type).changed = true;
        }
      }
      case Inventory.Change.OfHost(String type) -> {
        // A host with the empty type name is an agent (a standalone server). Agents can host or
        // decide for any type, so all types need a new plan.
        if (type.isEmpty()) {
          typeStates.values().forEach(state -> state.changed = true);
        } else {
          stateOf(type).changed = true;
        }
      }
      case Inventory.Change.OfType(String type) -> stateOf(type).changed = true;
      case Inventory.Change.Unknown _ -> {}
    }
  }

  private TypeState stateOf(String type) {
    return typeStates.computeIfAbsent(type, _ -> new TypeState());
  }

  /// Whether a new plan might have to move the resource.
  private boolean needsPlacement(Resource resource) {
    StoredHost assignedHost = inventory.hostsOf(resource.spec().type()).get(resource.place());
    return resource.ending()
        || !isOwned(resource)
        || assignedHost == null
        || assignedHost.host().draining()
        || !resource.refused().isEmpty();
  }

  /// Makes the plans that are due, and writes their moves. Called after each change in the store.
  void review(long nowNanos, Duty.Writes writes) {
    for (String type : inventory.types()) {
      Inventory.Decider decider = inventory.decider(type).orElse(null);
      if (decider == null || !decider.host().host().id().equals(hosting.self())) {
        continue;
      }
      TypeState state = stateOf(type);
      forgetFinishedWrites(nowNanos, state, writes);
      scheduleRebalance(nowNanos, type, state, writes);
      long dueNanos =
          Math.max(
              state.planNanos,
              state.changed ? nowNanos : Math.min(state.balanceNanos, state.retryFailedNanos));
      if (dueNanos <= nowNanos && nowNanos < startupDelayEndNanos() && hasOrphans(type)) {
        dueNanos = startupDelayEndNanos();
      }
      if (dueNanos <= nowNanos
          && state.inFlight.isEmpty()
          && hosting.isAnnounced(decider.host().host())) {
        plan(nowNanos, type, state);
        dueNanos = Math.min(state.balanceNanos, state.retryFailedNanos);
      }
      if (dueNanos > nowNanos) {
        writes.wakeAt(dueNanos);
      }
      if (!state.changed || nowNanos < state.planNanos) {
        writeMoves(writes, decider, type, state);
      }
    }
  }

  private long startupDelayEndNanos() {
    return hosting.sinceNanos() + STARTUP_DELAY_NANOS;
  }

  /// Whether any resource has lost its owner.
  private boolean hasOrphans(String type) {
    return inventory.ofType(type).values().stream()
        .anyMatch(each -> each.epoch() > 0 && !isOwned(each));
  }

  /// Forgets the writes that are no longer in flight. If a write's outcome is unknown and its
  /// resource is still unchanged, invalidates the write by changing this member's host key.
  private void forgetFinishedWrites(long nowNanos, TypeState state, Duty.Writes writes) {
    for (Iterator<Map.Entry<String, Long>> each = state.inFlight.entrySet().iterator();
        each.hasNext(); ) {
      Map.Entry<String, Long> write = each.next();
      if (writes.isOver(subject(write.getKey()))) {
        Kept stored = inventory.resource(write.getKey());
        if (writesInDoubt.remove(subject(write.getKey()))
            && stored != null
            && stored.revision() == write.getValue()) {
          hosting.invalidateWrites();
          writes.wakeAt(nowNanos);
        }
        each.remove();
        // The write may have lost to a concurrent one, so plan again. This cannot loop forever,
        // because a plan without moves sends no writes.
        state.changed = true;
      }
    }
  }

  /// Records a write whose outcome is unknown. It may still be executed.
  void onOutcomeUnknown(String subject) {
    writesInDoubt.add(subject);
  }

  private static String subject(String resource) {
    return SUBJECT + resource;
  }

  private void scheduleRebalance(long nowNanos, String type, TypeState state, Duty.Writes writes) {
    int hosts = inventory.hostsOf(type).size();
    if (hosts != state.hosts) {
      state.hosts = hosts;
      state.rebalanceMovesLeft = 0;
      state.balanceNanos = nowNanos + SETTLE_NANOS;
    }
    long requestRevision = inventory.balanceRevision(type);
    if (requestRevision > state.balanceRequest) {
      state.balanceRequest = requestRevision;
      state.balanceNanos = nowNanos;
    } else if (requestRevision > 0 && state.balanceNanos > nowNanos) {
      byte[] key = ResourceKeys.balance(type);
      writes.write(
          "balance " + type,
          new KvMutation.Txn(
              List.of(KvCompare.revisionIs(key, requestRevision)),
              List.of(KvOp.Delete.of(key)),
              List.of()));
    }
  }

  private void plan(long nowNanos, String type, TypeState state) {
    SortedMap<String, Resource> resources = inventory.ofType(type);
    boolean rebalanceDue = state.balanceNanos <= nowNanos;
    if (rebalanceDue) {
      state.balanceNanos = NEVER;
    }
    state.changed = false;
    state.planNanos = nowNanos + resources.size() * NANOS_PER_RESOURCE;
    state.moves.clear();
    Strategy strategy = strategies.getOrDefault(type, inventory.strategy(type));
    for (Planner.Move move :
        Planner.plan(
            inventory.hosts(type),
            state.retryFailedNanos <= nowNanos ? withFailuresCleared(resources) : resources,
            strategy,
            rebalanceDue || state.rebalanceMovesLeft > 0)) {
      state.moves.put(move.resource(), move);
    }
    state.rebalanceMovesLeft =
        rebalanceDue ? state.moves.size() : Math.min(state.rebalanceMovesLeft, state.moves.size());
    state.retryFailedNanos = NEVER;
    resources.forEach((name, resource) -> addToPlan(nowNanos, name, resource, state));
  }

  /// Adds what the planner does not cover: deletions, unfinished moves and retries after failures.
  private void addToPlan(long nowNanos, String name, Resource resource, TypeState state) {
    String place = resource.place();
    StoredHost assignedHost = inventory.hostsOf(resource.spec().type()).get(place);
    if (resource.ending()) {
      state.moves.put(name, new Planner.Move(name, place, "", "it is deleted"));
    } else if (!isOwned(resource) && assignedHost != null && !state.moves.containsKey(name)) {
      // Make the chosen host the owner. Either the old owner died during a move to that host, or
      // the resource was assigned before its type had a handler.
      state.moves.put(name, new Planner.Move(name, place, place, resource.reason()));
    }
    if (!resource.refused().isEmpty() && (assignedHost == null || assignedHost.host().draining())) {
      state.retryFailedNanos = nowNanos + RETRY_FAILED_NANOS;
    }
  }

  /// Returns whether the resource's assignment is still valid. That requires a live owner. It also
  /// requires that no handler (the user's code that runs a resource) was added for its type after
  /// the assignment.
  private boolean isOwned(Resource resource) {
    String type = resource.spec().type();
    return inventory.hostsOf(type).containsKey(resource.owner())
        && resource.runs() == inventory.type(type).handled();
  }

  private static SortedMap<String, Resource> withFailuresCleared(
      SortedMap<String, Resource> resources) {
    SortedMap<String, Resource> cleared = new TreeMap<>();
    resources.forEach(
        (name, each) ->
            cleared.put(name, each.refused().isEmpty() ? each : each.withoutRefusals()));
    return cleared;
  }

  private void writeMoves(
      Duty.Writes writes, Inventory.Decider decider, String type, TypeState state) {
    for (Iterator<Planner.Move> each = state.moves.values().iterator(); each.hasNext(); ) {
      Planner.Move move = each.next();
      Kept stored = inventory.resource(move.resource());
      Resource next =
          stored == null || !stored.resource().place().equals(move.from())
              ? null
              : afterMove(stored, move, type, inventory.tokenAt(writes.revision()));
      if (stored == null || next == null) {
        each.remove(); // The move is done or obsolete.
        continue;
      }
      if (!writes.free(subject(move.resource()))) {
        return;
      }
      // Use the store's space reserve, so that resources can move even when the store is full.
      writes.write(
          subject(move.resource()),
          TxnCommand.Urgent.of(
              conditions(decider, move.resource(), stored, type),
              operations(move.resource(), next)));
      state.inFlight.put(move.resource(), stored.revision());
      state.rebalanceMovesLeft = Math.max(0, state.rebalanceMovesLeft - 1);
      each.remove();
    }
  }

  /// Returns the conditions under which a move may be written: nothing that it was based on has
  /// changed. If the owner seems to be gone, the store must confirm that too, because a watch may
  /// report a resource before it reports the owner's host record.
  private List<KvCompare> conditions(
      Inventory.Decider decider, String name, Kept stored, String type) {
    List<KvCompare> conditions = new ArrayList<>();
    StoredHost self = decider.host();
    conditions.add(
        KvCompare.revisionIs(ResourceKeys.host(decider.key(), self.host().id()), self.revision()));
    conditions.add(KvCompare.revisionIs(ResourceKeys.resource(name), stored.revision()));
    conditions.add(
        KvCompare.revisionIs(ResourceKeys.type(type), inventory.keptType(type).revision()));
    String owner = stored.resource().owner();
    if (stored.resource().runs() && inventory.host(type, owner) == null) {
      conditions.add(KvCompare.absent(ResourceKeys.host(type, owner)));
    }
    return conditions;
  }

  private static List<KvOp> operations(String name, Resource next) {
    byte[] key = ResourceKeys.resource(name);
    return next.ending() && next.owner().isEmpty()
        ? List.of(KvOp.Delete.of(key), KvOp.Delete.of(ResourceKeys.state(name)))
        : List.of(new KvOp.Put(key, ResourceKeys.RESOURCES.encode(next)));
  }

  /// Returns the resource's record after the move, or null if nothing needs to be written. An empty
  /// host id means that there is no owner or no target.
  ///
  /// @param stored the resource's current record, with its revisions in the store
  /// @param tokenBound an upper bound on the fencing tokens issued so far
  private @Nullable Resource afterMove(
      Kept stored, Planner.Move move, String type, long tokenBound) {
    Resource current = stored.resource();
    boolean handled = inventory.type(type).handled();
    boolean owned = isOwned(current);
    boolean runs = handled && owned;
    if (current.ending()) {
      return runs ? null : stored.ownedBy("", false, move.reason(), tokenBound);
    }
    if (move.to().isEmpty()) {
      boolean unchanged = current.owner().isEmpty() && current.reason().equals(move.reason());
      return owned || unchanged ? null : stored.ownedBy("", false, move.reason(), tokenBound);
    }
    boolean stays = owned && current.owner().equals(move.to());
    if (stays && current.target().isEmpty()) {
      return null;
    }
    if (runs) {
      return current.movingTo(stays ? "" : move.to(), move.reason());
    }
    // If an application (a "program") has registered a handler for the type since the resource was
    // assigned, record that as the reason for the move.
    boolean gainedHandler = handled && !current.runs() && !current.owner().isEmpty();
    String reason = gainedHandler ? "programs run its type now" : move.reason();
    return stored.ownedBy(move.to(), handled, reason, tokenBound);
  }
}
