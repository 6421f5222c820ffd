package dev.dcore.io.persistence;

import dev.dcore.io.internal.disk.DirectoryLock;
import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.retry.Uninterruptibly;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.compaction.CompactionPlanner;
import dev.dcore.kernel.persistence.compaction.CompactionPolicy;
import dev.dcore.kernel.persistence.compaction.DeadRatioPlanner;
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

/// A log that stores the versions of keys in sorted segment files, and can be compacted while it is
/// written to. This class is a blocking wrapper around a [KeyedLog] with its own directory. Only
/// one instance at a time can use the directory.
///
/// Thread-safe. There are three kinds of calls: additions, compactions and scans. Calls of the same
/// kind run one at a time, and calls of different kinds run concurrently. If the calling thread is
/// interrupted, `compact` throws and the compaction continues in the background, whereas an `add`
/// that has started waits until it is done.
@Api
public final class CompactedLog implements AutoCloseable {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
  private static final String CLOSED = "the log is closed";

  /// The identity distinguishes logs that share a disk. This log has its own directory, so a
  /// constant is enough.
  private static final LogIdentity IDENTITY = new LogIdentity(1, 1);

  /// Serializes the calls of one kind. A caller holds its monitor for the whole call.
  private static final class CallSlot {
    private volatile CompletableFuture<KeyedLogEffect> answer = new CompletableFuture<>();
    private CountDownLatch ended = new CountDownLatch(0);
  }

  private final CallSlot adding = new CallSlot();
  private final CallSlot compacting = new CallSlot();
  private final CallSlot scanning = new CallSlot();
  private final DirectoryLock lock;
  private final FileDisk disk;
  private final KeyedLogFiles files;
  private final long through;

  /// Once set, the disk delivers no more completions.
  private volatile boolean closed;

  // The pending calls into the log's state machine. Guarded by this.
  private final Deque<Runnable> steps = new ArrayDeque<>();
  private boolean stepping;

  private CompactedLog(Path directory, KeyedLogConfig config)
      throws IOException, InterruptedException {
    Path absolute = directory.toAbsolutePath().normalize();
    String name = absolute.getFileName().toString();
    this.lock = DirectoryLock.acquire(absolute);
    this.disk = new FileDisk(name, absolute.resolveSibling(""), this::onDisk);
    this.files = new KeyedLogFiles(disk, 1, name, new KeyedLog(config), this::onEffect);
    try {
      KeyedLogEffect found = call(adding, new KeyedLogInput.Open(IDENTITY));
      this.through = found instanceof KeyedLogEffect.Opened opened ? opened.through() : 0;
    } catch (Throwable e) {
      close();
      throw e;
    }
  }

  /// Opens the log in a directory.
  ///
  /// @param directory created if it does not exist
  /// @throws IOException if the log cannot be opened
  public static CompactedLog open(Path directory, KeyedLogConfig config)
      throws IOException, InterruptedException {
    return new CompactedLog(directory, config);
  }

  /// Returns the highest sequence number that the log covered when it was opened. The caller must
  /// add any later records again.
  public long through() {
    return through;
  }

  /// Durably adds records, which must be newer than all records added so far ([KeyedLogInput.Add]).
  /// Afterwards the log covers all sequence numbers up to `last`, even if no record has that
  /// number.
  ///
  /// @throws IOException if the addition fails; nothing was added
  public void add(List<KeyedRecord> records, long last) throws IOException, InterruptedException {
    KeyedLogEffect _ = call(adding, new KeyedLogInput.Add(records, last));
  }

  /// Raises the low-water mark. Compactions may then drop the versions that were superseded at or
  /// before this sequence number, because no reader needs them.
  public void passed(long lowWater) {
    step(() -> files.step(System.nanoTime(), new KeyedLogInput.Passed(lowWater)));
  }

