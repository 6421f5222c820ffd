package dev.dcore.node.internal.coordination.resources;

import dev.dcore.io.coordinators.Holding;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.node.OwnedResource;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Scheduler;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks a resource that this node owns or is preparing to take over. It holds the resource's
/// fencing token and its requests in flight. A handler sees it as an [OwnedResource]. Thread-safe.
public final class Ownership {
  /// How long a request waits for a resource that is still starting.
  private static final long START_WAIT_NANOS = 1_000_000_000;

  /// How long to wait for running work after this node has lost the resource. The node waits this
  /// long, interrupts the work, and waits this long again. The time is short because another node
  /// may start the resource two seconds after the loss.
  private static final long LOST_NANOS = 500_000_000;

  /// How often a wait checks whether the resource has been lost.
  private static final long POLL_NANOS = 100_000_000;

  private static final Logger LOG = LoggerFactory.getLogger(OwnedResource.class);

  private final ResourceHost host;
  private final Scheduler scheduler;
  private final OwnedResource handle = new HeldResource(this);
  private final String name;
  private final ResourceSpec spec;
  private final String owner;
  private final long fencingToken;

  private final Holding holding;
  private volatile boolean stopped;

  // The threads that are handling a request. Guarded by `this`.
  private final Set<Thread> requests = new LinkedHashSet<>();
  private boolean open;
  private boolean ended;
  private boolean requestsInterrupted;

  /// The revision of the saved state, or -1 while it is not known. Guarded by [#saving].
  long savedRevision = -1;

  /// The initial state, if it was recovered from local disk and is not in the store yet; else null.
  volatile byte @Nullable [] unstored;

  /// Serializes saves of the state.
  final ReentrantLock saving = new ReentrantLock();

  /// Creates an ownership that does not admit requests yet.
  ///
  /// @param owner the id under which this node acquired the resource. The id is valid for one store
  ///   session. It is empty while the resource is only being prepared
  Ownership(
      Scheduler scheduler,
      ResourceHost host,
      String name,
      ResourceSpec spec,
      String owner,
      long fencingToken,
      Fence fence) {
    this.scheduler = scheduler;
    this.host = host;
    this.name = name;
    this.spec = spec;
    this.owner = owner;
    this.fencingToken = fencingToken;
    this.holding =
        new Holding(
            host.holders(),
            name,
            () -> fence,
            () -> held() ? null : "this node no longer owns the resource " + name);
  }

  /// Runs a user's code, whose writes on this thread take effect only during this ownership.
  <T extends @Nullable Object> T asOwner(Callable<T> work) throws Exception {
    return holding.call(work::call);
  }

  /// Waits for the owner's writes in flight, which the store would refuse after a handover.
  void awaitWrites(OrderlyStop shutdown) {
    CompletableFuture<?> ended = holding.writesEnded();
    var _ = ended.thenRun(this::wake);
    boolean _ = awaitWhileHeld(scheduler, handle, this, shutdown.timeoutNanos(), ended::isDone);
  }

  private synchronized void wake() {
    notifyAll();
  }

  OwnedResource handle() {
    return handle;
  }

  public String name() {
    return name;
  }

  public ResourceSpec spec() {
    return spec;
  }

  public long fencingToken() {
    return fencingToken;
  }

  /// Returns whether the resource has not been stopped, and the session that acquired it is alive.
  public boolean held() {
    return !stopped && host.isSessionValid(owner);
  }

  public void save(byte[] state) throws KvStoreFailed, InterruptedException {
    host.save(this, state);
  }

  public void giveUp(String reason) {
    host.giveUp(name, reason);
  }

  /// Starts admitting requests.
  synchronized void open() {
    open = true;
    notifyAll();
  }

  /// Whether the resource is only being prepared here, and is not owned yet.
  boolean isPreparing() {
    return fencingToken == 0;
  }

  /// Admits a request on the calling thread. It waits briefly for a resource that is being prepared
  /// or started, so that an early request needs no retry.
  ///
  /// @return false if the resource is not running here
  synchronized boolean enter() throws InterruptedException {
    boolean _ = scheduler.await(this, START_WAIT_NANOS, () -> open || ended);
    return open && held() && requests.add(Thread.currentThread());
  }

  /// Ends the calling thread's request.
  ///
  /// @return whether the reply may be sent. It is false if the request was interrupted or the
  ///   resource was lost, because the next owner might then not see the request's effect.
  synchronized boolean exit() {
    requests.remove(Thread.currentThread());
    notifyAll();
    if (requestsInterrupted) {
      boolean _ = Thread.interrupted();
    }
    return !requestsInterrupted && held();
  }

  /// Stops admitting requests.
  synchronized void end() {
    open = false;
    ended = true;
    notifyAll();
  }

  /// Stops admitting requests, and waits for those in flight. If the wait times out or is
  /// interrupted, this method interrupts the request threads and waits once more.
  ///
  /// @return false if the resource was not running, or is already being stopped
  synchronized boolean drain(OrderlyStop shutdown) {
    boolean wasRunning = open;
    end();
    if (!awaitWhileHeld(scheduler, handle, this, shutdown.timeoutNanos(), requests::isEmpty)) {
      requestsInterrupted = true;
      requests.forEach(Thread::interrupt);
      if (!awaitWhileHeld(
          scheduler, handle, this, shutdown.interruptedNanos(), requests::isEmpty)) {
        LOG.warn("stopping the resource {} although an interrupted request is still running", name);
      }
    }
    return wasRunning;
  }

  /// Waits on `monitor` until `done` is true. If this node loses the resource meanwhile, the wait
  /// continues for at most [#LOST_NANOS].
  ///
  /// @return false if the wait timed out or was interrupted. The interrupt flag is cleared
  public static boolean awaitWhileHeld(
      Scheduler scheduler,
      OwnedResource resource,
      Object monitor,
      long nanos,
      BooleanSupplier done) {
    long startNanos = scheduler.nanoTime();
    try {
      while (resource.held()) {
        long remainingNanos = nanos - (scheduler.nanoTime() - startNanos);
        if (scheduler.await(monitor, Math.min(remainingNanos, POLL_NANOS), done)) {
          return true;
        }
        if (remainingNanos <= POLL_NANOS) {
          return false;
        }
      }
      return scheduler.await(monitor, LOST_NANOS, done);
    } catch (InterruptedException _) {
      return false;
    }
  }

  /// Marks the resource as no longer held, because another node may own it from now on.
  void stopped() {
    stopped = true;
  }
}
