package dev.dcore.node;

import dev.dcore.io.coordinators.Control;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.coordinators.Duty;
import dev.dcore.kernel.coordinators.Guarantees;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.resources.Host;
import dev.dcore.kernel.resources.Inventory;
import dev.dcore.kernel.resources.Inventory.Kept;
import dev.dcore.kernel.resources.Orders;
import dev.dcore.kernel.resources.Planner;
import dev.dcore.kernel.resources.ResourceDuty;
import dev.dcore.kernel.resources.ResourceEffect;
import dev.dcore.kernel.resources.ResourceKeys;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.resources.ResourceType;
import dev.dcore.kernel.resources.Strategy;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.context.Names;
import dev.dcore.node.context.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Things that one node of the cluster each owns, such as rooms, shards or ranges of keys. The
/// cluster chooses the nodes, and chooses anew when they come, go or drain. Thread-safe.
///
/// ```java
/// node.resources().type("room", new RoomHandler());
/// node.resources().create("room-7", ResourceSpec.of("room"));
/// String answer = node.resources().request("room-7", new Join("ann"), String.class, timeout).join();
/// ```
///
/// All that is here needs the replicated store of the nodes, or their other coordinator.
public final class Resources {
  private static final Logger LOG = LoggerFactory.getLogger(Resources.class);

  private static final Duration PLACED = Duration.ofSeconds(10);

  private static final long AGAIN_MILLIS = 50;

  /// For what no change of a resource announces, and what takes milliseconds.
  private static final long SOON_MILLIS = 5;

  /// A node that stops does not wait longer for another to take its next resource, and a move not
  /// for a node to offer itself.
  private static final long STUCK_NANOS = 3_000_000_000L;

  /// A move is reported as unfinished before a client of the admin API gives up.
  private static final Duration MOVE_MAX = Duration.ofSeconds(45);

  private final Node node;
  private final LinearizableStore store;
  private final ResourceDuty duty = new ResourceDuty(this::onEffect);
  private final CompletableFuture<Boolean> known = new CompletableFuture<>();
  private final ConcurrentSkipListMap<String, Kept> all = new ConcurrentSkipListMap<>();
  private final ResourceRuns runs;
  private final Control control;
  private final ResourceCalls calls;

  /// Done once, when there is a resource.
  private final AtomicReference<@Nullable Runnable> whenUsed = new AtomicReference<>();

  /// Notified of each change.
  private final Object changes = new Object();

  /// Creations under a quota follow each other: of those at one time only one would succeed.
  private final ReentrantLock counting = new ReentrantLock();

  /// The revision of the store that the duty has reached.
  private volatile long reached;

  /// Whether a resource has changed since the last review; a reading in pages tells of that after
  /// its revision. Used on the duty's thread.
  private boolean changed;

  Resources(Node node, LinearizableStore store) {
    this.node = node;
    this.store = store;
    this.runs = new ResourceRuns(this, store.store(), node.orderlyStop(), node.dataDirectory());
    this.control = store.control(ResourceKeys.ALL, following());
    this.calls = new ResourceCalls(node, this, runs);
  }

  private Duty following() {
    return new Duty() {
      @Override
      public void onKey(KvItem item) {
        duty.onKey(item);
      }

      @Override
      public void onFailure(String subject, String reason, boolean unknown) {
        duty.onFailure(subject, reason, unknown);
      }

      @Override
      public void review(long nowNanos, Writes writes) {
        duty.review(nowNanos, writes);
        if (changed || reached != writes.revision()) {
          changed = false;
          reached = writes.revision();
          wake();
        }
        known.complete(true);
      }
    };
  }

  private boolean run(Runnable step) {
    return control.run(step);
  }

  private void onEffect(ResourceEffect effect) {
    if (effect instanceof ResourceEffect.Changed(String name, Kept kept)) {
      changed = true;
      if (kept == null) {
        all.remove(name);
        runs.onDeleted(name);
      } else {
        all.put(name, kept);
        Runnable first = whenUsed.getAndSet(null);
        if (first != null) {
          Scheduler.SYSTEM.execute(first);
        }
      }
    } else {
      runs.onEffect(effect);
    }
  }

  private void wake() {
    synchronized (changes) {
      changes.notifyAll();
    }
  }

  // --------------------------------------------------------------------------------------- hosting

