package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A group of queue workers, topic subscribers and reliable-channel handlers. They are started and
/// stopped together, independently of their node or client. A new group is stopped. Thread-safe.
///
/// ```java
/// WorkerGroup group = new WorkerGroup();
/// group.collect(() -> mails.work((mail, job) -> send(mail)));
/// group.start();       // once the handler's dependencies are ready
/// group.stop().join(); // the running job has finished
/// ```
///
/// Stopping *drains* each member: its handler gets no new calls, and a running call may finish. If
/// that call exceeds the stop timeout of the node or client, it is interrupted and gets three more
/// seconds. Its job then returns to the queue, and the attempt does not count.
@Api
public final class WorkerGroup implements Subscription {
  /// The group whose `collect` call is running on this thread, if any.
  private static final ScopedValue<WorkerGroup> COLLECTING = ScopedValue.newInstance();

  /// One activation of a worker or subscriber, which lasts from a start of the group to the next
  /// stop.
  ///
  /// @hidden
  @Internal
  public interface Run extends Subscription {
    /// Drains this run. Does not block, and the future never fails.
    CompletableFuture<Void> drain();

    /// Returns a future that completes once this run can no longer call its handler.
    CompletableFuture<Void> whenEnded();

    /// Returns whether the calling thread is inside any handler of this run's node or client.
    boolean isCallerAHandler();
  }

  // The workers, subscribers and handlers in this group. The list and each member's state are
  // guarded by this.
  private final List<Member> members = new ArrayList<>();
  private boolean started;

  /// Creates a group that is stopped and has no members.
  public WorkerGroup() {}

  /// Runs the code, and adds each worker, subscriber and channel handler that it creates on the
  /// calling thread to this group. They run only while the group is started. Closing the
  /// [Subscription] of such a member drains it, as [#close] does.
  ///
  /// @return the result of the code
  public <T extends @Nullable Object> T collect(Supplier<T> code) {
    return ScopedValue.where(COLLECTING, this).call(code::get);
  }

  /// Starts the members, or resumes them after [#stop].
  ///
  /// @throws IllegalStateException if a member's node or client is stopping or closed
  public synchronized void start() {
    started = true;
    List.copyOf(members).forEach(Member::startIfNeeded);
  }

  /// Drains the members, which stay in the group. Meanwhile, other programs take the queued jobs
  /// and take over the named subscriptions. A subscriber of a non-durable [Topic] misses all
  /// messages until [#start].
  ///
  /// @return a future that completes when the members are drained. If a member's handler calls this
  ///   method, the future does not wait for that handler
  public synchronized CompletableFuture<Void> stop() {
    started = false;
    return forAllMembers(Member::drain);
  }

  /// Returns a future that completes when all current members have been closed and their handlers
  /// have returned. A running worker or subscriber also closes with its node or client.
  public synchronized CompletableFuture<Void> whenClosed() {
    return forAllMembers(member -> member.removed);
  }

  /// Closes the members and waits until they are drained. If the caller is itself a handler, this
  /// method does not wait. A handler can therefore close any worker, including its own, without a
  /// deadlock.
  @Override
  public void close() {
    CompletableFuture<Void> drained;
    synchronized (this) {
      drained = forAllMembers(Member::beginClose);
    }
    drained.join();
  }

  /// Starts a worker or subscriber, or adds it to the group if called within [#collect].
  ///
  /// @param start starts one run. It is called each time the group starts, but never before the
  ///   previous run has ended
  /// @hidden
  @Internal
  public static Subscription open(Supplier<Run> start) {
    return COLLECTING.isBound() ? COLLECTING.get().add(start) : start.get();
  }

  private synchronized Subscription add(Supplier<Run> start) {
    Member member = new Member(start);
    members.add(member);
    member.startIfNeeded();
    return member;
  }

  private CompletableFuture<Void> forAllMembers(Function<Member, CompletableFuture<Void>> action) {
    return CompletableFuture.allOf(
        List.copyOf(members).stream().map(action).toArray(CompletableFuture<?>[]::new));
  }

  private final class Member implements Subscription {
    private final Supplier<Run> start;
    private final CompletableFuture<Void> removed = new CompletableFuture<>();
    private @Nullable Run run;

    /// Whether the group has stopped the current run. A run that ends for any other reason is not
    /// restarted.
    private boolean draining;

    private boolean closed;

    Member(Supplier<Run> start) {
      this.start = start;
    }

    void startIfNeeded() {
      if (!started || run != null) {
        return;
      }
      try {
        run = start.get();
      } catch (RuntimeException e) {
        remove();
        throw e;
      }
      draining = false;
      var _ = run.whenEnded().thenRun(this::onEnded);
    }

    private void onEnded() {
      synchronized (WorkerGroup.this) {
        run = null;
        if (closed || !draining) {
          remove();
        } else {
          startIfNeeded();
        }
      }
    }

    CompletableFuture<Void> drain() {
      draining = true;
      return run == null ? CompletableFuture.completedFuture(null) : run.drain();
    }

    /// Starts closing this member, and returns a future that completes when it is drained. If the
    /// caller is a handler, the future is already complete, because waiting could deadlock.
    CompletableFuture<Void> beginClose() {
      closed = true;
      if (run == null) {
        remove();
        return removed;
      }
      boolean mayWait = !run.isCallerAHandler();
      CompletableFuture<Void> drained = drain();
      return mayWait ? drained : CompletableFuture.completedFuture(null);
    }

    private void remove() {
      members.remove(this);
      removed.complete(null);
    }

    @Override
    public void close() {
      CompletableFuture<Void> drained;
      synchronized (WorkerGroup.this) {
        drained = beginClose();
      }
      drained.join();
    }
  }
}
