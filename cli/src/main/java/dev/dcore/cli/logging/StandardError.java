package dev.dcore.cli.logging;

import dev.dcore.io.internal.retry.Uninterruptibly;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Writes an agent's stderr asynchronously. A dedicated thread does the writing, so no other thread
/// blocks if the process that reads stderr stalls. Entries that overflow the queue are dropped and
/// counted. Thread-safe.
final class StandardError {
  /// Maximum number of queued entries. This queue is larger than the log file's, so any burst that
  /// reaches the file without loss also reaches stderr.
  static final int ENTRIES_MAX = 4_096;

  /// Maximum length of a buffered line. Longer text is written without waiting for a line break.
  private static final int LINE_BYTES_MAX = 64 << 10;

  /// How long a print call waits for its text to be written. The caller may be about to halt the
  /// process, which would lose queued text.
  private static final Duration PRINT_TIMEOUT = Duration.ofMillis(250);

  /// How long an exiting process waits for the queued entries to be written.
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

  private final PrintStream target;
  private final UnaryOperator<String> formatter;
  private final BlockingQueue<Runnable> queue = new LinkedBlockingQueue<>(ENTRIES_MAX);
  private final AtomicLong dropped = new AtomicLong();
  private final Lines lines = new Lines();

  /// The number of queued entries that have not been written yet.
  private final AtomicLong unwritten = new AtomicLong();

  /// @param formatter a function that turns printed text, including its line break, into a log line
  StandardError(PrintStream target, UnaryOperator<String> formatter) {
    this.target = target;
    this.formatter = formatter;
    Thread.ofPlatform().name("dcore-stderr").daemon().start(this::writeAll);
  }

  /// Queues an entry without blocking.
  ///
  /// @param entry produces the text with its line break; called on the writer thread
  void add(Supplier<String> entry) {
    unwritten.incrementAndGet();
    if (!queue.offer(() -> write(entry))) {
      unwritten.decrementAndGet();
      dropped.incrementAndGet();
    }
  }

  /// Returns a replacement for `System.err`. It buffers text, and queues it as one entry when a
  /// write ends with a line break.
  PrintStream printer() {
    return new PrintStream(lines, false, StandardCharsets.UTF_8);
  }

  /// Waits until everything is written, or until the timeout.
  void flush() {
    lines.queueLine();
    await(FLUSH_TIMEOUT);
  }

  private void await(Duration timeout) {
    CountDownLatch written = new CountDownLatch(1);
    long nanos = timeout.toNanos();
    boolean _ =
        Uninterruptibly.await(
            () ->
                queue.offer(written::countDown, nanos, TimeUnit.NANOSECONDS)
                    && written.await(nanos, TimeUnit.NANOSECONDS));
  }

  private void writeAll() {
    try {
      while (true) {
        queue.take().run();
      }
    } catch (InterruptedException _) {
      // The process is exiting.
    }
  }

  private void write(Supplier<String> entry) {
    try {
      target.print(entry.get());
    } catch (RuntimeException _) {
      dropped.incrementAndGet(); // Formatting failed for this entry only.
    }
    // Report dropped entries once the queue has drained.
    long missing = unwritten.decrementAndGet() == 0 ? dropped.getAndSet(0) : 0;
    if (missing > 0) {
      target.print(formatter.apply(missing + " lines are missing here: read them in agent.log\n"));
    }
    target.flush();
  }

  /// Buffers printed bytes until a line is complete.
  private final class Lines extends OutputStream {
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    @Override
    public void write(int next) {
      write(new byte[] {(byte) next}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
      line.write(bytes, offset, length);
      if (line.size() >= LINE_BYTES_MAX || (length > 0 && bytes[offset + length - 1] == '\n')) {
        // Wait for the text only if the writer has no backlog, which may mean that it is stalled.
        boolean writerIsIdle = unwritten.get() == 0;
        queueLine();
        if (writerIsIdle) {
          await(PRINT_TIMEOUT);
        }
      }
    }

    synchronized void queueLine() {
      if (line.size() > 0) {
        String text = line.toString(StandardCharsets.UTF_8);
        line.reset();
        add(() -> formatter.apply(text));
      }
    }
  }
}
