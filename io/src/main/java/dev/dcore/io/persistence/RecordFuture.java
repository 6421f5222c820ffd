package dev.dcore.io.persistence;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The future that completes when one record of a write-ahead log is durable. Only the log can
/// complete it.
///
/// All threads that are blocked on records of the same [Batch] are woken together. Dependent
/// actions never run on the log's threads, because an action may block, throw or set the interrupt
/// flag. That flag would break the log, since a `FileChannel` closes itself when an interrupted
/// thread uses it.
final class RecordFuture extends CompletableFuture<Void> {
  private static final String READ_ONLY = "only the log can complete this future";

  /// A group of records that become durable together. Each record needs its own future so that
  /// dependent actions run in log order; a shared future would run them in an undefined order. All
  /// methods except [#wake] require the log's lock.
  static final class Batch {
    private final CompletableFuture<Void> batchResult = new CompletableFuture<>();
    private final List<RecordFuture> records = new ArrayList<>();
    private final Executor callbacks;

    Batch(Executor callbacks) {
      this.callbacks = callbacks;
    }

    /// Adds a record and returns its future. The batch must not have succeeded or failed yet.
    RecordFuture add() {
      RecordFuture record = new RecordFuture(batchResult);
      records.add(record);
      return record;
    }

    /// Schedules the dependent actions of all records, in constant time. The caller should then
    /// call [#wake] to release the blocked threads.
    void succeed() {
      callbacks.execute(
          () -> {
            wake();
            records.forEach(RecordFuture::succeed);
          });
    }

    /// Wakes the threads that are blocked on this batch's records. Call it after [#succeed].
    void wake() {
      batchResult.complete(null);
    }

    void fail(Throwable cause) {
      batchResult.completeExceptionally(cause);
      callbacks.execute(() -> records.forEach(record -> record.fail(cause)));
    }
  }

  private final CompletableFuture<Void> batchResult;

  private RecordFuture(CompletableFuture<Void> batchResult) {
    this.batchResult = batchResult;
  }

  private void succeed() {
    super.complete(null);
  }

  private void fail(Throwable cause) {
    super.completeExceptionally(cause);
  }

  @Override
  public Void get() throws InterruptedException, ExecutionException {
    return batchResult.get();
  }

  @Override
  public Void get(long time, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    return batchResult.get(time, unit);
  }

  @Override
  public Void join() {
    return batchResult.join();
  }

  @Override
  public Void getNow(@Nullable Void otherwise) {
    return batchResult.getNow(null);
  }

  @Override
  public Void resultNow() {
    return batchResult.resultNow();
  }

  @Override
  public Throwable exceptionNow() {
    return batchResult.exceptionNow();
  }

  @Override
  public State state() {
    return batchResult.state();
  }

  @Override
  public boolean isDone() {
    return batchResult.isDone();
  }

  @Override
  public boolean isCompletedExceptionally() {
    return batchResult.isCompletedExceptionally();
  }

  @Override
  public boolean complete(@Nullable Void value) {
    throw new UnsupportedOperationException(READ_ONLY);
  }

  @Override
  public boolean completeExceptionally(Throwable cause) {
    throw new UnsupportedOperationException(READ_ONLY);
  }

  @Override
  public CompletableFuture<Void> completeAsync(Supplier<? extends Void> value, Executor executor) {
    throw new UnsupportedOperationException(READ_ONLY);
  }

  @Override
  public CompletableFuture<Void> orTimeout(long time, TimeUnit unit) {
    return copy().orTimeout(time, unit);
  }

  @Override
  public CompletableFuture<Void> completeOnTimeout(@Nullable Void value, long time, TimeUnit unit) {
    return copy().completeOnTimeout(null, time, unit);
  }

  @Override
  public boolean cancel(boolean interrupt) {
    return false;
  }

  @Override
  public void obtrudeValue(@Nullable Void value) {
    throw new UnsupportedOperationException(READ_ONLY);
  }

  @Override
  public void obtrudeException(Throwable cause) {
    throw new UnsupportedOperationException(READ_ONLY);
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new CompletableFuture<>();
  }
}
