package dev.dcore.adapters.etcd;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.internal.recipes.locks.WatchResume;
import dev.dcore.kernel.internal.recipes.locks.WatchResume.Effect;
import dev.dcore.kernel.internal.recipes.locks.WatchResume.Input;
import dev.dcore.kernel.store.WatchNotice;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ClientCall;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A watch on etcd that survives broken gRPC streams by opening new ones. [WatchResume] decides
/// when the next stream opens, and at which revision.
final class EtcdWatch implements KvStore.Notices {
  private final EtcdSpace space;
  private final EtcdCalls calls;
  private final Executor executor;
  private final RangeRequest range;
  private final long position;

  // The fields below are guarded by this.
  private final WatchResume resume;
  private CompletableFuture<List<WatchNotice>> pendingNext = new CompletableFuture<>();
  private @Nullable ClientCall<WatchRequest, WatchResponse> currentCall;
  private long latestStreamNumber;
  private @Nullable Exception endCause;

  /// @param range the watched keys
  /// @param position the store's current revision
  EtcdWatch(
      EtcdSpace space,
      EtcdCalls calls,
      Executor executor,
      RangeRequest range,
      long position,
      WatchResume resume) {
    this.space = space;
    this.calls = calls;
    this.executor = executor;
    this.range = range;
    this.position = position;
    this.resume = resume;
    step(new Input.Start());
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public synchronized CompletableFuture<List<WatchNotice>> next() {
    if (endCause != null) {
      return CompletableFuture.failedFuture(endCause);
    }
    CompletableFuture<List<WatchNotice>> answer = new CompletableFuture<>();
    pendingNext = answer;
    step(new Input.Take());
    return answer;
  }

  @Override
  public void end() {
    end(new IllegalStateException("the watch has ended"));
  }

  void end(Exception cause) {
    CompletableFuture<List<WatchNotice>> pending;
    synchronized (this) {
      if (endCause != null) {
        return;
      }
      endCause = cause;
      cancel();
      pending = pendingNext;
    }
    pending.completeExceptionally(cause);
  }

  synchronized boolean hasEnded() {
    return endCause != null;
  }

  /// Passes an input to the `resume` state machine, and executes the resulting effects.
  private synchronized void step(Input input) {
    if (endCause != null) {
      return;
    }
    List<Effect> effects = new ArrayList<>();
    resume.step(System.nanoTime(), input, effects::add);
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Open(long stream, long from, long afterNanos) -> {
          cancel();
          latestStreamNumber = stream;
          CompletableFuture.delayedExecutor(afterNanos, TimeUnit.NANOSECONDS, executor)
              .execute(() -> open(stream, from));
        }
        // Complete on another thread, because the consumer may call back into this watch.
        case Effect.Give(List<WatchNotice> notices) -> {
          var _ = pendingNext.completeAsync(() -> notices, executor);
        }
      }
    }
  }

  private void cancel() {
    if (currentCall != null) {
      currentCall.cancel("no longer needed", null);
      currentCall = null;
    }
  }

  /// Makes `call` the current stream. Cancels the call at once if a newer stream has been requested
  /// or the watch has ended.
  private synchronized void setCurrentCall(
      long stream, ClientCall<WatchRequest, WatchResponse> call) {
    if (stream == latestStreamNumber) {
      currentCall = call;
    }
    if (stream != latestStreamNumber || endCause != null) {
      call.cancel("no longer needed", null);
    }
  }

  /// Opens a stream that delivers the changes from revision `from` onward.
  ///
  /// This works around etcd issue 18089: a stream that starts exactly at the compaction revision
  /// silently misses the deletions of that revision. Streams therefore start at `from - 1`.
  ///
  /// There is one exception. If `from` is still in the future, it cannot be the compaction
  /// revision, and starting early would only delay the events. In that case the watch's first
  /// stream starts at `from`. If the store reaches `from` before etcd has created that stream, the
  /// stream is replaced.
  private void open(long stream, long from) {
    boolean startsInFuture = stream == 1 && from > position;
    WatchRequest request = request(startsInFuture ? from : Math.max(1, from - 1));
    setCurrentCall(
        stream, calls.watch(request, new Stream(stream, startsInFuture ? from : Long.MAX_VALUE)));
  }

  private WatchRequest request(long start) {
    WatchCreateRequest create =
        WatchCreateRequest.newBuilder()
            .setKey(range.getKey())
            .setRangeEnd(range.getRangeEnd())
            .setStartRevision(start)
            .build();
    return WatchRequest.newBuilder().setCreateRequest(create).build();
  }

  private final class Stream implements StreamObserver<WatchResponse> {
    private final long number;

    /// The stream may miss deletions if the store had already reached this revision when etcd
    /// created the stream. `Long.MAX_VALUE` means that the stream is always safe.
    private final long unsafeRevision;

    Stream(long number, long unsafeRevision) {
      this.number = number;
      this.unsafeRevision = unsafeRevision;
    }

    @Override
    public void onNext(WatchResponse response) {
      if (response.getCompactRevision() > 0) {
        // etcd has compacted changes that this stream has not delivered yet.
        step(new Input.Forgotten(number, response.getCompactRevision()));
      } else if (response.getCanceled()) {
        diagnose(false);
      } else if (response.getCreated() && response.getHeader().getRevision() >= unsafeRevision) {
        step(new Input.Broken(number));
      } else {
        step(
            new Input.Changed(
                number, response.getEventsList().stream().map(space::event).toList(), true));
      }
    }

    @Override
    public void onError(Throwable failure) {
      Status.Code code = Status.fromThrowable(failure).getCode();
      switch (code) {
        case CANCELLED, UNAVAILABLE -> step(new Input.Broken(number));
        default -> diagnose(code == Status.Code.RESOURCE_EXHAUSTED);
      }
    }

    @Override
    public void onCompleted() {
      step(new Input.Broken(number));
    }

    /// Finds out why a stream failed by reading the watched keys. If the user lacks permission, the
    /// read fails too, and the watch ends. If the auth token is no longer valid, the read triggers
    /// a new login.
    ///
    /// @param tooLarge whether the next changes exceed the size limit of a message. Such changes
    ///   are skipped as if they had been compacted
    private void diagnose(boolean tooLarge) {
      executor.execute(
          () -> {
            try {
              long revision = calls.revision(range);
              step(tooLarge ? new Input.Forgotten(number, revision) : new Input.Broken(number));
            } catch (StatusException e) {
              end(Failures.refused(e.getStatus()));
            } catch (KvStoreFailed _) {
              step(new Input.Broken(number));
            } catch (InterruptedException _) {
              // The store is closed.
            }
          });
    }
  }
}