  /// From now on this node runs resources of a type.
  ///
  /// @throws IllegalArgumentException when the type has a handler here already
  public void type(String type, ResourceHandler handler) {
    type(type, handler, 0);
  }

  /// As [#type(String, ResourceHandler)], up to a sum of weights.
  ///
  /// @param capacity 0 for any
  public void type(String type, ResourceHandler handler, long capacity) {
    ResourceSpec _ = ResourceSpec.of(type);
    runs.handle(type, handler);
    offer(type, capacity);
  }

  /// From now on the cluster may choose this node for resources that no program runs.
  public void takeAny() {
    offer("", 0);
  }

  /// As [#takeAny], from when there is a resource: until then it costs nothing.
  public void takeAnyWhenUsed() {
    whenUsed.set(this::takeAny);
    if (!all.isEmpty() && whenUsed.getAndSet(null) != null) {
      takeAny();
    }
  }

  private void offer(String type, long capacity) {
    Metadata tags = Metadata.of(node.tags());
    boolean _ =
        run(
            () -> {
              boolean draining = node.phase() == Phase.DRAINING || node.orderlyStop().hasBegun();
              duty.describe(node.name(), tags, draining);
              duty.offer(type, capacity);
            });
    if (control.takePart()) {
      var _ = node.cluster().report("resources", this::owned);
    }
  }

  /// Number of resources that this node has, for [Cluster#overview].
  long owned() {
    return all.values().stream()
        .filter(kept -> Host.nameOf(kept.resource().owner()).equals(node.name()))
        .count();
  }

  /// Places resources of a type by a rule of your own. All nodes that run this type are to have the
  /// same one: the oldest of them decides.
  public void strategy(String type, Strategy strategy) {
    Strategy guarded =
        question -> {
          try {
            return Objects.requireNonNull(strategy.choose(question), "it chose no member");
          } catch (RuntimeException e) {
            LOG.warn("the strategy for {} failed for {}", type, question.name(), e);
            return Strategy.LEAST.choose(question);
          }
        };
    boolean _ = run(() -> duty.strategy(type, guarded));
  }

  /// This node's tags or phase have changed.
  void describe(Metadata tags, boolean draining) {
    boolean _ = run(() -> duty.describe(node.name(), tags, draining));
  }

  /// Whether no other node has what this one got in a session, as far as its clock runs right.
  ///
  /// @param owner the id that it had then
  boolean lasts(String owner) {
    return control.lasts() && owner.endsWith("~" + Long.toHexString(control.lease()));
  }

  /// Tells the duty that a handler has returned.
  void done(String name, String failure, byte @Nullable [] state) {
    boolean _ = run(() -> duty.done(name, failure, state));
  }

  void giveUp(String name, String why) {
    boolean _ = run(() -> duty.giveUp(name, why.isBlank() ? "it says no reason" : why));
  }

  void save(OwnedResource resource, byte[] state) throws KvStoreFailed, InterruptedException {
    String name = resource.name();
    byte[] stateKey = ResourceKeys.state(name);
    resource.saving.lockInterruptibly();
    try {
      while (true) {
        Kept kept = all.get(name);
        if (kept == null || kept.fencingToken() != resource.fencingToken() || !resource.held()) {
          throw new KvStoreFailed(node.name() + " does not own " + name + " now", false);
        }
        if (resource.savedRevision < 0) {
          KvItem last = runs.saved(name);
          resource.savedRevision = last == null ? 0 : last.revision();
        }
        List<KvCompare> unchanged =
            List.of(
                KvCompare.revisionIs(ResourceKeys.resource(name), kept.revision()),
                // Else one that was not answered could come after this one.
                KvCompare.revisionIs(stateKey, resource.savedRevision));
        resource.savedRevision = -1;
        KvOp put = new KvOp.Put(stateKey, state);
        long saved = execute(new KvMutation.Txn(unchanged, List.of(put), List.of()));
        if (saved > 0) {
          resource.savedRevision = saved;
          resource.unstored = null;
          return;
        }
        awaitUntil(() -> !kept.equals(all.get(name)), AGAIN_MILLIS);
      }
    } finally {
      resource.saving.unlock();
    }
  }

