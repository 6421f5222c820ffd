package dev.dcore.io.persistence;

import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.compaction.CompactionPlanner;
import dev.dcore.kernel.persistence.compaction.KeyedRecord;
import dev.dcore.kernel.persistence.keyed.KeyedLog;
import dev.dcore.kernel.persistence.keyed.KeyedLogConfig;
import dev.dcore.kernel.persistence.keyed.KeyedLogEffect;
import dev.dcore.kernel.persistence.keyed.KeyedLogFiles;
import dev.dcore.kernel.persistence.keyed.KeyedLogInput;
import dev.dcore.kernel.persistence.keyed.LogIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Versions of keys in sorted segments, compacted while they are written to, in one directory: a
/// [KeyedLog] with a disk of its own. One at a time has the directory.
///
/// Thread-safe. Each call returns when it is done; one of each kind runs at a time, beside those of
/// other kinds. A compaction goes on when its caller is interrupted; an addition that has begun is
/// waited for.
public final class CompactedLog implements AutoCloseable {
  private static final Duration CLOSE_MAX = Duration.ofSeconds(10);
  private static final String CLOSED = "the log is closed";

  /// It tells logs apart that share a disk, and this one has a directory of its own.
  private static final LogIdentity IDENTITY = new LogIdentity(1, 1);

  /// Calls of one kind. Guarded by itself while one runs.
  private static final class Calls {
    private volatile CompletableFuture<KeyedLogEffect> answer = new CompletableFuture<>();
    private CountDownLatch ended = new CountDownLatch(0);
  }

  private final Calls adding = new Calls();
  private final Calls compacting = new Calls();
  private final Calls scanning = new Calls();
  private final DirectoryLock lock;
  private final FileDisk disk;
  private final KeyedLogFiles files;
  private final long through;

  /// From then on the disk answers nothing.
  private volatile boolean closed;

  // Guarded by this.
  private final Deque<Runnable> steps = new ArrayDeque<>();
  private boolean stepping;

  private CompactedLog(Path directory, KeyedLogConfig config)
      throws IOException, InterruptedException {
    Path absolute = directory.toAbsolutePath().normalize();
    String name = absolute.getFileName().toString();
    this.lock = DirectoryLock.acquire(absolute);
    this.disk = new FileDisk(name, absolute.resolveSibling(""), this::onDisk);
    this.files = new KeyedLogFiles(disk, 1, name, new KeyedLog(config), this::take);
    try {
      KeyedLogEffect found = ask(adding, new KeyedLogInput.Open(IDENTITY));
      this.through = found instanceof KeyedLogEffect.Opened known ? known.through() : 0;
    } catch (Throwable e) {
      close();
      throw e;
    }
  }

  /// @param directory made if there is none
  /// @throws IOException in one sentence
  public static CompactedLog open(Path directory, KeyedLogConfig config)
      throws IOException, InterruptedException {
    return new CompactedLog(directory, config);
  }

  /// The last sequence that had been added when this was opened: what came after is added again.
  public long through() {
    return through;
  }

  /// Adds what was written after all that was added before, durably ([KeyedLogInput.Add]).
  ///
  /// @throws IOException in one sentence; nothing was added
  public void add(List<KeyedRecord> records, long last) throws IOException, InterruptedException {
    KeyedLogEffect _ = ask(adding, new KeyedLogInput.Add(records, last));
  }

  /// No reader needs what was replaced up to this sequence; compactions drop it from now on.
  public void passed(long lowWater) {
    step(() -> files.step(System.nanoTime(), new KeyedLogInput.Passed(lowWater)));
  }

  /// Compacts once.
  ///
  /// @param logicalNanos the time by the clock of the records
  /// @return whether the planner found something
  /// @throws IOException in one sentence; everything is as before
  public boolean compact(CompactionPlanner planner, long logicalNanos)
      throws IOException, InterruptedException {
    return ask(compacting, new KeyedLogInput.Compact(planner, logicalNanos))
        instanceof KeyedLogEffect.Compacted;
  }

