package dev.dcore.node.internal.messaging.topics;

import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.messaging.topics.TopicPort.Cursor;
import dev.dcore.node.internal.messaging.topics.TopicPort.Page;
import dev.dcore.node.internal.messaging.topics.TopicPort.Progress;
import dev.dcore.node.internal.store.Retry;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes the messages of a durable topic to a handler, one at a time and in order. Thread-safe.
///
/// A *subscriber* is a named read position in the topic, which is saved in the store. Only one
/// *reader* at a time may use it. To be that reader, this class acquires a lease on the subscriber,
/// and renews it while handling messages.
///
/// If renewals fail, a local deadline expires before the store would let another reader take over.
/// At that deadline the handler is interrupted, and no further handler call starts.
public final class TopicFollower {
  private static final Logger LOG = LoggerFactory.getLogger(TopicFollower.class);

  /// The default lease. If a reader dies, another takes over after this time.
  public static final Duration LEASE = Duration.ofSeconds(30);

  /// The lease is divided into this many ticks. The deadline is checked once per tick.
  private static final int TICKS = 30;

  /// The tick at which renewal starts, which leaves time for several retries.
  private static final int RENEW_TICK = 10;

  /// The tick at which the local deadline expires. The remaining ticks allow for the handler to
  /// end, and for clock drift.
  private static final int DEADLINE_TICK = 25;

  /// Time for an interrupted handler to end and for the progress to be saved.
  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(3);

  /// Specifies what to read.
  ///
  /// @param subscriber the subscriber's name, or empty to read without saving a position
  /// @param from the time to start at, if there is no subscriber
  public record Reading(String topic, String subscriber, Instant from, Duration lease) {}

  /// Handles a message.
  @FunctionalInterface
  public interface Handler {
    /// @throws Exception if handling fails; the same message is then delivered again
    void handle(KeptMessage message) throws Exception;

    /// Called when this reader starts to wait because another reader holds the subscriber.
    default void onStandby() {}

    /// Called before the first message after a restore, if this reader has handled earlier ones.
    default void onRestored(String topic, long number) {
      LOG.warn(
          "The store was restored: \"{}\" has lost the messages that came after the backup, and"
              + " continues with number {}",
          topic,
          number);
    }
  }

  private enum Activity {
    NONE,
    READING,
    HANDLING
  }

  private final TopicPort port;
  private final Reading reading;
  private final String topic;
  private final Handler handler;
  private final IntFunction<Duration> backoff;
  private final BooleanSupplier stopping;
  private final Retry retry;
  private final Scheduler scheduler;
  private final long tickNanos;
  private final CountDownLatch ended = new CountDownLatch(1);

  // The number of consecutive handler failures. This field and the next four are confined to the
  // thread that calls run().
  private int failures;
  private long lastNumber;
  private long lastActiveNanos;
  private boolean standby;

  /// The position of a reader without a subscriber.
  private Cursor cursor;

  // The thread that calls run(). This field and those below are guarded by `this`, except that
  // requireOpen() reads `closed` without the lock.
  private @Nullable Thread thread;
  private Activity activity = Activity.NONE;
  private volatile boolean closed;

  /// The reader id that the store assigned, or 0 if this follower holds no subscriber.
  private long reader;

  /// The number of the last message handled from the current page, or 0 if there is none.
  private long handled;

  /// The send time of the last request that confirmed the lease. The local deadline is measured
  /// from this time.
  private long confirmedNanos;

  private long lastSaveNanos;
  private final AtomicBoolean saving = new AtomicBoolean();
  private final AtomicBoolean renewing = new AtomicBoolean();
  private boolean handlesPage;
  private boolean watchdogSet;
  private boolean renewalRejected;

