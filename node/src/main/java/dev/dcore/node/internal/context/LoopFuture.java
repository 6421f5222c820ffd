package dev.dcore.node.internal.context;

import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.node.internal.base.CallFuture;
import dev.dcore.node.internal.base.Failures;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A future for a response from the node's event loop. The loop never completes the future itself,
/// because users' dependent stages would then run on the loop. If a thread is blocked on the
/// future, that thread is woken and completes it, which saves a thread handoff. Otherwise a
/// [CallbackQueue] completes it.
public final class LoopFuture<A> extends CallFuture<A> {
  /// The timeout value that means "wait indefinitely". Such waits park without a timer, because
  /// setting one costs as much as handling the response.
  private static final long FOREVER = Long.MAX_VALUE;

  @FunctionalInterface
  public interface Reader<F, A> {
    A read(F from) throws Exception;
  }

  private final Scheduler scheduler;
  private final Reader<Delivery, A> reader;
  private final UnaryOperator<Throwable> mapFailure;
  private final AtomicBoolean responseClaimed = new AtomicBoolean();
  private volatile @Nullable Delivery delivery;
  private volatile @Nullable Thread waiter;
  private boolean wakeRegistered;

  /// The id that matches the loop's response to this future.
  final long ticket;

  /// Whether the request was made within [Upkeep#prioritized].
  final boolean hasPriority = Upkeep.hasPriority();

  /// The queue that completes this future, or null for the node's default queue.
  final @Nullable CallbackQueue chosenQueue = CallbackQueue.current();

  /// Creates an incomplete future.
  ///
  /// @param reader a function that converts the response to the future's value. If it throws, the
  ///   future fails
  /// @param mapFailure a function that translates an exception before the future fails with it
  LoopFuture(
      Scheduler scheduler,
      long ticket,
      Runnable withdraw,
      Reader<Delivery, A> reader,
      UnaryOperator<Throwable> mapFailure) {
    super(withdraw);
    this.ticket = ticket;
    this.scheduler = scheduler;
    this.reader = reader;
    this.mapFailure = mapFailure;
  }

  /// Hands the response to the blocked thread, or else to `callbacks`. Called on the event loop.
  void answer(Delivery answer, Executor callbacks) {
    delivery = answer;
    if (waiter == null) {
      callbacks.execute(this::completeFromResponse);
    } else {
      wake();
    }
  }

  boolean fail(Throwable reason) {
    return completeExceptionally(mapFailure.apply(reason));
  }

  private void completeFromResponse() {
    Delivery answer = delivery;
    if (answer != null && responseClaimed.compareAndSet(false, true)) {
      try {
        complete(reader.read(answer));
      } catch (Throwable e) {
        fail(Failures.causeOf(e));
      }
    }
  }

  /// Waits for the loop's response, or until the future completes in another way. Only one thread
  /// waits here; any others return at once and wait in the superclass.
  private void awaitResponse(long nanos) {
    synchronized (this) {
      if (waiter != null || isDone()) {
        return;
      }
      waiter = Thread.currentThread();
      if (!wakeRegistered) {
        wakeRegistered = true;
        var _ = whenComplete((_, _) -> wake());
      }
    }
    long startNanos = scheduler.nanoTime();
    while (delivery == null && !isDone() && !Thread.currentThread().isInterrupted()) {
      if (nanos == FOREVER) {
        LockSupport.park(this);
      } else if (scheduler.nanoTime() - startNanos < nanos) {
        LockSupport.parkNanos(this, nanos - (scheduler.nanoTime() - startNanos));
      } else {
        break;
      }
    }
    // Clear the waiter before checking for the response, so that a late response is not lost.
    // Either this thread sees the response, or the loop sees no waiter and uses the callback queue.
    waiter = null;
    completeFromResponse();
  }

  private void wake() {
    Thread waiting = waiter;
    if (waiting != null) {
      LockSupport.unpark(waiting);
    }
  }

  @Override
  public A join() {
    awaitResponse(FOREVER);
    return super.join();
  }

  @Override
  public A get() throws InterruptedException, ExecutionException {
    awaitResponse(FOREVER);
    return super.get();
  }

  @Override
  public A get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    long deadlineNanos = scheduler.nanoTime() + unit.toNanos(timeout);
    awaitResponse(unit.toNanos(timeout));
    return super.get(Math.max(0, deadlineNanos - scheduler.nanoTime()), TimeUnit.NANOSECONDS);
  }
}
