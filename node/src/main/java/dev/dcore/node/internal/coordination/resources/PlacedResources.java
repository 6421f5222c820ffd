package dev.dcore.node.internal.coordination.resources;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.recipes.resources.Inventory;
import dev.dcore.kernel.internal.recipes.resources.Inventory.Kept;
import dev.dcore.kernel.internal.recipes.resources.Planner;
import dev.dcore.kernel.internal.recipes.resources.ResourceDuty;
import dev.dcore.kernel.internal.recipes.resources.ResourceKeys;
import dev.dcore.kernel.internal.recipes.resources.ResourceTransactions;
import dev.dcore.kernel.resources.Host;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.resources.ResourceType;
import dev.dcore.kernel.resources.Strategy;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.ResourceHandler;
import dev.dcore.node.ResourceView;
import dev.dcore.node.Resources;
import dev.dcore.node.internal.base.Names;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Implements the public [Resources] handle. It creates, moves and deletes resources with
/// transactions on the store, and waits until their owners have acted on the change.
///
/// Reads use the *directory*, this node's view of all resources, which a watch on the store keeps
/// up to date. A `Kept` is a resource's stored record together with its revisions. In that record,
/// an empty owner or target means that there is none.
public final class PlacedResources extends Resources {
  /// How long to wait for a new resource to get an owner.
  private static final Duration PLACEMENT_TIMEOUT = Duration.ofSeconds(10);

  /// How long a move waits for the target member to announce that it accepts the resource's type.
  private static final long HOST_WAIT_NANOS = 3_000_000_000L;

  /// Caps the wait for a move, so that the reply comes before an admin API client times out.
  private static final Duration MOVE_MAX = Duration.ofSeconds(45);

  private final NodeContext context;
  private final Scheduler scheduler;
  private final ResourceHost host;
  private final ResourceDirectory directory;
  private final KvStore store;
  private final ResourceCalls calls;

  /// Serializes creations under a quota, because concurrent ones would conflict.
  private final ReentrantLock quotaLock = new ReentrantLock();

  PlacedResources(NodeContext context, ResourceHost host, ResourceCalls calls) {
    this.context = context;
    this.scheduler = context.scheduler();
    this.host = host;
    this.directory = host.directory();
    this.store = host.store();
    this.calls = calls;
  }

  @Override
  public void type(String type, ResourceHandler handler, long capacity) {
    ResourceSpec _ = ResourceSpec.of(type);
    host.offer(type, handler, capacity);
  }

  @Override
  public void takeAnyWhenUsed() {
    host.offerAnyWhenUsed();
  }

  @Override
  public void strategy(String type, Strategy strategy) {
    host.strategy(type, strategy);
  }

  @Override
  public ResourceView create(String name, ResourceSpec spec)
      throws KvStoreFailed, InterruptedException {
    String _ = Names.require("the name of a resource", name);
    long revision = insert(name, spec.madeBy(context.name()));
    directory.awaitReached(revision);
    // Also wait for the resource itself to appear. A watch that coalesces changes can reach the
    // revision before it has reported the new resource.
    directory.awaitUntil(() -> directory.get(name) != null, PLACEMENT_TIMEOUT);
    // Wait until the resource has started on an owner, or the planner has recorded why it has none.
    Kept placed =
        await(
            name,
            PLACEMENT_TIMEOUT,
            current ->
                isStarted(name, current)
                    && !(current.resource().owner().isEmpty()
                        && current.resource().reason().isEmpty()));
    if (placed == null) {
      throw new KvStoreFailed(ErrorCode.CONFLICT, "the resource was deleted concurrently");
    }
    return view(name, placed);
  }

