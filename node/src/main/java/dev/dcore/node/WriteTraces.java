package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.node.internal.base.TraceContext;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Shows how long writes to the replicated store took, and where the time went. Thread-safe.
///
/// Each replica keeps timings for its most recent log entries, which cover about a second on a busy
/// store. A trace is assembled from these timings after the write has completed, so tracing does
/// not slow the write down. The timings are fetched from the replicas in batches.
///
/// A write is traced if it is among the slowest, if it is part of a distributed trace that its
/// caller started, or if it is sampled for a listener.
@Api
public abstract class WriteTraces {
  /// The trace context that applies to this thread's writes until the context is closed.
  ///
  /// @param traceId the trace's ID, or empty if there is no trace
  /// @param parentId the ID of the caller's span
  /// @param wants whether the trace is sampled
  /// @hidden
  @Internal
  public record Caller(String traceId, String parentId, boolean wants) implements AutoCloseable {
    @Override
    public void close() {
      TraceContext.leave();
    }
  }

  /// Constructor for the implementation and for test fakes.
  protected WriteTraces() {}

  /// Returns the slowest writes that this node received in the last ten minutes, slowest first.
  public abstract List<WriteTrace> slowest();

  /// Attaches the writes that this thread starts to the caller's trace, until the result is closed.
  ///
  /// ```text
  /// try (var caller = WriteTraces.callBy(traceparent)) { node.keyValues().put("a", "1"); }
  /// ```
  ///
  /// @param traceparent the value of a `traceparent` header; null or an invalid value means no
  ///   trace
  /// @hidden
  @Internal
  public static Caller callBy(@Nullable String traceparent) {
    TraceContext.Parent parent = TraceContext.enter(traceparent);
    return new Caller(parent.traceId(), parent.spanId(), parent.sampled());
  }

  /// Subscribes to the traces of a sample of all writes. In addition, the listener receives the
  /// trace of every write whose caller passed a `traceparent` with the sampled flag set.
  ///
  /// @param sampleRate the fraction of writes to sample, from 0 to 1
  /// @param listener the callback, which does not run on the node's event loop. Later traces wait
  ///   until it returns
  public abstract Subscription subscribe(double sampleRate, Consumer<WriteTrace> listener);
}
