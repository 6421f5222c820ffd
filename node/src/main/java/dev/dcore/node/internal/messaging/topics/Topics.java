package dev.dcore.node.internal.messaging.topics;

import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.topic.TopicAnswer;
import dev.dcore.kernel.internal.store.topic.TopicCommand;
import dev.dcore.node.Group;
import dev.dcore.node.Job;
import dev.dcore.node.KeptHandler;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.Subscription;
import dev.dcore.node.WorkerGroup;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.Names;
import dev.dcore.node.internal.context.HandlerRun;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.messaging.Payloads;
import dev.dcore.node.internal.messaging.topics.TopicFollower.Reading;
import dev.dcore.node.internal.messaging.topics.TopicPort.Cursor;
import dev.dcore.node.internal.messaging.topics.TopicPort.Page;
import dev.dcore.node.internal.messaging.topics.TopicPort.Progress;
import dev.dcore.node.internal.store.Retry;
import dev.dcore.node.internal.store.StorePort;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the durable topic handles ([KeptTopic]) and readers of one node or client, and holds
/// their shared state. Thread-safe.
public final class Topics {
  private static final Logger LOG = LoggerFactory.getLogger(Topics.class);

  /// The number of retries when the store refuses to skip a message because the subscriber has not
  /// reached it. Retrying helps because the stored position can lag: a reader saves it about a
  /// second after its handler first fails.
  private static final int SKIP_RETRIES = 12;

  private static final Duration SKIP_PAUSE = Duration.ofMillis(250);

  final TopicCalls calls;
  final Scheduler scheduler;
  final Deliveries deliveries = new Deliveries();
  private final TopicPort port;
  private final OrderlyStop stop;

  public Topics(TopicPort port, StorePort store, OrderlyStop stop, Scheduler scheduler) {
    this.port = port;
    this.calls = new TopicCalls(store);
    this.stop = stop;
    this.scheduler = scheduler;
  }

  /// One request for a page.
  @FunctionalInterface
  private interface Read {
    Page within(Duration wait) throws DcoreException, InterruptedException;
  }

  public <T> KeptTopic<T> topic(String name, Class<T> type, Payloads payloads) {
    return new StoredTopic<>(this, name, type, payloads);
  }

  /// Validates a subscriber's name, and returns it. The name must not be empty, because commands
  /// use the empty name to refer to the whole topic.
  ///
  /// @throws IllegalArgumentException if the name is invalid
  static String subscriber(String name) {
    return Names.require("a subscriber's name", name);
  }

  /// Starts a reader. A graceful shutdown waits for the reader to finish.
  ///
  /// @throws IllegalArgumentException if the topic's name is invalid
  /// @throws IllegalStateException if the shutdown has begun
  <T> Subscription subscribe(
      Reading reading, Payloads payloads, Class<T> type, KeptHandler<T> handler) {
    var _ = Names.require("a topic's name", reading.topic());
    AtomicReference<@Nullable TopicFollower> currentFollower = new AtomicReference<>();
    TopicFollower.Handler tracked =
        message -> {
          try (OrderlyStop.Work _ = stop.track()) {
            TopicFollower follower = Objects.requireNonNull(currentFollower.get());
            deliveries.deliver(
                follower.progress(),
                message,
                _ -> {
                  T body;
                  try {
                    body = payloads.decodePublished(message.bytes(), type);
                  } catch (Payloads.OtherVariant _) {
                    // Skip a message whose subtype this subscriber did not ask for.
                    return;
                  }
                  follower.requireOpen();
                  handler.handle(body, message);
                });
          }
        };
    return WorkerGroup.open(
        () -> {
          TopicFollower follower =
              new TopicFollower(
                  port, reading, tracked, Job::delayAfter, stop::hasBegun, Retry.logged(scheduler));
          TopicFollower previous = currentFollower.getAndSet(follower);
          if (previous != null) {
            follower.continueAfter(previous);
          }
          return start(reading, follower);
        });
  }

  private HandlerRun start(Reading reading, TopicFollower follower) {
    Subscription stopHook = stop.add(OrderlyStop.Stage.WORK, () -> finish(follower));
    Runnable loop =
        () -> {
          try (stopHook) {
            follower.run(null);
          } catch (DcoreException e) {
            LOG.error(
                "A reader of \"{}\" stopped after an error: {}", reading.topic(), e.getMessage());
          }
        };
    return new HandlerRun(stop, follower::close, follower::close).start("dcore-subscriber", loop);
  }

