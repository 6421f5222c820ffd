package dev.dcore.node.internal.coordination.resources;

import dev.dcore.io.coordinators.Control;
import dev.dcore.io.coordinators.FencedStore;
import dev.dcore.io.coordinators.Holders;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.recipes.resources.Inventory.Kept;
import dev.dcore.kernel.internal.recipes.resources.ResourceKeys;
import dev.dcore.kernel.resources.Strategy;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.node.ResourceHandler;
import dev.dcore.node.Resources;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hosts resources on this node. A *resource* is a named unit of work that has one owner at a time.
/// This class announces which resource types the node can run, saves the resources' states, and
/// hands all resources over to other nodes at shutdown. Thread-safe.
///
/// It drives the *duty* (`ResourceDuty`), the background task that assigns and runs resources.
public final class ResourceHost {
  /// The polling interval for conditions that should hold within milliseconds.
  private static final Duration RECHECK_SOON = Duration.ofMillis(5);

  /// A shutdown stops waiting for other nodes if they take over no resource for this long.
  private static final long STALL_NANOS = 3_000_000_000L;

  private static final Logger LOG = LoggerFactory.getLogger(Resources.class);

  private final NodeContext context;
  private final Scheduler scheduler;
  private final KvStore store;
  private final Holders holders;
  private final Runnable onFirstOffer;
  private final ResourceRuns runs;
  private final ResourceDirectory directory;

  ResourceHost(NodeContext context, LinearizableStore session, Runnable onFirstOffer) {
    this.context = context;
    this.scheduler = context.scheduler();
    FencedStore keys = FencedStore.of(session.store());
    this.store = keys.plain();
    this.holders = keys.holders();
    this.onFirstOffer = onFirstOffer;
    this.runs = new ResourceRuns(context, this, store);
    this.directory = new ResourceDirectory(session, scheduler, runs::onEffect);
  }

  public KvStore store() {
    return store;
  }

  public ResourceDirectory directory() {
    return directory;
  }

  Holders holders() {
    return holders;
  }

  ResourceRuns runs() {
    return runs;
  }

  /// Offers to run resources of a type.
  ///
  /// @param capacity the maximum total weight (load) of such resources on this node, or 0 for no
  ///   limit
  public void offer(String type, ResourceHandler handler, long capacity) {
    runs.handle(type, handler);
    offer(type, capacity);
  }

  /// Offers to own resources whose type has no handler, once the cluster has any resource. The
  /// empty type name stands for all such types.
  public void offerAnyWhenUsed() {
    directory.whenUsed(() -> offer("", 0));
  }

  private void offer(String type, long capacity) {
    Metadata tags = tags();
    boolean _ =
        directory.run(
            duty -> {
              boolean draining =
                  context.phase() == Phase.DRAINING || context.orderlyStop().hasBegun();
              duty.hosting().describe(context.name(), tags, draining);
              duty.hosting().offer(type, capacity);
            });
    // Attach the duty to a store session. This returns true only the first time.
    if (directory.control().takePart()) {
      onFirstOffer.run();
    }
  }

