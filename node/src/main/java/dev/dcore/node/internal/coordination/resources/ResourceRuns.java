package dev.dcore.node.internal.coordination.resources;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.io.internal.platform.OrderedSet;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.internal.recipes.resources.Inventory.Kept;
import dev.dcore.kernel.internal.recipes.resources.Resource;
import dev.dcore.kernel.internal.recipes.resources.ResourceEffect;
import dev.dcore.kernel.internal.recipes.resources.ResourceKeys;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.ResourceHandler;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the lifecycle of this node's resources (shards). It executes each [ResourceEffect] by
/// calling the `prepare`, `start`, `stop` or `release` method of the user's handler on a separate
/// thread. A `Kept` is a resource's stored record together with its revisions.
final class ResourceRuns {
  private static final Logger LOG = LoggerFactory.getLogger(ResourceRuns.class);

  private final Scheduler scheduler;
  private final ResourceHost host;
  private final KvStore store;
  private final Map<String, ResourceHandler> handlers = new ConcurrentHashMap<>();
  private final Map<String, Ownership> owned = new ConcurrentHashMap<>();

  /// The threads that are in a handler's lifecycle method.
  private final Set<Thread> handlerThreads = new OrderedSet<>();

  private final OrderlyStop shutdown;
  private final UnstoredStates unstored;

  ResourceRuns(NodeContext context, ResourceHost host, KvStore store) {
    this.unstored = new UnstoredStates(context.dataDirectory());
    this.shutdown = context.orderlyStop();
    this.scheduler = context.scheduler();
    this.host = host;
    this.store = store;
  }

  /// Registers the handler for a resource type.
  ///
  /// @throws IllegalArgumentException if the type already has a handler
  void handle(String type, ResourceHandler handler) {
    if (handlers.putIfAbsent(type, handler) != null) {
      throw new IllegalArgumentException("there is a handler for \"" + type + "\" already");
    }
  }

  /// Returns the resource if this node is preparing or running it, and otherwise null.
  @Nullable Ownership owned(String name) {
    return owned.get(name);
  }

  /// Whether the calling thread is in a handler's lifecycle method.
  boolean isHandlerThread() {
    return handlerThreads.contains(Thread.currentThread());
  }

  /// Interrupts the lifecycle calls in progress.
  void interruptHandlers() {
    handlerThreads.forEach(Thread::interrupt);
  }

  ResourceHandler handlerOf(Ownership resource) {
    ResourceHandler handler = handlers.get(resource.spec().type());
    if (handler == null) {
      throw new IllegalStateException("no program here runs " + resource.spec().type());
    }
    return handler;
  }

  private interface LifecycleCall {
    byte @Nullable [] run() throws Exception;
  }

  void onEffect(ResourceEffect effect) {
    switch (effect) {
      case ResourceEffect.Changed(String name, Kept stored) -> {
        if (stored == null) {
          scheduler.execute(() -> unstored.forget(name));
        }
      }
      case ResourceEffect.Prepare(String name, var resource) ->
          run(
              name,
              () -> {
                // A resource that is only being prepared has no owner id and no fencing token yet.
                Ownership ownership = put(name, resource.spec(), "", 0, Fence.NONE);
                warmUp(name);
                handlerOf(ownership).prepare(ownership.handle());
                return null;
              });
      case ResourceEffect.Start(String name, Kept stored, byte[] state) ->
          run(
              name,
              () -> {
                Ownership previous = owned.get(name);
                boolean handedOver = previous != null && previous.isPreparing();
                Ownership ownership = put(name, stored);
                start(
                    ownership, state == null ? initialState(ownership, stored, handedOver) : state);
                return null;
              });
      case ResourceEffect.Stop(String name) -> run(name, () -> stop(name));
      case ResourceEffect.Release(String name) ->
          run(
              name,
              () -> {
                Ownership released = owned.remove(name);
                if (released != null) {
                  released.end();
                  released.stopped();
                  handlerOf(released).release(released.handle());
                }
                return null;
              });
    }
  }

  private void start(Ownership resource, byte[] state) throws Exception {
    boolean _ =
        resource.asOwner(
            () -> {
              handlerOf(resource).start(resource.handle(), state);
              return true;
            });
    resource.open();
  }