  /// Writes the new resource, and returns the revision of that write.
  private long insert(String name, ResourceSpec spec) throws KvStoreFailed, InterruptedException {
    while (true) {
      Inventory.KeptType type = queryInventory(inventory -> inventory.keptType(spec.type()));
      long revision =
          type.type().quota() > 0
              ? insertWithinQuota(name, spec)
              : host.execute(ResourceTransactions.create(name, spec, type));
      if (revision > 0) {
        return revision;
      }
      if (StoreCalls.get(store, ResourceKeys.resource(name)).isPresent()) {
        throw new KvStoreFailed(ErrorCode.CONFLICT, "the resource " + name + " already exists");
      }
      // The type's settings changed concurrently. Let the directory catch up, and retry.
      Optional<KvItem> current = StoreCalls.get(store, ResourceKeys.type(spec.type()));
      directory.awaitReached(current.map(KvItem::revision).orElse(0L));
    }
  }

  /// Creates a resource whose type has a quota.
  ///
  /// @return the revision, or 0 if the name is taken or the type has changed
  private long insertWithinQuota(String name, ResourceSpec spec)
      throws KvStoreFailed, InterruptedException {
    quotaLock.lockInterruptibly();
    try {
      Inventory.KeptType type = queryInventory(inventory -> inventory.keptType(spec.type()));
      directory.awaitReached(type.revision()); // Now all earlier creations are visible.
      long quota = type.type().quota();
      if (quota > 0 && count(spec.type()) >= quota) {
        throw new KvStoreFailed(
            ErrorCode.LIMIT_EXCEEDED, "the quota allows only " + quota + " of type " + spec.type());
      }
      long revision = host.execute(ResourceTransactions.create(name, spec, type));
      directory.awaitReached(revision);
      return revision;
    } finally {
      quotaLock.unlock();
    }
  }

  private long count(String type) throws KvStoreFailed, InterruptedException {
    if (store.guarantees().watches() == Guarantees.Watches.EVERY_CHANGE) {
      return queryInventory(inventory -> inventory.ofType(type).size());
    }
    // A watch that coalesces changes can report the update of the type before the new resource. The
    // directory's count could then be too low, so read the store instead.
    ResourceDuty fresh = new ResourceDuty(_ -> {});
    StoreCalls.list(store, ResourceKeys.resource("")).forEach(fresh::onKey);
    return fresh.inventory().ofType(type).size();
  }

  @Override
  public void delete(String name) throws KvStoreFailed, InterruptedException {
    long revision = change(name, stored -> ResourceTransactions.delete(name, stored));
    Duration step = Duration.ofSeconds(1);
    for (Duration left = handoverTimeout(); ; left = left.minus(step)) {
      // Wait until the record is gone, or belongs to a new resource with the same name.
      Kept remaining = await(name, step, current -> current.created() > revision);
      if (remaining == null || remaining.created() >= revision) {
        return;
      }
      if (left.compareTo(step) <= 0) {
        String owner = Host.nameOf(remaining.resource().owner());
        throw new KvStoreFailed(
            ErrorCode.INDETERMINATE, owner + " has not stopped the resource yet");
      }
      // Once the last host of a type has gone, no member may be left to carry out the order.
      String type = remaining.resource().spec().type();
      if (queryInventory(inventory -> inventory.hosts(type).isEmpty())) {
        long _ = host.execute(ResourceTransactions.deleteOrphan(name, remaining));
      }
    }
  }

  /// Returns the time allowed for an owner to stop a resource and for the next to start it.
  private Duration handoverTimeout() {
    Duration time = PLACEMENT_TIMEOUT.plusNanos(context.orderlyStop().timeoutNanos());
    return time.compareTo(MOVE_MAX) < 0 ? time : MOVE_MAX;
  }