  private Metadata tags() {
    // The first member is always this node.
    return context.members().stream()
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("the node is stopped"))
        .metadata();
  }

  /// Sets a custom placement strategy. If a call to it throws, the default strategy is used
  /// instead.
  public void strategy(String type, Strategy strategy) {
    Strategy guarded = new GuardedStrategy(type, strategy);
    boolean _ = directory.run(duty -> duty.strategy(type, guarded));
  }

  /// Publishes this node's changed tags or draining state.
  void describe(Metadata tags, boolean draining) {
    boolean _ = directory.run(duty -> duty.hosting().describe(context.name(), tags, draining));
  }

  /// Returns whether the store session in which a resource was acquired is still valid according to
  /// this node's clock. As long as it is, no other node can own the resource.
  ///
  /// @param owner the id under which this node acquired the resource. It ends with the session's
  ///   lease id.
  boolean isSessionValid(String owner) {
    Control control = directory.control();
    return control.lasts() && owner.endsWith("~" + Long.toHexString(control.lease()));
  }

  /// Tells the duty that a resource's handler has returned. `failure` is empty on success. `state`
  /// is the final state of a stopped resource, or null to keep the stored state.
  void done(String name, String failure, byte @Nullable [] state) {
    boolean _ = directory.run(duty -> duty.hosting().done(name, failure, state));
  }

  void giveUp(String name, String reason) {
    boolean _ =
        directory.run(
            duty -> duty.hosting().giveUp(name, reason.isBlank() ? "no reason was given" : reason));
  }

  /// Writes a resource's state to the store, provided that this node still owns the resource.
  void save(Ownership resource, byte[] state) throws KvStoreFailed, InterruptedException {
    String name = resource.name();
    byte[] stateKey = ResourceKeys.state(name);
    resource.saving.lockInterruptibly();
    try {
      while (true) {
        Kept stored = directory.get(name);
        if (stored == null
            || stored.fencingToken() != resource.fencingToken()
            || !resource.held()) {
          throw new KvStoreFailed(
              ErrorCode.FAILED_PRECONDITION, context.name() + " does not own " + name + " now");
        }
        if (resource.savedRevision < 0) {
          KvItem savedState = runs.readState(name);
          resource.savedRevision = savedState == null ? 0 : savedState.revision();
        }
        List<KvCompare> unchanged =
            List.of(
                KvCompare.revisionIs(ResourceKeys.resource(name), stored.revision()),
                // Guard on the state's revision, so that a delayed earlier save cannot overwrite
                // this one.
                KvCompare.revisionIs(stateKey, resource.savedRevision));
        // Mark the revision as unknown until the write succeeds, so that it is reread after a
        // failure.
        resource.savedRevision = -1;
        KvOp put = new KvOp.Put(stateKey, state);
        long saved = execute(new KvMutation.Txn(unchanged, List.of(put), List.of()));
        if (saved > 0) {
          resource.savedRevision = saved;
          resource.unstored = null;
          return;
        }
        directory.awaitChange(name, stored, ResourceDirectory.RECHECK);
      }
    } finally {
      resource.saving.unlock();
    }
  }

  /// Executes a transaction. Returns its revision, or 0 if a comparison failed.
  public long execute(KvMutation.Txn change) throws KvStoreFailed, InterruptedException {
    KvAnswer.Decided decided = StoreCalls.await(store.execute(change), KvAnswer.Decided.class);
    return decided.succeeded() ? decided.revision() : 0;
  }

  /// Hands this node's resources over to other nodes, and returns when all of them have stopped
  /// here. If no node takes over a resource, its state is saved.
  ///
  /// An interrupt means that the shutdown has timed out. The handlers are then interrupted, and the
  /// caller's interrupt status is preserved.
  void handOver() {
    describe(tags(), true);
    boolean timedOut = false;
    boolean stopping = false;
    // If the list of resources was never loaded from the store, none can be running here.
    for (boolean done = !directory.isKnown(); !done; ) {
      try {
        if (!stopping && !timedOut) {
          awaitTakenOver();
        }
        stopping = stopping || directory.run(duty -> duty.hosting().close());
        awaitReleased();
        saveToLocalDisk();
        done = true;
      } catch (InterruptedException _) {
        LOG.warn(
            "{} has not handed all resources over in time: states may be lost", context.name());
        timedOut = true;
        runs.interruptHandlers();
      } catch (KvStoreFailed | IllegalStateException e) {
        LOG.debug("the node stopped before it handed over its resources", e);
        done = true;
      }
    }
    directory.control().close();
    if (timedOut) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits for other nodes to take over the resources, which keep serving requests in the meantime.
  /// Uses at most half of the remaining shutdown time, so that the other half is left for stopping
  /// the remaining resources.
  private void awaitTakenOver() throws KvStoreFailed, InterruptedException {
    long lastProgressNanos = scheduler.nanoTime();
    long deadlineNanos = lastProgressNanos + context.orderlyStop().nanosLeft() / 2;
    int fewest = Integer.MAX_VALUE;
    while (true) {
      int remaining = directory.query(duty -> duty.hosting().leaving());
      long now = scheduler.nanoTime();
      if (remaining < fewest) {
        fewest = remaining;
        lastProgressNanos = now;
      }
      if (remaining == 0 || now - deadlineNanos > 0 || now - lastProgressNanos > STALL_NANOS) {
        return;
      }
      scheduler.sleep(ResourceDirectory.RECHECK);
    }
  }

  private void awaitReleased() throws KvStoreFailed, InterruptedException {
    boolean waited = false;
    while (directory.query(duty -> duty.hosting().held()) > 0) {
      waited = true;
      scheduler.sleep(RECHECK_SOON);
    }
    if (waited && !directory.control().lasts()) {
      LOG.warn(
          "{} lost its store session while stopping; resources will resume from their saved states",
          context.name());
    }
  }

  /// If the store refused to save some states, writes them to the local disk instead. This node
  /// still owns those resources, so no other node has stored a newer state.
  private void saveToLocalDisk() throws KvStoreFailed, InterruptedException {
    for (Map.Entry<String, byte[]> state :
        directory.query(duty -> duty.hosting().unstored()).entrySet()) {
      Kept stored = directory.get(state.getKey());
      if (stored != null) {
        runs.saveToLocalDisk(state.getKey(), stored, state.getValue());
      }
    }
  }
}
