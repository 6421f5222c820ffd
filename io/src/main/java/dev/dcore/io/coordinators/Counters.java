package dev.dcore.io.coordinators;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// This program's counters. Each is stored as decimal text in one key. Concurrent updates are never
/// lost, because each is either a single command or a compare-and-set on the key's revision.
///
/// Additions are batched: each counter has at most one command in flight. Additions that arrive in
/// the meantime are combined into the next command. Each caller gets the value that it would have
/// seen if the additions had been applied one by one.
///
/// If the store has no add command, the whole batch is applied with one compare-and-set. Callers in
/// the same program therefore never conflict with each other. Thread-safe.
final class Counters {
  private final FencedStore store;

  /// Maps each counter's key to its queued calls. An entry exists only while a thread is sending
  /// that counter's batches.
  private final Map<String, Set<Call>> waiting = new HashMap<>();

  private static final class Call {
    private final long amount;
    private final Fence fence;

    /// The counter's value after this addition; empty if it would overflow.
    private final CompletableFuture<OptionalLong> sum = new CompletableFuture<>();

    Call(long amount, Fence fence) {
      this.fence = fence;
      this.amount = amount;
    }
  }

  Counters(FencedStore store) {
    this.store = store;
  }

  /// The counter that is stored under one key.
  final class Handle extends Counter {
    private final String key;

    Handle(String key) {
      this.key = key;
    }

    @Override
    public long get() throws KvStoreFailed, InterruptedException {
      return number(StoreCalls.get(store, Bytes.utf8(key)).orElse(null));
    }

    @Override
    public long add(long amount) throws KvStoreFailed, InterruptedException {
      CompletableFuture<OptionalLong> sum =
          store.holders().write(fence -> enqueue(key, new Call(amount, fence)), KvStoreFailed::new);
      try {
        return StoreCalls.await(sum).orElseThrow(() -> new ArithmeticException("long overflow"));
      } catch (InterruptedException e) {
        sum.cancel(false);
        throw e;
      }
    }

    @Override
    public boolean compareAndSet(long expected, long value)
        throws KvStoreFailed, InterruptedException {
      while (true) {
        KvItem found = StoreCalls.get(store, Bytes.utf8(key)).orElse(null);
        if (number(found) != expected) {
          return false;
        }
        if (replace(store::execute, Bytes.utf8(key), found, value)) {
          return true;
        }
      }
    }

    @Override
    public void delete() throws KvStoreFailed, InterruptedException {
      var _ =
          StoreCalls.await(store.execute(KvOp.Delete.of(Bytes.utf8(key))), KvAnswer.Deleted.class);
    }

    @Override
    public String toString() {
      return "the counter \"" + Names.unescape(key.substring(key.lastIndexOf('/') + 1)) + '"';
    }
  }

  private synchronized CompletableFuture<OptionalLong> enqueue(String key, Call call) {
    if (!waiting.containsKey(key)) {
      Thread.ofVirtual().name("dcore-counter").start(() -> sendAll(key));
    }
    waiting.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(call);
    return call.sum;
  }

  private void sendAll(String key) {
    for (List<Call> batch = take(key); !batch.isEmpty(); batch = take(key)) {
      try {
        send(Bytes.utf8(key), batch);
      } catch (KvStoreFailed | InterruptedException | RuntimeException e) {
        batch.forEach(call -> call.sum.completeExceptionally(e));
      }
    }
  }

  /// Dequeues the next batch. All amounts in a batch have the same sign, and their total fits in a
  /// `long`. Each caller's result then lies between the counter's old and new values, so it cannot
  /// overflow unless the new value does. All calls in a batch also have the same fence.
  private synchronized List<Call> take(String key) {
    List<Call> batch = new ArrayList<>();
    long total = 0;
    for (Iterator<Call> queued = waiting.getOrDefault(key, Set.of()).iterator();
        queued.hasNext(); ) {
      Call call = queued.next();
      if (call.sum.isCancelled()) {
        queued.remove();
      } else if ((batch.isEmpty() || batch.getFirst().fence.equals(call.fence))
          && (total == 0
              || ((total < 0) == (call.amount < 0) && sumFitsInLong(total, call.amount)))) {
        total += call.amount;
        batch.add(call);
        queued.remove();
      }
    }
    if (batch.isEmpty()) {
      waiting.remove(key);
    }
    return batch;
  }

  private void send(byte[] key, List<Call> batch) throws KvStoreFailed, InterruptedException {
    long total = batch.stream().mapToLong(call -> call.amount).sum();
    OptionalLong newValue = StoreCalls.await(store.plain().add(key, total, batch.getFirst().fence));
    long currentValue =
        newValue.isPresent() ? newValue.getAsLong() - total : compareAndSet(key, batch);
    for (Call call : batch) {
      if (sumFitsInLong(currentValue, call.amount)) {
        currentValue += call.amount;
        call.sum.complete(OptionalLong.of(currentValue));
      } else {
        call.sum.complete(OptionalLong.empty());
      }
    }
    if (newValue.equals(OptionalLong.of(0))) {
      deleteIfZero(key);
    }
  }

  /// A missing key also reads 0, so no caller has to wait for the outcome.
  private void deleteIfZero(byte[] key) {
    List<KvCompare> isZero = List.of(KvCompare.valueIs(key, Bytes.utf8("0")));
    var _ =
        store.plain().execute(new KvMutation.Txn(isZero, List.of(KvOp.Delete.of(key)), List.of()));
  }

  /// Applies a batch with a compare-and-set loop, skipping any amount that would overflow the
  /// counter.
  ///
  /// @return the counter's previous value
  private long compareAndSet(byte[] key, List<Call> batch)
      throws KvStoreFailed, InterruptedException {
    while (true) {
      KvItem item = StoreCalls.get(store.plain(), key).orElse(null);
      long currentValue = number(item);
      long sum = currentValue;
      for (Call call : batch) {
        sum += sumFitsInLong(sum, call.amount) ? call.amount : 0;
      }
      if (replace(
          change -> store.plain().execute(change, batch.getFirst().fence), key, item, sum)) {
        return currentValue;
      }
    }
  }

  /// Sets a counter, unless its key has been written since `item` was read. Returns whether it was
  /// set.
  private static boolean replace(
      Function<KvMutation, CompletableFuture<KvAnswer>> execute,
      byte[] key,
      @Nullable KvItem item,
      long number)
      throws KvStoreFailed, InterruptedException {
    KvCompare unchanged =
        item == null ? KvCompare.absent(key) : KvCompare.revisionIs(key, item.revision());
    KvOp write =
        number == 0 ? KvOp.Delete.of(key) : new KvOp.Put(key, Bytes.utf8(Long.toString(number)));
    KvMutation change = new KvMutation.Txn(List.of(unchanged), List.of(write), List.of());
    return StoreCalls.await(execute.apply(change), KvAnswer.Decided.class).succeeded();
  }

  private static boolean sumFitsInLong(long number, long amount) {
    return amount < 0 ? number >= Long.MIN_VALUE - amount : number <= Long.MAX_VALUE - amount;
  }

  /// The value of a counter, or 0 if its key does not exist.
  private static long number(@Nullable KvItem item) throws KvStoreFailed {
    if (item == null) {
      return 0;
    }
    try {
      return Long.parseLong(Names.text(item.value()));
    } catch (NumberFormatException _) {
      throw new KvStoreFailed(
          ErrorCode.FAILED_PRECONDITION,
          "the key " + Names.text(item.key()) + " does not hold a number");
    }
  }
}
