package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.node.context.OrderlyStop;
import dev.dcore.node.context.Scheduler;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A resource in the hands of its [ResourceHandler]. Thread-safe.
public final class OwnedResource {
  /// A request does not wait longer for a handler that starts.
  private static final long STARTS_NANOS = 1_000_000_000;

  /// The longest wait for work on a resource that this node has lost, before the interrupt and
  /// after it: another node may start the resource two seconds after the loss.
  private static final long LOST_NANOS = 500_000_000;

  /// A wait looks this often whether the resource is lost.
  private static final long LOOK_NANOS = 100_000_000;

  private static final Logger LOG = LoggerFactory.getLogger(OwnedResource.class);

  private final Resources resources;
  private final String name;
  private final ResourceSpec spec;
  private final String owner;
  private final long fencingToken;

  private volatile boolean stopped;

  // Guarded by this.
  private final Set<Thread> requests = new HashSet<>();
  private boolean open;
  private boolean ended;
  private boolean cutShort;

  /// The revision of the saved state, or -1 while it is not known. Guarded by [#saving].
  long savedRevision = -1;

  /// The state that it started with, while the store lacks it and has no later one.
  volatile byte @Nullable [] unstored;

  /// One state is saved after the other.
  final ReentrantLock saving = new ReentrantLock();

  /// @param owner the id of this node in the session in which it got it; empty before it has it
  OwnedResource(
      Resources resources, String name, ResourceSpec spec, String owner, long fencingToken) {
    this.resources = resources;
    this.name = name;
    this.spec = spec;
    this.owner = owner;
    this.fencingToken = fencingToken;
  }

  public String name() {
    return name;
  }

  public ResourceSpec spec() {
    return spec;
  }

  /// Rises with each owner. Give it to what you change, and let that refuse smaller ones: a node
  /// that was suspended does not know that another one has the resource now. 0 before
  /// [ResourceHandler#start].
  public long fencingToken() {
    return fencingToken;
  }

  /// Whether no other node can have it yet, as far as this machine's clock runs right. False once
  /// [ResourceHandler#stop] has returned.
  public boolean held() {
    return !stopped && resources.lasts(owner);
  }

  /// Keeps a state for the next owner, in case this node dies.
  ///
  /// @throws KvStoreFailed when this node does not own the resource any more, and when the store
  ///   does not take it
  public void save(byte[] state) throws KvStoreFailed, InterruptedException {
    resources.save(this, state);
  }

  /// Gives it to another node, because this one cannot run it well now. It is stopped first. This
  /// node gets it again after half a minute, if no other can have it.
  ///
  /// @param why shown by `dcore resource explain`
  public void giveUp(String why) {
    resources.giveUp(name, why);
  }

  synchronized void open() {
    open = true;
    notifyAll();
  }

  /// Whether it is only being prepared here.
  boolean isAwaited() {
    return fencingToken == 0;
  }

  /// Waits while it starts, or is awaited, so that a request that came early need not come again.
  ///
  /// @return false when it does not run here
  synchronized boolean enter() throws InterruptedException {
    boolean _ = Scheduler.SYSTEM.await(this, STARTS_NANOS, () -> open || ended);
    return open && held() && requests.add(Thread.currentThread());
  }

  /// Ends the request of the calling thread.
  ///
  /// @return whether its answer counts; otherwise the next owner may not know of its effect
  synchronized boolean exit() {
    requests.remove(Thread.currentThread());
    notifyAll();
    if (cutShort) {
      boolean _ = Thread.interrupted();
    }
    return !cutShort && held();
  }

  /// Takes no more requests.
  synchronized void end() {
    open = false;
    ended = true;
    notifyAll();
  }

  /// Takes no more requests, and waits for those that are being handled. After the timeout, or an
  /// interrupt, it interrupts them and waits again.
  ///
  /// @return false when it did not run, or is being stopped already
  synchronized boolean drain(OrderlyStop times) {
    boolean ran = open;
    end();
    if (!awaitWhileHeld(this, times.timeoutNanos(), requests::isEmpty)) {
      cutShort = true;
      requests.forEach(Thread::interrupt);
      if (!awaitWhileHeld(this, times.interruptedNanos(), requests::isEmpty)) {
        LOG.warn("the resource {} stops beside a request that ignores its interrupt", name);
      }
    }
    return ran;
  }

  /// Waits at a monitor until work on this resource has ended.
  ///
  /// @return false when the time is over, the resource is lost, or the thread was interrupted; the
  ///   interrupt is used up
  boolean awaitWhileHeld(Object monitor, long nanos, BooleanSupplier done) {
    long begun = System.nanoTime();
    try {
      while (held()) {
        long left = nanos - (System.nanoTime() - begun);
        if (Scheduler.SYSTEM.await(monitor, Math.min(left, LOOK_NANOS), done)) {
          return true;
        }
        if (left <= LOOK_NANOS) {
          return false;
        }
      }
      return Scheduler.SYSTEM.await(monitor, LOST_NANOS, done);
    } catch (InterruptedException _) {
      return false;
    }
  }

  /// Another node may have it from now on.
  void stopped() {
    stopped = true;
  }
}
