package dev.dcore.node.topics;

import dev.dcore.node.topics.TopicSource.Page;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hands the messages of a kept topic to a handler, one at a time and in order. Thread-safe.
///
/// The reader of a subscriber holds a lease, and renews it while it handles messages. It has a
/// deadline on its own clock, which comes before the store lets another reader begin. From then on
/// it begins no call, and it interrupts the one that runs.
///
/// @param <M> a message
public final class TopicFollower<M> {
  private static final Logger LOG = LoggerFactory.getLogger(TopicFollower.class);

  /// How often the deadline is checked within a lease's time.
  private static final int TICKS = 30;

  /// Leaves time for several retries.
  private static final int RENEW_TICK = 10;

  /// Leaves time for an interrupted handler to end, and for clocks that drift.
  private static final int DEADLINE_TICK = 25;

  /// No store keeps so many messages, so only a restore makes numbers jump that far.
  private static final long RESTORE_JUMP = 1L << 31;

  /// Time for an interrupted handler to end and for the progress to be saved.
  private static final Duration CLEANUP = Duration.ofSeconds(3);

  /// Handles a message.
  @FunctionalInterface
  public interface Handler<M> {
    /// @throws Exception when it has failed: it is called again with the same message
    void handle(M message) throws Exception;
  }

  private enum Activity {
    NONE,
    READING,
    HANDLING
  }

  private final TopicSource<M> source;
  private final Handler<M> handler;
  private final IntFunction<Duration> backoff;
  private final long tickNanos;
  private final CountDownLatch ended = new CountDownLatch(1);

  // Confined to the thread that runs.
  private int failures;
  private long lastNumber;

  // Guarded by this.
  private @Nullable Thread thread;
  private Activity activity = Activity.NONE;
  private boolean closed;
  private long reader;
  private long handled;

  /// Before the store last confirmed the reader.
  private long askedNanos;

  private long renewalNanos;
  private boolean renewing;
  private boolean dismissed;

  /// @param backoff the pause after so many failures in a row
  public TopicFollower(TopicSource<M> source, Handler<M> handler, IntFunction<Duration> backoff) {
    this.source = source;
    this.handler = handler;
    this.backoff = backoff;
    this.tickNanos = source.time().toNanos() / TICKS;
  }

  /// Reads on the calling thread until this is closed or the source ends. Then it saves its
  /// progress and releases the subscriber.
  public void run() {
    synchronized (this) {
      thread = Thread.currentThread();
    }
    try {
      for (Page<M> page = read(); page != null; page = read()) {
        handle(page);
      }
    } catch (InterruptedException _) {
      // It is closed.
    } finally {
      release();
      ended.countDown();
    }
  }

  /// No call begins after this. One that runs continues, and its progress is saved.
  public synchronized void close() {
    closed = true;
    notifyAll();
    interrupt(Activity.READING);
  }