  /// Returns the state with which a resource starts. This is normally the state in the store. But
  /// if the store refused a newer state at this node's last shutdown, that state was saved on local
  /// disk, and is used instead.
  private byte[] initialState(Ownership resource, Kept stored, boolean handedOver)
      throws KvStoreFailed, IOException, InterruptedException {
    String name = resource.name();
    KvItem saved = handedOver ? handedOverState(name, stored) : readState(name);
    byte[] localState = unstored.find(name, stored.created(), revisionOf(saved));
    if (localState == null) {
      return saved == null ? new byte[0] : saved.value();
    }
    resource.unstored = localState.clone();
    try {
      resource.save(localState.clone());
      unstored.forget(name);
    } catch (KvStoreFailed e) {
      LOG.warn("{} starts with a state that only this node has: {}", name, e.getMessage());
    }
    return localState;
  }

  /// Saves a resource's final state in the data directory, because the store has refused it. This
  /// node uses it after its next start.
  void saveToLocalDisk(String name, Kept stored, byte[] state) throws InterruptedException {
    try {
      unstored.keep(name, stored.created(), revisionOf(readState(name)), state);
      LOG.warn(
          "The store rejected the state of {}, so it is kept in the data directory until restart."
              + " Another node that takes the resource starts from its last saved state",
          name);
    } catch (KvStoreFailed | IOException e) {
      LOG.error(
          "The state of {} is lost: both the store and the local fallback failed: {}",
          name,
          e.toString());
    }
  }

  private static long revisionOf(@Nullable KvItem state) {
    return state == null ? 0 : state.revision();
  }

  private Ownership put(String name, Kept stored) {
    Resource resource = stored.resource();
    return put(
        name,
        resource.spec(),
        resource.owner(),
        stored.fencingToken(),
        ResourceKeys.fence(name, resource));
  }

  private Ownership put(String name, ResourceSpec spec, String owner, long token, Fence fence) {
    Ownership ownership = new Ownership(scheduler, host, name, spec, owner, token, fence);
    Ownership previous = owned.put(name, ownership);
    if (previous != null) {
      previous.end();
    }
    return ownership;
  }

  private byte @Nullable [] stop(String name) throws Exception {
    Ownership resource = owned.get(name);
    if (resource == null) {
      return null;
    }
    byte[] state;
    try {
      state =
          resource.drain(shutdown)
              ? resource.asOwner(() -> handlerOf(resource).stop(resource.handle()))
              : null;
    } finally {
      resource.awaitWrites(shutdown);
      resource.stopped();
    }
    int bytesMax = StoreLimits.DEFAULT.valueBytesMax();
    if (state != null && state.length > bytesMax) {
      throw new IllegalStateException(
          "its state has " + state.length + " bytes; the limit is " + bytesMax);
    }
    return state == null ? resource.unstored : state;
  }

  /// Returns the stored state, or null.
  @Nullable KvItem readState(String name) throws KvStoreFailed, InterruptedException {
    return first(read(name, ReadLevel.LINEARIZABLE));
  }

  /// Returns the state of a resource that was just handed over, or null if it has none. Nobody has
  /// written the state since the move, so a local read is enough if the local replica has already
  /// applied the move.
  private @Nullable KvItem handedOverState(String name, Kept stored)
      throws KvStoreFailed, InterruptedException {
    // Try a local read only on a store with linearizable reads. Other stores do not report the
    // exact revision that the check below needs.
    if (store.guarantees().reads() == Guarantees.Reads.LINEARIZABLE) {
      KvAnswer.Found local = read(name, ReadLevel.LOCAL);
      if (local.revision() >= stored.revision()) {
        return first(local);
      }
    }
    return readState(name);
  }

  private KvAnswer.Found read(String name, ReadLevel level)
      throws KvStoreFailed, InterruptedException {
    KvQuery get = new KvQuery.Get(ResourceKeys.state(name), 0);
    return StoreCalls.await(store.ask(get, level), KvAnswer.Found.class);
  }

  private static @Nullable KvItem first(KvAnswer.Found found) {
    return found.items().isEmpty() ? null : found.items().getFirst();
  }

  /// Warms up the read path while the old owner is still serving, because the first read in a newly
  /// started program is slow.
  private void warmUp(String name) throws InterruptedException {
    try {
      var _ = read(name, ReadLevel.LOCAL);
    } catch (KvStoreFailed _) {
      // Ignore: this read is only a warm-up, and starting the resource reads the state again.
    }
  }

  private void run(String name, LifecycleCall work) {
    scheduler.execute(
        () -> {
          // In a simulation, this keeps a crashed node from running application code.
          Platform.current().enterProgram();
          String failure = "";
          byte[] state = null;
          handlerThreads.add(Thread.currentThread());
          try {
            state = work.run();
          } catch (Throwable e) {
            LOG.warn("a handler failed for the resource {}", name, e);
            failure = Failures.lineOf(e);
          }
          handlerThreads.remove(Thread.currentThread());
          host.done(name, failure, state);
        });
  }
}