  /// @return the revision, or 0 when something had changed
  private long execute(KvMutation.Txn change) throws KvStoreFailed, InterruptedException {
    KvAnswer.Decided decided =
        StoreCalls.await(store.store().execute(change), KvAnswer.Decided.class);
    return decided.succeeded() ? decided.revision() : 0;
  }

  /// Lets others take over what this node owns, and returns when all its resources have stopped.
  /// What none takes keeps its state. An interrupt says that the time is over: it is passed on to
  /// the handlers, and is still set afterwards.
  void close() {
    describe(Metadata.of(node.tags()), true);
    boolean late = false;
    boolean stopping = false;
    // Before this node knows of any resource it runs none.
    for (boolean done = !known.isDone(); !done; ) {
      try {
        if (!stopping && !late) {
          awaitTakenOver();
        }
        stopping = stopping || run(duty::close);
        awaitReleased();
        keepUnstored();
        done = true;
      } catch (InterruptedException _) {
        LOG.warn("{} has not handed all resources over in time: states may be lost", node.name());
        late = true;
        runs.cutShort();
      } catch (KvStoreFailed | IllegalStateException e) {
        LOG.debug("the node is gone before it has handed its resources over", e);
        done = true;
      }
    }
    control.close();
    if (late) {
      Thread.currentThread().interrupt();
    }
  }

  /// Whether [#close] would wait for the calling thread.
  boolean awaitsCaller() {
    return runs.runsCaller();
  }

  /// Resources answer requests until their next owners are prepared. Half of the time is kept for
  /// stopping the rest.
  private void awaitTakenOver() throws KvStoreFailed, InterruptedException {
    long last = System.nanoTime();
    long end = last + node.orderlyStop().nanosLeft() / 2;
    int fewest = Integer.MAX_VALUE;
    while (true) {
      int left = look(_ -> duty.leaving());
      long now = System.nanoTime();
      if (left < fewest) {
        fewest = left;
        last = now;
      }
      if (left == 0 || now - end > 0 || now - last > STUCK_NANOS) {
        return;
      }
      awaitUntil(() -> false, AGAIN_MILLIS);
    }
  }

  private void awaitReleased() throws KvStoreFailed, InterruptedException {
    boolean waited = false;
    while (look(_ -> duty.held()) > 0) {
      waited = true;
      awaitUntil(() -> false, SOON_MILLIS);
    }
    if (waited && !control.lasts()) {
      LOG.warn("{} stops without the store: resources go on from their saved states", node.name());
    }
  }

  /// This node still owns these resources, so no other has stored a state of them.
  private void keepUnstored() throws KvStoreFailed, InterruptedException {
    for (Map.Entry<String, byte[]> state : look(_ -> duty.unstored()).entrySet()) {
      Kept kept = all.get(state.getKey());
      if (kept != null) {
        runs.keepUnstored(state.getKey(), kept, state.getValue());
      }
    }
  }

  // ---------------------------------------------------------------------------------------- orders

  /// Makes a resource, and waits until a node has it.
  ///
  /// @param name 1 to 200 characters, unlike that of any other resource
  /// @throws IllegalArgumentException when the name is not legal
  /// @throws KvStoreFailed when there is one of this name already, and when its type may have no
  ///   more
  public ResourceView create(String name, ResourceSpec spec)
      throws KvStoreFailed, InterruptedException {
    String _ = Names.require("the name of a resource", name);
    long revision = insert(name, spec.madeBy(node.name()));
    awaitReached(revision);
    // A watch that skips changes tells of it later.
    awaitUntil(() -> all.containsKey(name), PLACED.toMillis());
    Kept made =
        await(
            name,
            PLACED,
            now ->
                isStarted(name, now)
                    && !(now.resource().owner().isEmpty() && now.resource().reason().isEmpty()));
    if (made == null) {
      throw new KvStoreFailed("it was deleted at once", false);
    }
    return ResourceView.of(name, made);
  }

  /// @return the revision
  private long insert(String name, ResourceSpec spec) throws KvStoreFailed, InterruptedException {
    while (true) {
      Inventory.KeptType type = look(inventory -> inventory.keptType(spec.type()));
      long revision =
          type.type().quota() > 0
              ? insertCounted(name, spec)
              : execute(Orders.create(name, spec, type));
      if (revision > 0) {
        return revision;
      }
      if (StoreCalls.get(store.store(), ResourceKeys.resource(name)).isPresent()) {
        throw new KvStoreFailed("there is a resource " + name + " already", false);
      }
      Optional<KvItem> now = StoreCalls.get(store.store(), ResourceKeys.type(spec.type()));
      awaitReached(now.map(KvItem::revision).orElse(0L));
    }
  }