  /// Creates a follower, which reads nothing until it is run.
  ///
  /// @param backoff maps the number of consecutive failures to the delay before a retry
  /// @param stopping returns true once the follower must stop calling the handler
  public TopicFollower(
      TopicPort port,
      Reading reading,
      Handler handler,
      IntFunction<Duration> backoff,
      BooleanSupplier stopping,
      Retry retry) {
    this.port = port;
    this.reading = reading;
    this.topic = reading.topic();
    this.handler = handler;
    this.backoff = backoff;
    this.stopping = stopping;
    this.retry = retry;
    this.scheduler = retry.scheduler();
    this.tickNanos = reading.lease().toNanos() / TICKS;
    this.cursor = new Cursor(topic, reading.from(), null, 0);
  }

  /// Resumes from the position at which an earlier follower ended. Call it before [#run].
  void continueAfter(TopicFollower previous) {
    cursor = previous.cursor;
    lastNumber = previous.lastNumber;
  }

  /// Reads on the calling thread until this follower, or its node or client, is closed. It then
  /// saves its progress and releases the subscriber.
  ///
  /// @param idleTimeout how long to wait for a message before returning, or null for no limit
  /// @throws DcoreException if a request keeps failing until the [Retry] gives up
  public void run(@Nullable Duration idleTimeout) throws DcoreException {
    synchronized (this) {
      thread = Thread.currentThread();
    }
    lastActiveNanos = scheduler.nanoTime();
    try {
      for (Page page = read(idleTimeout); page != null; page = read(idleTimeout)) {
        handle(page);
      }
    } catch (InterruptedException _) {
      // The follower was closed.
    } finally {
      release();
      ended.countDown();
    }
  }

  /// Prevents further handler calls. A call in progress finishes, and its progress is saved.
  public synchronized void close() {
    closed = true;
    notifyAll();
    interrupt(Activity.READING);
  }

  /// Throws if this follower is closed. Called just before the user's handler, in case the follower
  /// was closed while the message was decoded. The message then stays unhandled, and no failure is
  /// logged.
  void requireOpen() {
    if (closed) {
      throw new CancellationException("the subscription is closed");
    }
  }