  /// Reads the newest state of all keys as it is now, in their order.
  ///
  /// @throws IOException in one sentence
  public void scan(Consumer<KeyedRecord> each) throws IOException, InterruptedException {
    if (Thread.holdsLock(scanning)) {
      throw new IllegalStateException("a scan cannot begin within another one");
    }
    KeyedLogInput next = new KeyedLogInput.Scan();
    synchronized (scanning) {
      while (ask(scanning, next) instanceof KeyedLogEffect.Scanned(var records, boolean last)) {
        records.forEach(each);
        if (last) {
          return;
        }
        next = new KeyedLogInput.ScanOn();
      }
    }
  }

  /// What is in progress ends, done or not.
  @Override
  public void close() {
    disk.close(lock::release);
    try {
      boolean _ = disk.awaitClosed(CLOSE_MAX);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    closed = true;
    failAll(CLOSED);
  }

  private KeyedLogEffect ask(Calls calls, KeyedLogInput input)
      throws IOException, InterruptedException {
    synchronized (calls) {
      // The work of a caller that was interrupted goes on.
      calls.ended.await();
      CompletableFuture<KeyedLogEffect> answer = new CompletableFuture<>();
      calls.answer = answer;
      // After the answer is in its place: a close from here on fails it.
      if (closed) {
        throw new IOException(CLOSED);
      }
      step(() -> files.step(System.nanoTime(), input));
      CountDownLatch ended = new CountDownLatch(1);
      calls.ended = ended;
      var _ = answer.whenComplete((_, _) -> ended.countDown());
      try {
        // The caller of an addition has to know whether it was done.
        return calls.equals(adding) ? answer.join() : answer.get();
      } catch (ExecutionException | CompletionException e) {
        throw new IOException(String.valueOf(answer.exceptionNow().getMessage()), e);
      }
    }
  }

  private void onDisk(DiskEvent event) {
    step(() -> files.onDisk(System.nanoTime(), event));
  }

  /// One step after the other: the disk may answer within one.
  private synchronized void step(Runnable next) {
    steps.add(next);
    if (!stepping) {
      stepping = true;
      try {
        for (Runnable each = steps.poll(); each != null; each = steps.poll()) {
          each.run();
        }
      } finally {
        stepping = false; // A caller that gave it nonsense hears of it, and others go on.
      }
    }
  }

  private void take(KeyedLogEffect effect) {
    switch (effect) {
      case KeyedLogEffect.Operate _,
          KeyedLogEffect.CompactionStarted _,
          KeyedLogEffect.Progress _ -> {}
      case KeyedLogEffect.WakeAt(long nanos) ->
          CompletableFuture.delayedExecutor(nanos - System.nanoTime(), TimeUnit.NANOSECONDS)
              .execute(() -> step(() -> files.step(System.nanoTime(), new KeyedLogInput.Wake())));
      case KeyedLogEffect.Opened _, KeyedLogEffect.Added _ -> adding.answer.complete(effect);
      case KeyedLogEffect.NothingToCompact _,
          KeyedLogEffect.CompactionCancelled _,
          KeyedLogEffect.Compacted _ ->
          compacting.answer.complete(effect);
      case KeyedLogEffect.Scanned _ -> scanning.answer.complete(effect);
      case KeyedLogEffect.AddFailed(String reason) -> fail(adding, reason);
      case KeyedLogEffect.CompactionFailed(String reason) -> fail(compacting, reason);
      case KeyedLogEffect.ScanFailed(String reason) -> fail(scanning, reason);
      case KeyedLogEffect.OpenFailed(String reason) -> failAll(reason);
      case KeyedLogEffect.Poisoned(String reason) -> failAll(reason + "; open the log again");
      case KeyedLogEffect.Corrupt(String file, long offset, String reason) ->
          failAll(file + " is damaged at byte " + offset + ": " + reason);
    }
  }

  private void failAll(String reason) {
    List.of(adding, compacting, scanning).forEach(calls -> fail(calls, reason));
  }

  private static void fail(Calls calls, String reason) {
    calls.answer.completeExceptionally(new IOException(reason));
  }
}