  /// Runs one compaction.
  ///
  /// @param logicalNanos the current time, on the same logical clock as the records
  /// @return whether the planner found anything to compact
  /// @throws IOException if the compaction fails; the log is unchanged
  /// @throws IllegalArgumentException for a [DeadRatioPlanner], which needs an index of the keys
  public boolean compact(CompactionPlanner planner, long logicalNanos)
      throws IOException, InterruptedException {
    return compact((CompactionPolicy) planner, logicalNanos);
  }

  /// Like [#compact(CompactionPlanner, long)], with a policy of your own.
  ///
  /// @throws IOException also if the policy throws, or its plan is unsafe
  public boolean compact(CompactionPolicy policy, long logicalNanos)
      throws IOException, InterruptedException {
    if (policy instanceof DeadRatioPlanner) {
      throw new IllegalArgumentException(
          "a CompactedLog does not know which bytes are obsolete, so DeadRatioPlanner would never"
              + " compact it: use SizeTieredPlanner");
    }
    return call(compacting, () -> files.compact(System.nanoTime(), policy, logicalNanos))
        instanceof KeyedLogEffect.Compacted;
  }

  /// Reads a snapshot of the newest state of all keys, in key order.
  ///
  /// @throws IOException if the log cannot be read
  public void scan(Consumer<KeyedRecord> consumer) throws IOException, InterruptedException {
    if (Thread.holdsLock(scanning)) {
      throw new IllegalStateException("scans cannot be nested");
    }
    KeyedLogInput next = new KeyedLogInput.Scan();
    synchronized (scanning) {
      while (call(scanning, next) instanceof KeyedLogEffect.Scanned(var records, boolean last)) {
        records.forEach(consumer);
        if (last) {
          return;
        }
        next = new KeyedLogInput.ScanOn();
      }
    }
  }

  /// Closes the log. Operations in progress end, whether or not they are complete.
  @Override
  public void close() {
    disk.close(lock::release);
    boolean _ = Uninterruptibly.await(() -> disk.awaitClosed(CLOSE_TIMEOUT));
    closed = true;
    failAll(CLOSED);
  }

  private KeyedLogEffect call(CallSlot slot, KeyedLogInput input)
      throws IOException, InterruptedException {
    return call(slot, () -> files.step(System.nanoTime(), input));
  }

  private KeyedLogEffect call(CallSlot slot, Runnable request)
      throws IOException, InterruptedException {
    synchronized (slot) {
      // Wait for the previous request, which is still running if its caller was interrupted.
      slot.ended.await();
      CompletableFuture<KeyedLogEffect> answer = new CompletableFuture<>();
      slot.answer = answer;
      // Check `closed` only after storing the future. If `close()` runs concurrently, either this
      // check sees it, or `close()` sees the future and fails it.
      if (closed) {
        throw new IOException(CLOSED);
      }
      step(request);
      CountDownLatch ended = new CountDownLatch(1);
      slot.ended = ended;
      var _ = answer.whenComplete((_, _) -> ended.countDown());
      try {
        // An addition is awaited uninterruptibly, because its caller must know the outcome.
        return slot.equals(adding) ? answer.join() : answer.get();
      } catch (ExecutionException | CompletionException e) {
        throw new IOException(String.valueOf(answer.exceptionNow().getMessage()), e);
      }
    }
  }

  private void onDisk(DiskEvent event) {
    step(() -> files.onDisk(System.nanoTime(), event));
  }

  /// Runs calls into the log's state machine one at a time. The disk may report a completion in the
  /// middle of such a call, so nested calls are queued until the current one has returned.
  private synchronized void step(Runnable next) {
    steps.add(next);
    if (!stepping) {
      stepping = true;
      try {
        for (Runnable each = steps.poll(); each != null; each = steps.poll()) {
          each.run();
        }
      } finally {
        stepping = false; // An invalid request throws to its caller; the log stays usable.
      }
    }
  }

  private void onEffect(KeyedLogEffect effect) {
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
    List.of(adding, compacting, scanning).forEach(slot -> fail(slot, reason));
  }

  private static void fail(CallSlot slot, String reason) {
    slot.answer.completeExceptionally(new IOException(reason));
  }
}