  /// Closes the follower and waits until [#run] has returned, unless the handler itself calls this.
  /// The handler is interrupted if the timeout expires, or if the caller is interrupted while
  /// waiting.
  public void stop(Duration time) {
    synchronized (this) {
      close();
      if (Thread.currentThread().equals(thread)) {
        return;
      }
    }
    boolean interrupted = Thread.interrupted();
    interrupted |= !awaitEnd(time);
    if (ended.getCount() > 0) {
      interrupt(Activity.HANDLING);
      interrupted |= !awaitEnd(CLEANUP_TIMEOUT);
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits until [#run] has returned, however long the handler takes.
  public void join() throws InterruptedException {
    ended.await();
  }

  /// Waits up to `time` for `run` to return. Returns false if the caller was interrupted.
  private boolean awaitEnd(Duration time) {
    try {
      boolean _ = ended.await(TimeUnit.NANOSECONDS.convert(time), TimeUnit.NANOSECONDS);
      return true;
    } catch (InterruptedException _) {
      return false;
    }
  }

  // -------------------------------------------------------------------------------------- messages

  /// Returns the next page, or null if the follower should end.
  private @Nullable Page read(@Nullable Duration idleTimeout)
      throws DcoreException, InterruptedException {
    if (!begin(Activity.READING)) {
      return null;
    }
    Progress progress = progress();
    boolean acquiring = hasSubscriber() && progress.reader() == 0;
    long waitMaxMillis = port.waitMax(reading.lease()).toMillis();
    long left =
        idleTimeout == null || acquiring
            ? waitMaxMillis
            : idleTimeout.minusNanos(scheduler.nanoTime() - lastActiveNanos).toMillis();
    Duration wait = Duration.ofMillis(Math.clamp(left, 1, waitMaxMillis));
    Page page;
    try {
      page =
          retry.run(
              () ->
                  hasSubscriber()
                      ? port.follow(
                          progress, reading.lease(), isPastDeadline() ? Duration.ZERO : wait)
                      : port.scan(cursor, wait));
    } finally {
      end();
    }
    if (page == null) {
      return null;
    }
    onPage(page);
    if (acquiring) {
      onAcquireResult(page.reader() != 0);
    }
    // End only if a read that began after the idle limit found no message. The clock alone is not
    // enough, because messages may have arrived while this process was paused.
    return left <= 0 && page.messages().isEmpty() ? null : page;
  }

  private boolean hasSubscriber() {
    return !reading.subscriber().isEmpty();
  }

  synchronized Progress progress() {
    return new Progress(topic, reading.subscriber(), reader, handled);
  }

  private void onAcquireResult(boolean acquired) {
    if (!acquired && !standby) {
      handler.onStandby();
    }
    standby = !acquired;
    lastActiveNanos = scheduler.nanoTime();
  }

  private synchronized void onPage(Page page) {
    if (page.reader() != reader) {
      failures = 0; // The subscriber may have been moved to another message.
    }
    reader = page.reader();
    handled = 0;
    renewalRejected = false;
    confirmedNanos = page.confirmedNanos();
    lastSaveNanos = confirmedNanos;
    // `born` identifies the topic's incarnation, and is 0 if unknown. If it has changed, the topic
    // was deleted and recreated, so the old position is discarded.
    if (page.born() != 0 && page.born() != cursor.born()) {
      cursor =
          new Cursor(topic, reading.from(), cursor.born() == 0 ? cursor.next() : null, page.born());
    }
  }

  private void handle(Page page) throws InterruptedException {
    setHandlesPage(page.reader() != 0 && !page.messages().isEmpty());
    try {
      for (KeptMessage message : page.messages()) {
        if (!handle(message, page.afterRestore())) {
          return;
        }
      }
    } finally {
      setHandlesPage(false);
    }
  }

  /// Passes one message to the handler, and backs off if the handler fails.
  ///
  /// @param afterRestore the number of the first message after a restore from a backup, or 0 if the
  ///   page has no such message
  /// @return false if the message was not handled, so that the rest of the page must be read again
  private boolean handle(KeptMessage message, long afterRestore) throws InterruptedException {
    long number = message.number();
    if (!begin(Activity.HANDLING)) {
      return false;
    }
    if (number == afterRestore && lastNumber != 0 && lastNumber < number) {
      handler.onRestored(topic, number);
    }
    lastNumber = number;
    Throwable failure = call(message);
    if (failure == null) {
      failures = 0;
      lastActiveNanos = scheduler.nanoTime();
      cursor = new Cursor(topic, reading.from(), number + 1, cursor.born());
      onHandled(number);
    } else if (mayHandle()) {
      LOG.warn("A subscriber of \"{}\" failed, and gets message {} again", topic, number, failure);
      pause(backoff.apply(++failures));
    }
    return failure == null;
  }

  private @Nullable Throwable call(KeptMessage message) {
    try {
      handler.handle(message);
      return null;
    } catch (Throwable e) {
      return e;
    } finally {
      end();
    }
  }

  private synchronized void onHandled(long number) {
    handled = number;
    saveAfter(port.savePeriod().toNanos());
  }

  /// Waits before a failed message is retried. The wait ends early if someone moves the
  /// subscriber's position, since that may skip the failing message.
  private synchronized void pause(Duration time) throws InterruptedException {
    long end = scheduler.nanoTime() + time.toNanos();
    for (long left = time.toNanos(); mayHandle() && left > 0; left = end - scheduler.nanoTime()) {
      boolean _ = scheduler.await(this, Math.min(left, tickNanos), () -> !mayHandle());
    }
  }

  private synchronized boolean begin(Activity next) {
    boolean allowed = next == Activity.HANDLING ? mayHandle() : isOpen();
    if (allowed) {
      activity = next;
    }
    return allowed;
  }

  /// Ends the current activity, and clears any interrupt that was aimed at it.
  private synchronized void end() {
    activity = Activity.NONE;
    boolean _ = Thread.interrupted();
  }

  private synchronized void interrupt(Activity target) {
    if (activity == target && thread != null) {
      thread.interrupt();
    }
  }

  private synchronized boolean isOpen() {
    return !closed && !stopping.getAsBoolean();
  }

  private synchronized boolean mayHandle() {
    return isOpen() && hasValidLease();
  }

  // ------------------------------------------------------------------------------------- the lease

  /// Returns false if the lease was lost. A reader without a subscriber needs no lease.
  private synchronized boolean hasValidLease() {
    return reader == 0 || (!renewalRejected && !isPastDeadline());
  }

  private synchronized boolean isPastDeadline() {
    return reader != 0 && scheduler.nanoTime() - confirmedNanos >= DEADLINE_TICK * tickNanos;
  }

  private synchronized void setHandlesPage(boolean handles) {
    handlesPage = handles;
    if (handles && !watchdogSet) {
      setWatchdog();
    }
  }

  private synchronized void setWatchdog() {
    watchdogSet = true;
    var _ = scheduler.upkeep().after(Duration.ofNanos(tickNanos), this::onWatchdog);
  }

  /// The watchdog ticks while a page is handled. It never blocks on the store, which may be
  /// unreachable.
  private synchronized void onWatchdog() {
    watchdogSet = false;
    if (handlesPage && tick()) {
      setWatchdog();
    }
  }

  /// Interrupts the handler if the lease is lost, and otherwise renews the lease when that is due.
  ///
  /// @return whether the reader still holds the subscriber
  private synchronized boolean tick() {
    if (!hasValidLease()) {
      if (activity == Activity.HANDLING) {
        LOG.warn("A reader of \"{}\" lost its lease, so its handler is interrupted", topic);
      }
      interrupt(Activity.HANDLING);
      return false;
    }
    if (scheduler.nanoTime() - confirmedNanos >= RENEW_TICK * tickNanos) {
      if (saving.get()) {
        renewWithPriority(); // The save is waiting for a thread, or behind other calls.
      }
      saveAfter(0);
    }
    return true;
  }

  /// Saves the progress, which also renews the lease, unless a save is in flight or began less than
  /// `nanos` ago.
  private synchronized void saveAfter(long nanos) {
    long now = scheduler.nanoTime();
    if (reader != 0 && now - lastSaveNanos >= nanos && !saving.getAndSet(true)) {
      lastSaveNanos = now;
      Progress progress = progress();
      scheduler.start("dcore-reader", () -> renew(progress, now, saving));
    }
  }

  /// Renews the lease without saving progress, which must not overtake the handler's own writes.
  private synchronized void renewWithPriority() {
    if (!renewing.getAndSet(true)) {
      long now = scheduler.nanoTime();
      Progress none = new Progress(topic, progress().subscriber(), reader, 0);
      scheduler.upkeep().execute(() -> Upkeep.prioritize(() -> renew(none, now, renewing)));
    }
  }

  private void renew(Progress progress, long sentNanos, AtomicBoolean inFlight) {
    try {
      onRenewed(progress.reader(), sentNanos, port.renew(progress, reading.lease()));
    } catch (DcoreException | InterruptedException | RuntimeException e) {
      LOG.debug("The lease of a reader of \"{}\" was not renewed", topic, e);
    } finally {
      inFlight.set(false);
    }
  }

  private synchronized void onRenewed(long readerId, long sentNanos, boolean held) {
    if (reader == readerId && !held) {
      renewalRejected = true;
    } else if (reader == readerId && sentNanos - confirmedNanos > 0) {
      confirmedNanos = sentNanos;
    }
  }

  private void release() {
    Progress progress = progress();
    try {
      // If the lease may have expired, renew it first, and release only if that succeeds. Otherwise
      // this could free a subscriber that another reader has taken over.
      if (progress.reader() != 0 && (!isPastDeadline() || port.renew(progress, reading.lease()))) {
        port.release(progress, CLEANUP_TIMEOUT);
      }
    } catch (DcoreException | InterruptedException | RuntimeException e) {
      LOG.warn(
          "A reader of \"{}\" could not save its progress, so some messages may be redelivered: {}",
          topic,
          e.getMessage());
    }
  }
}