  /// Closes, and waits until [#run] has returned, unless the handler itself calls this. The handler
  /// is interrupted when the time is over or the caller is interrupted.
  public void stop(Duration time) {
    synchronized (this) {
      close();
      if (Thread.currentThread().equals(thread)) {
        return;
      }
    }
    boolean interrupted = !awaitEnd(time);
    if (ended.getCount() > 0) {
      interrupt(Activity.HANDLING);
      interrupted |= !awaitEnd(CLEANUP);
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits until [#run] has returned, however long the handler takes.
  public void join() throws InterruptedException {
    ended.await();
  }

  /// @return false when the caller was interrupted
  private boolean awaitEnd(Duration time) {
    try {
      boolean _ = ended.await(TimeUnit.NANOSECONDS.convert(time), TimeUnit.NANOSECONDS);
      return true;
    } catch (InterruptedException _) {
      return false;
    }
  }

  // -------------------------------------------------------------------------------------- messages

  private @Nullable Page<M> read() throws InterruptedException {
    long as;
    long through;
    synchronized (this) {
      if (!begin(Activity.READING)) {
        return null;
      }
      as = reader;
      through = handled;
    }
    try {
      Page<M> page = source.read(as, through, this::hasLapsed);
      if (page != null) {
        onPage(page);
      }
      return page;
    } finally {
      end();
    }
  }

  private synchronized void onPage(Page<M> page) {
    if (page.reader() != reader) {
      failures = 0; // It begins where the store says: the subscriber may have been moved.
    }
    reader = page.reader();
    handled = 0;
    dismissed = false;
    askedNanos = page.askedNanos();
    renewalNanos = askedNanos;
  }

  private void handle(Page<M> page) throws InterruptedException {
    boolean leased = page.reader() != 0 && !page.messages().isEmpty();
    Thread watchdog = leased ? Thread.ofVirtual().name("dcore-reader").start(this::watch) : null;
    try {
      for (M message : page.messages()) {
        if (!handle(message)) {
          return;
        }
      }
    } finally {
      if (watchdog != null) {
        watchdog.interrupt();
      }
    }
  }

  /// @return false when the rest of the page is to be read again
  private boolean handle(M message) throws InterruptedException {
    long number = source.number(message);
    if (!begin(Activity.HANDLING)) {
      return false;
    }
    noteRestore(number);
    Throwable failure = call(message);
    if (failure == null) {
      failures = 0;
      onHandled(number);
    } else if (mayHandle()) {
      LOG.warn("A subscriber of \"{}\" failed, and gets message {} again", source, number, failure);
      pause(backoff.apply(++failures));
    }
    return failure == null;
  }

  private void noteRestore(long number) {
    if (lastNumber != 0 && number - lastNumber > RESTORE_JUMP) {
      LOG.warn(
          "The store was restored: \"{}\" has lost the messages that came after the backup, and"
              + " continues with number {}",
          source,
          number);
    }
    lastNumber = number;
  }

  private @Nullable Throwable call(M message) {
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
    renewAfter(source.savePeriod().toNanos());
  }

  /// Ends early when the subscriber was moved, perhaps past the message that fails.
  private synchronized void pause(Duration time) throws InterruptedException {
    long end = System.nanoTime() + time.toNanos();
    for (long left = time.toNanos(); mayHandle() && left > 0; left = end - System.nanoTime()) {
      TimeUnit.NANOSECONDS.timedWait(this, Math.min(left, tickNanos));
    }
  }

  private synchronized boolean begin(Activity next) {
    boolean may = next == Activity.HANDLING ? mayHandle() : isOpen();
    if (may) {
      activity = next;
    }
    return may;
  }

  /// An interrupt was meant for this activity alone.
  private synchronized void end() {
    activity = Activity.NONE;
    boolean _ = Thread.interrupted();
  }

  private synchronized void interrupt(Activity only) {
    if (activity == only && thread != null) {
      thread.interrupt();
    }
  }

  private synchronized boolean isOpen() {
    return !closed && !source.isStopping();
  }

  private synchronized boolean mayHandle() {
    return isOpen() && holds();
  }

  // ------------------------------------------------------------------------------------- the lease

  private synchronized boolean holds() {
    return reader == 0 || (!dismissed && !hasLapsed());
  }

  private synchronized boolean hasLapsed() {
    return reader != 0 && System.nanoTime() - askedNanos >= DEADLINE_TICK * tickNanos;
  }

  /// Runs while a page is handled. It never waits for the store, which may be out of reach.
  private void watch() {
    try {
      do {
        Thread.sleep(Duration.ofNanos(tickNanos));
      } while (tick());
    } catch (InterruptedException _) {
      // The page is done.
    }
  }

  /// @return whether the reader still holds the subscriber
  private synchronized boolean tick() {
    if (!holds()) {
      if (activity == Activity.HANDLING) {
        LOG.warn("A reader of \"{}\" has lost its subscriber: its handler is interrupted", source);
      }
      interrupt(Activity.HANDLING);
      return false;
    }
    if (System.nanoTime() - askedNanos >= RENEW_TICK * tickNanos) {
      renewAfter(0);
    }
    return true;
  }

  /// @param nanos since the last renewal began
  private synchronized void renewAfter(long nanos) {
    long now = System.nanoTime();
    if (reader != 0 && !renewing && now - renewalNanos >= nanos) {
      renewing = true;
      renewalNanos = now;
      long as = reader;
      long through = handled;
      Thread.ofVirtual().name("dcore-reader").start(() -> renew(as, through, now));
    }
  }

  private void renew(long as, long through, long asked) {
    try {
      onRenewed(as, asked, source.renew(as, through));
    } catch (IOException | InterruptedException | RuntimeException e) {
      LOG.debug("The lease of a reader of \"{}\" was not renewed", source, e);
    } finally {
      synchronized (this) {
        renewing = false;
      }
    }
  }

  private synchronized void onRenewed(long as, long asked, boolean held) {
    if (reader == as && !held) {
      dismissed = true;
    } else if (reader == as && asked - askedNanos > 0) {
      askedNanos = asked;
    }
  }

  private void release() {
    long as;
    long through;
    synchronized (this) {
      as = reader;
      through = handled;
    }
    try {
      // One that may have been replaced must not say that the subscriber is free.
      if (as != 0 && (!hasLapsed() || source.renew(as, through))) {
        source.release(as, through);
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      LOG.warn(
          "A reader of \"{}\" could not save its progress, so some messages may come again: {}",
          source,
          e.getMessage());
    }
  }
}