  @Override
  public ResourceView move(String name, String member) throws KvStoreFailed, InterruptedException {
    Kept stored = requireResource(name);
    String type = stored.resource().spec().type();
    Host to = awaitHost(type, member);
    if (stored.resource().owner().equals(to.id()) && stored.resource().target().isEmpty()) {
      return view(name, stored);
    }
    for (Planner.Option option : options(name)) {
      // Two targets are allowed even if the planner rules them out: a member on which the resource
      // failed before, and its current owner.
      boolean exempt =
          stored.resource().refused().contains(to.id())
              || stored.resource().owner().equals(to.id());
      if (option.host().equals(to) && !option.refusal().isEmpty() && !exempt) {
        throw new KvStoreFailed(ErrorCode.FAILED_PRECONDITION, option.refusal());
      }
    }
    long token = queryInventory(inventory -> inventory.tokenAt(directory.reached()));
    long revision =
        change(
            name,
            current ->
                ResourceTransactions.move(name, current, to.id(), "it was moved there", token));
    directory.require(() -> !isOlder(name, revision));
    Kept moved =
        await(
            name,
            handoverTimeout(),
            current -> current.resource().target().isEmpty() && isStarted(name, current));
    if (moved == null) {
      throw new KvStoreFailed(ErrorCode.CONFLICT, "the resource was deleted during the move");
    }
    return requireMovedTo(view(name, moved), member);
  }

  private boolean isOlder(String name, long revision) {
    Kept current = directory.get(name);
    return current != null && current.revision() < revision;
  }

  private static ResourceView requireMovedTo(ResourceView current, String member)
      throws KvStoreFailed {
    if (current.target().equals(member)) {
      throw new KvStoreFailed(
          ErrorCode.INDETERMINATE,
          "the resource is still moving from %s to %s: a handler or request is still running"
              .formatted(current.owner(), member));
    }
    if (!current.owner().equals(member)) {
      String place =
          current.owner().isEmpty()
              ? "the resource has no owner"
              : "the resource is on " + current.owner();
      throw new KvStoreFailed(ErrorCode.FAILED_PRECONDITION, place + ": " + current.reason());
    }
    return current;
  }

  /// Returns the member's registration as a host for this resource type. Waits briefly for the
  /// registration to appear, because the member may have only just added its handler.
  private Host awaitHost(String type, String member) throws KvStoreFailed, InterruptedException {
    long deadlineNanos = scheduler.nanoTime() + HOST_WAIT_NANOS;
    while (true) {
      Optional<Host> found = queryInventory(inventory -> inventory.newestHost(type, member));
      if (found.isPresent()) {
        return found.get();
      }
      if (scheduler.nanoTime() > deadlineNanos) {
        throw new KvStoreFailed(
            ErrorCode.FAILED_PRECONDITION, member + " takes no resources of type " + type);
      }
      scheduler.sleep(ResourceDirectory.RECHECK);
    }
  }

  /// Whether the resource is running on its owner, or has no owner or handler to wait for.
  private boolean isStarted(String name, Kept current) {
    String owner = current.resource().owner();
    return owner.isEmpty() || !current.resource().runs() || calls.isRunning(name, owner);
  }

  /// Applies a change, retrying on conflicts, and returns the revision of the write.
  private long change(String name, Function<Kept, KvMutation.Txn> toTransaction)
      throws KvStoreFailed, InterruptedException {
    while (true) {
      Kept current = requireResource(name);
      long revision = host.execute(toTransaction.apply(current));
      if (revision > 0) {
        return revision;
      }
      directory.awaitChange(name, current, ResourceDirectory.RECHECK);
    }
  }

  @Override
  public void rebalance() throws KvStoreFailed, InterruptedException {
    for (String type : queryInventory(inventory -> List.copyOf(inventory.types()))) {
      KvAnswer _ =
          StoreCalls.await(store.execute(ResourceTransactions.balance(type)), KvAnswer.class);
    }
  }

  /// Returns the moves that [#rebalance] would make.
  List<Planner.Move> planned() throws KvStoreFailed, InterruptedException {
    return directory.query(
        duty -> {
          Inventory inventory = duty.inventory();
          List<Planner.Move> moves = new ArrayList<>();
          for (String type : inventory.types()) {
            moves.addAll(
                Planner.plan(
                    inventory.hosts(type), inventory.ofType(type), duty.strategyOf(type), true));
          }
          return moves;
        });
  }

