package dev.dcore.node.internal.crdt;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.Writer;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.Kind;
import dev.dcore.kernel.internal.protocols.crdt.Limits;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.crdt.CrdtPort.Quorum;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Runs read-modify-write updates of CRDTs. Each update reads a key's concurrent values (its
/// siblings), and replaces exactly those with a new value.
///
/// This program's updates of one key are queued and applied in sequence, so each sees the previous
/// result. If they ran concurrently, each would add a sibling and wait for its own disk sync.
/// Queued updates with the same quorum share one read and one write. Thread-safe.
public final class Merges {
  /// Maximum number of cached [LocalWriter]s, each of which retains one value. An object whose
  /// writer was evicted gets a new one on its next update.
  private static final int LOCAL_WRITERS_MAX = 1_024;

  /// One caller's update function.
  @FunctionalInterface
  public interface Step {
    /// Computes the key's values after the update.
    ///
    /// @return the new value first, followed by any of the old `values` that should be kept
    List<byte[]> apply(List<byte[]> values, LocalWriter localWriter) throws DcoreException;
  }

  /// Tests whether the state being updated already includes the result of an earlier update.
  @FunctionalInterface
  public interface Inclusion {
    boolean includes(byte[] earlier) throws DcoreException;
  }

  /// The identity under which this program updates one object. Only a running [Step] may use it.
  public final class LocalWriter {
    private @Nullable Writer writer;
    private byte @Nullable [] lastResult;

    private LocalWriter() {}

    /// Returns the writer id for the next update, which is normally the same as for the last one.
    ///
    /// A CRDT derives a writer's next sequence number from the state. After a failed write, a
    /// deletion or a failover, the state may lack this writer's last update, and a sequence number
    /// would be used twice. In that case, this method switches to a new id.
    public Writer writer(Inclusion state) throws DcoreException {
      if (writer == null || (lastResult != null && !state.includes(lastResult))) {
        writer = new Writer(0, 0, scheduler.random().nextLong());
        lastResult = null;
      }
      return writer;
    }
  }

  private record Target(ObjectId object, String key) {}

  private record Update(
      Quorum quorum, long ttlMillis, Step step, CompletableFuture<byte[]> result) {}

  private final CrdtPort replica;
  private final Scheduler scheduler;

  // The queued updates of each key. A key has an entry for as long as a thread is processing its
  // queue. Guarded by this.
  private final Map<Target, List<Update>> waiting = new HashMap<>();
  private final SequencedMap<Target, LocalWriter> localWriters = new LinkedHashMap<>();

  Merges(CrdtPort replica, Scheduler scheduler) {
    this.replica = replica;
    this.scheduler = scheduler;
  }

  /// Queues an update. The future completes with the step's result once its batch is written.
  synchronized CompletableFuture<byte[]> submit(
      ObjectId object, String key, long ttlMillis, Quorum quorum, Step step) throws DcoreException {
    Target target = new Target(object, key);
    List<Update> updates = waiting.get(target);
    if (updates == null) {
      updates = new ArrayList<>();
      waiting.put(target, updates);
      scheduler.start("dcore-merge", () -> processQueue(target));
    } else if (updates.size() >= Limits.PENDING_MAX) {
      throw new DcoreException(
          ErrorCode.OVERLOADED,
          updates.size() + " updates of this key are waiting: retry when some have completed");
    }
    Update update = new Update(quorum, ttlMillis, step, new CompletableFuture<>());
    updates.add(update);
    return update.result;
  }

  private void processQueue(Target target) {
    LocalWriter localWriter = localWriter(target);
    for (List<Update> updates = take(target); !updates.isEmpty(); updates = take(target)) {
      try {
        merge(target, localWriter, updates);
      } catch (Throwable e) {
        updates.forEach(each -> each.result.completeExceptionally(Failures.causeOf(e)));
      }
    }
  }

  private void merge(Target target, LocalWriter localWriter, List<Update> updates) {
    Quorum quorum = updates.getFirst().quorum;
    Item read = replica.read(target.object, target.key, quorum).join();
    List<byte[]> values = read.values();
    List<Runnable> completions = new ArrayList<>();
    long ttlMillis = 0;
    for (Update update : updates) {
      try {
        values = update.step.apply(values, localWriter);
        byte[] result = values.getFirst();
        localWriter.lastResult = result;
        ttlMillis = update.ttlMillis;
        completions.add(() -> update.result.complete(result));
      } catch (Throwable e) {
        update.result.completeExceptionally(e);
      }
      // Clear any interrupt that this step left, so that it does not affect the next step.
      boolean _ = Thread.interrupted();
    }
    if (!completions.isEmpty()) {
      replica.write(target.object, changes(target, read, values), ttlMillis, quorum).join();
      completions.forEach(Runnable::run);
    }
  }

  /// Returns the changes that leave the key with exactly these values.
  ///
  /// A value that the updates left untouched (the same array as in `read`) is not written again.
  /// Rewriting it would give it a new write id (*dot*). A concurrent write that replaces the old
  /// dot would then fail to remove the value.
  private static List<Change> changes(Target target, Item read, List<byte[]> values) {
    List<Dot> replaced = new ArrayList<>(read.dots());
    List<byte[]> added = new ArrayList<>();
    for (byte[] value : values) {
      int index = read.values().indexOf(value);
      if (index < 0) {
        added.add(value);
      } else {
        replaced.remove(read.dotOf(index));
      }
    }
    byte[] key = Texts.utf8(target.key);
    return added.stream().<Change>map(value -> new Change.Replace(key, replaced, value)).toList();
  }

  /// Dequeues all updates that have the same quorum as the oldest. While replicas are unreachable,
  /// the queue therefore waits for one timeout per distinct quorum, rather than one per update.
  ///
  /// @return an empty list if the processing thread should exit
  private synchronized List<Update> take(Target target) {
    List<Update> updates = waiting.remove(target);
    if (updates == null || updates.isEmpty()) {
      return List.of();
    }
    Quorum oldest = updates.getFirst().quorum;
    List<Update> taken = new ArrayList<>();
    List<Update> others = new ArrayList<>();
    updates.forEach(update -> (update.quorum.equals(oldest) ? taken : others).add(update));
    waiting.put(target, others);
    return taken;
  }

  private synchronized LocalWriter localWriter(Target target) {
    LocalWriter cached = localWriters.get(target);
    LocalWriter localWriter = cached == null ? new LocalWriter() : cached;
    if (target.object.kind() == Kind.CUSTOM) {
      localWriters.putLast(target, localWriter);
      if (localWriters.size() > LOCAL_WRITERS_MAX) {
        localWriters.pollFirstEntry();
      }
    }
    return localWriter;
  }
}