  private static void finish(TopicFollower follower) throws InterruptedException {
    follower.close();
    try {
      follower.join();
    } catch (InterruptedException _) {
      // The shutdown has interrupted the handler too. Wait for the follower to save its progress.
      follower.join();
    }
  }

  /// Waits for a named subscriber's next messages, by calling [TopicPort#follow] on another thread.
  /// The caller can end the wait by completing or cancelling the future.
  <P> CompletableFuture<P> follow(
      Progress progress, Duration lease, Duration wait, Function<Page, P> wrap) {
    return read(remaining -> port.follow(progress, lease, remaining), progress, wait, wrap);
  }

  /// Waits for the messages at a cursor, by calling [TopicPort#scan] on another thread. The caller
  /// can end the wait by completing or cancelling the future.
  public <P> CompletableFuture<P> scan(Cursor cursor, Duration wait, Function<Page, P> wrap) {
    return read(
        remaining -> port.scan(cursor, remaining),
        new Progress(cursor.topic(), "", 0, 0),
        wait,
        wrap);
  }

  /// Saves a reader's progress and releases its lease, by calling [TopicPort#release] on another
  /// thread.
  CompletableFuture<Void> release(Progress progress) {
    return supply(
        () -> {
          port.release(progress, Group.TIMEOUT);
          return null;
        });
  }

  /// Skips a message, on another thread. No separate upgrade command is needed, because the skip
  /// command itself upgrades the state machine.
  CompletableFuture<Boolean> skip(TopicCalls fenced, TopicCommand.Skip skip) {
    return supply(
        () -> {
          for (int retries = 0; ; retries++) {
            try {
              return Failures.join(fenced.machine().submit(skip, TopicAnswer.Changed.class))
                  .changed();
            } catch (DcoreException e) {
              if (e.code() != ErrorCode.FAILED_PRECONDITION || retries == SKIP_RETRIES) {
                throw e;
              }
              scheduler.sleep(SKIP_PAUSE);
            }
          }
        });
  }

  /// Runs `work` on another thread, with the current caller's access rights.
  private <T extends @Nullable Object> CompletableFuture<T> supply(
      ScopedValue.CallableOp<T, Exception> work) {
    return scheduler.supply(Pass.carried(work)::call);
  }

  /// Releases the lease of a new reader whose first page cannot be delivered. The remote caller
  /// cannot release the lease itself, because it never received the page with its reader id.
  CompletableFuture<Void> discard(Progress initialProgress, Page page) {
    return initialProgress.reader() == 0 && page.reader() != 0
        ? release(
            new Progress(initialProgress.topic(), initialProgress.subscriber(), page.reader(), 0))
        : CompletableFuture.completedFuture(null);
  }

  private <P> CompletableFuture<P> read(
      Read read, Progress initialProgress, Duration wait, Function<Page, P> wrap) {
    CompletableFuture<P> result = new CompletableFuture<>();
    var reading = Pass.carried(() -> awaitChange(read, initialProgress.reader(), wait));
    Runnable task =
        () -> {
          try {
            Page page = reading.call();
            if (!result.complete(wrap.apply(page))) {
              var _ = discard(initialProgress, page);
            }
          } catch (Throwable e) {
            result.completeExceptionally(Failures.causeOf(e));
          }
        };
    if (Upkeep.hasPriority() && wait.isZero()) {
      task.run(); // A renewal needs no virtual thread.
      return result;
    }
    Thread waiter = scheduler.start("dcore-reader", task);
    var _ =
        result.whenComplete(
            (_, _) -> {
              if (!waiter.equals(Thread.currentThread())) {
                waiter.interrupt();
              }
            });
    return result;
  }

  /// Repeats the read until messages arrive, the reader id changes, or `wait` has elapsed. One read
  /// may not be enough, because an agent limits how long each request waits.
  private Page awaitChange(Read read, long reader, Duration wait)
      throws DcoreException, InterruptedException {
    long startNanos = scheduler.nanoTime();
    Duration remaining = wait;
    while (true) {
      Page page = read.within(remaining);
      remaining = wait.minusNanos(scheduler.nanoTime() - startNanos);
      boolean hasChanged = !page.messages().isEmpty() || page.reader() != reader;
      if (hasChanged || remaining.toMillis() <= 0 || stop.hasBegun()) {
        return page;
      }
    }
  }
}