  @Override
  public ResourceType configure(String type, UnaryOperator<ResourceType> change)
      throws KvStoreFailed, InterruptedException {
    ResourceSpec _ = ResourceSpec.of(type);
    byte[] key = ResourceKeys.type(type);
    Backoff backoff = scheduler.backoff(Duration.ofMillis(10), Duration.ofMillis(200));
    while (true) {
      Inventory.KeptType current = queryInventory(inventory -> inventory.keptType(type));
      ResourceType next = change.apply(current.type());
      if (Strategy.named(next.strategy()) == null) {
        throw new IllegalArgumentException(
            "there is no strategy \"" + next.strategy() + "\"; there are: " + Strategy.NAMES);
      }
      KvOp put = new KvOp.Put(key, ResourceKeys.TYPES.encode(next));
      KvCompare unchanged = KvCompare.revisionIs(key, current.revision());
      long revision = host.execute(new KvMutation.Txn(List.of(unchanged), List.of(put), List.of()));
      if (revision > 0) {
        directory.awaitReached(revision);
        return next;
      }
      scheduler.sleep(backoff.next());
    }
  }

  @Override
  public List<ResourceView> list() throws KvStoreFailed, InterruptedException {
    return directory.all().entrySet().stream()
        .map(each -> view(each.getKey(), each.getValue()))
        .toList();
  }

  @Override
  public Optional<ResourceView> find(String name) throws KvStoreFailed, InterruptedException {
    return Optional.ofNullable(directory.all().get(name)).map(stored -> view(name, stored));
  }

  @Override
  public Optional<ResourceView> ofKey(String type, String key)
      throws KvStoreFailed, InterruptedException {
    Map<String, Kept> all = directory.all();
    return directory
        .nameOf(type, key)
        .flatMap(name -> Optional.ofNullable(all.get(name)).map(stored -> view(name, stored)));
  }

  @Override
  public List<Planner.Option> options(String name) throws KvStoreFailed, InterruptedException {
    String type = requireResource(name).resource().spec().type();
    return directory.query(
        duty ->
            Planner.options(
                duty.inventory().hosts(type),
                duty.inventory().ofType(type),
                duty.strategyOf(type),
                name));
  }

  private Kept requireResource(String name) throws KvStoreFailed, InterruptedException {
    Kept stored = directory.all().get(name);
    if (stored == null) {
      throw new NoSuchElementException("there is no resource " + name);
    }
    return stored;
  }

  private <T> T queryInventory(Function<Inventory, T> query)
      throws KvStoreFailed, InterruptedException {
    return directory.query(duty -> query.apply(duty.inventory()));
  }

  /// Waits until a resource meets a condition, or the timeout expires.
  ///
  /// @return its latest record, or null if it was deleted
  private @Nullable Kept await(String name, Duration maxWait, Predicate<Kept> condition)
      throws InterruptedException {
    long deadlineNanos = scheduler.nanoTime() + maxWait.toNanos();
    while (true) {
      Kept current = directory.get(name);
      if (current == null || condition.test(current) || scheduler.nanoTime() - deadlineNanos > 0) {
        return current;
      }
      directory.awaitChange(name, current, ResourceDirectory.RECHECK);
    }
  }

  @Override
  public <A> CompletableFuture<A> request(
      String resource, String name, Object message, Class<A> answer, Duration timeout) {
    return calls.request(resource, name, message, answer, timeout);
  }

  /// Checks that the store is reachable. If it is not, this node's view may be stale.
  void requireFresh() throws KvStoreFailed, InterruptedException {
    // A linearizable read of an arbitrary key proves that the store is reachable.
    KvQuery any = new KvQuery.Get(ResourceKeys.type("any"), 0);
    var _ = directory.await(store.ask(any, ReadLevel.LINEARIZABLE));
  }

  private static ResourceView view(String name, Kept stored) {
    return new ResourceView(
        name,
        stored.resource().spec(),
        Host.nameOf(stored.resource().owner()),
        Host.nameOf(stored.resource().target()),
        stored.fencingToken(),
        stored.resource().reason());
  }
}