  /// @return the revision, or 0 when the name is taken or the type has changed
  private long insertCounted(String name, ResourceSpec spec)
      throws KvStoreFailed, InterruptedException {
    counting.lockInterruptibly();
    try {
      Inventory.KeptType type = look(inventory -> inventory.keptType(spec.type()));
      awaitReached(type.revision()); // Now all that were made up to that write are known.
      long quota = type.type().quota();
      if (quota > 0 && count(spec.type()) >= quota) {
        throw new KvStoreFailed("there may be only " + quota + " of type " + spec.type(), false);
      }
      long revision = execute(Orders.create(name, spec, type));
      awaitReached(revision);
      return revision;
    } finally {
      counting.unlock();
    }
  }

  private long count(String type) throws KvStoreFailed, InterruptedException {
    if (store.store().guarantees().watches() == Guarantees.Watches.EVERY_CHANGE) {
      return look(inventory -> inventory.ofType(type).size());
    }
    // Such a watch tells of a resource that has changed again later than of its type.
    ResourceDuty fresh = new ResourceDuty(_ -> {});
    StoreCalls.list(store.store(), ResourceKeys.resource("")).forEach(fresh::onKey);
    return fresh.inventory().ofType(type).size();
  }

  /// Waits until this node has heard of a write to the keys of resources, so that it reads its own.
  private void awaitReached(long revision) throws KvStoreFailed, InterruptedException {
    if (!Scheduler.SYSTEM.await(changes, PLACED.toNanos(), () -> reached >= revision)) {
      throw deaf();
    }
  }

  private KvStoreFailed deaf() {
    return new KvStoreFailed("this node does not hear of changes: " + control.trouble(), true);
  }

  /// Deletes a resource, and waits until its owner has stopped it.
  ///
  /// @throws NoSuchElementException when there is none of this name
  public void delete(String name) throws KvStoreFailed, InterruptedException {
    long revision = change(name, kept -> Orders.delete(name, kept));
    Kept left = await(name, stopTime(), now -> now.created() > revision);
    if (left != null && left.created() < revision) {
      String owner = Host.nameOf(left.resource().owner());
      throw new KvStoreFailed(owner + " has not stopped it yet", true);
    }
  }

  /// Time for an owner to stop a resource, and for the next one to start it.
  private Duration stopTime() {
    Duration time = PLACED.plusNanos(node.orderlyStop().timeoutNanos());
    return time.compareTo(MOVE_MAX) < 0 ? time : MOVE_MAX;
  }

  /// Moves a resource to a node, and waits until that has it. It stays there until there is a
  /// reason to move it.
  ///
  /// @throws NoSuchElementException when there is none of this name
  /// @throws KvStoreFailed when that node cannot have it; an indeterminate one when the move is
  ///   still in progress
  public ResourceView move(String name, String member) throws KvStoreFailed, InterruptedException {
    return move(name, member, stopTime());
  }

  ResourceView move(String name, String member, Duration wait)
      throws KvStoreFailed, InterruptedException {
    Kept kept = present(name);
    String type = kept.resource().spec().type();
    Host to = awaitHost(type, member);
    if (kept.resource().owner().equals(to.id()) && kept.resource().target().isEmpty()) {
      return ResourceView.of(name, kept);
    }
    for (Planner.Option option : options(name)) {
      // One that has failed before is to try again, and its owner may always keep it.
      boolean may =
          kept.resource().refused().contains(to.id()) || kept.resource().owner().equals(to.id());
      if (option.host().equals(to) && !option.refusal().isEmpty() && !may) {
        throw new KvStoreFailed(option.refusal(), false);
      }
    }
    long token = look(inventory -> inventory.tokenAt(reached));
    long revision =
        change(name, now -> Orders.move(name, now, to.id(), "it was moved there", token));
    awaitUntil(() -> !isOlder(name, revision), PLACED.toMillis());
    if (isOlder(name, revision)) {
      throw deaf();
    }
    Kept moved =
        await(name, wait, now -> now.resource().target().isEmpty() && isStarted(name, now));
    if (moved == null) {
      throw new KvStoreFailed("it was deleted meanwhile", false);
    }
    return arrived(ResourceView.of(name, moved), member);
  }

  private boolean isOlder(String name, long revision) {
    Kept now = all.get(name);
    return now != null && now.revision() < revision;
  }

  private static ResourceView arrived(ResourceView now, String member) throws KvStoreFailed {
    if (now.target().equals(member)) {
      throw new KvStoreFailed(
          "it is still moving from %s to %s: a handler or a request has not ended yet"
              .formatted(now.owner(), member),
          true);
    }
    if (!now.owner().equals(member)) {
      String place = now.owner().isEmpty() ? "it has no node now" : "it is on " + now.owner();
      throw new KvStoreFailed(place + ": " + now.reason(), false);
    }
    return now;
  }

  /// A program that has just begun to take a type is known to all a moment later.
  private Host awaitHost(String type, String member) throws KvStoreFailed, InterruptedException {
    long end = System.nanoTime() + STUCK_NANOS;
    while (true) {
      Optional<Host> host = look(inventory -> inventory.newestHost(type, member));
      if (host.isPresent()) {
        return host.get();
      }
      if (System.nanoTime() > end) {
        throw new KvStoreFailed(member + " takes no resources of type " + type, false);
      }
      awaitUntil(() -> false, AGAIN_MILLIS);
    }
  }

  /// Whether its owner runs it, if a program has to.
  private boolean isStarted(String name, Kept now) {
    String owner = now.resource().owner();
    return owner.isEmpty() || !now.resource().runs() || calls.isRunning(name, owner);
  }

  /// @return the revision
  private long change(String name, Function<Kept, KvMutation.Txn> order)
      throws KvStoreFailed, InterruptedException {
    while (true) {
      Kept now = present(name);
      long revision = execute(order.apply(now));
      if (revision > 0) {
        return revision;
      }
      awaitUntil(() -> !Objects.equals(all.get(name), now), AGAIN_MILLIS);
    }
  }

  /// Distributes all resources evenly now, and not only a minute after members have changed.
  public void rebalance() throws KvStoreFailed, InterruptedException {
    for (String type : look(inventory -> List.copyOf(inventory.types()))) {
      KvAnswer _ = StoreCalls.await(store.store().execute(Orders.balance(type)), KvAnswer.class);
    }
  }

  /// The moves that [#rebalance] would lead to.
  public List<Planner.Move> planned() throws KvStoreFailed, InterruptedException {
    return look(
        inventory -> {
          List<Planner.Move> moves = new ArrayList<>();
          for (String type : inventory.types()) {
            for (Planner.Move move :
                Planner.plan(
                    inventory.hosts(type), inventory.ofType(type), duty.strategyOf(type), true)) {
              moves.add(
                  new Planner.Move(
                      move.resource(),
                      Host.nameOf(move.from()),
                      Host.nameOf(move.to()),
                      move.reason()));
            }
          }
          return moves;
        });
  }

  /// Changes the rules of a type, all or some of them.
  ///
  /// @throws IllegalArgumentException when there is no such strategy
  public ResourceType configure(String type, UnaryOperator<ResourceType> change)
      throws KvStoreFailed, InterruptedException {
    ResourceSpec _ = ResourceSpec.of(type);
    byte[] key = ResourceKeys.type(type);
    while (true) {
      Inventory.KeptType now = look(inventory -> inventory.keptType(type));
      ResourceType next = change.apply(now.type());
      if (Strategy.named(next.strategy()) == null) {
        throw new IllegalArgumentException(
            "there is no strategy \"" + next.strategy() + "\"; there are: " + Strategy.NAMES);
      }
      KvOp put = new KvOp.Put(key, ResourceKeys.TYPES.encode(next));
      KvCompare unchanged = KvCompare.revisionIs(key, now.revision());
      long revision = execute(new KvMutation.Txn(List.of(unchanged), List.of(put), List.of()));
      if (revision > 0) {
        awaitReached(revision);
        return next;
      }
      awaitUntil(() -> false, AGAIN_MILLIS);
    }
  }

  // --------------------------------------------------------------------------------------- looking

  /// Resources by name, as far as this node knows.
  public List<ResourceView> list() throws KvStoreFailed, InterruptedException {
    awaitKnown();
    return all.entrySet().stream()
        .map(each -> ResourceView.of(each.getKey(), each.getValue()))
        .toList();
  }

  public Optional<ResourceView> find(String name) throws KvStoreFailed, InterruptedException {
    awaitKnown();
    return Optional.ofNullable(all.get(name)).map(kept -> ResourceView.of(name, kept));
  }

  /// The resource of a type whose range has this key.
  public Optional<ResourceView> ofKey(String type, String key)
      throws KvStoreFailed, InterruptedException {
    awaitKnown();
    for (Map.Entry<String, Kept> each : all.entrySet()) {
      ResourceSpec spec = each.getValue().resource().spec();
      if (spec.type().equals(type) && spec.has(key)) {
        return Optional.of(ResourceView.of(each.getKey(), each.getValue()));
      }
    }
    return Optional.empty();
  }

  /// Nodes that take resources of its type, each with what keeps this one from it. The first is
  /// where it would go if its owner left now.
  ///
  /// @throws NoSuchElementException when there is none of this name
  public List<Planner.Option> options(String name) throws KvStoreFailed, InterruptedException {
    String type = present(name).resource().spec().type();
    return look(
        inventory ->
            Planner.options(
                inventory.hosts(type), inventory.ofType(type), duty.strategyOf(type), name));
  }

  private Kept present(String name) throws KvStoreFailed, InterruptedException {
    awaitKnown();
    Kept kept = all.get(name);
    if (kept == null) {
      throw new NoSuchElementException("there is no resource " + name);
    }
    return kept;
  }

  private void awaitKnown() throws KvStoreFailed, InterruptedException {
    boolean _ = StoreCalls.await(known, PLACED, control::trouble);
  }

  /// Looks at what this node knows of all.
  private <T> T look(Function<Inventory, T> question) throws KvStoreFailed, InterruptedException {
    CompletableFuture<T> answer = new CompletableFuture<>();
    var _ =
        known.thenAccept(
            _ -> {
              if (!run(() -> answer.complete(question.apply(duty.inventory())))) {
                answer.completeExceptionally(new IllegalStateException("the node is stopped"));
              }
            });
    return StoreCalls.await(answer, PLACED, control::trouble);
  }

  /// Waits until a resource is so, or the time is over.
  ///
  /// @return null when it was deleted
  private @Nullable Kept await(String name, Duration most, Predicate<Kept> wanted)
      throws InterruptedException {
    long end = System.nanoTime() + most.toNanos();
    while (true) {
      Kept now = all.get(name);
      if (now == null || wanted.test(now) || System.nanoTime() - end > 0) {
        return now;
      }
      awaitUntil(() -> !Objects.equals(all.get(name), now), AGAIN_MILLIS);
    }
  }

  /// Looks again after each change.
  void awaitUntil(BooleanSupplier done, long millis) throws InterruptedException {
    boolean _ = Scheduler.SYSTEM.await(changes, millis * 1_000_000, done);
  }

  // -------------------------------------------------------------------------------------- requests

  /// Asks the owner of a resource, wherever it is. While the resource moves the request waits.
  ///
  /// @param message an object, or bytes
  /// @return fails with [MessageFailed]; one that is indeterminate may have been handled
  public <A> CompletableFuture<A> request(
      String resource, Object message, Class<A> answer, Duration timeout) {
    return request(resource, Messages.nameOf(message), message, answer, timeout);
  }

  /// As [#request(String, Object, Class, Duration)], of a message with a name of its own.
  public <A> CompletableFuture<A> request(
      String resource, String name, Object message, Class<A> answer, Duration timeout) {
    return calls.request(resource, name, message, answer, timeout);
  }

  /// Asks the store for a sign of life: what this node knows may be old.
  ///
  /// @throws KvStoreFailed when it gives none
  public void requireFresh() throws KvStoreFailed, InterruptedException {
    KvQuery any = new KvQuery.Get(ResourceKeys.type("any"), 0);
    var _ =
        StoreCalls.await(store.store().ask(any, ReadLevel.LINEARIZABLE), PLACED, control::trouble);
  }

  @Nullable Kept knownNow(String name) {
    return all.get(name);
  }

  /// A resource as this node knows it, once it knows any.
  @Nullable Kept known(String name) throws KvStoreFailed, InterruptedException {
    awaitKnown();
    return all.get(name);
  }
}
