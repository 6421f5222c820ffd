package dev.dcore.node;

import dev.dcore.node.tracing.TraceContext;
import dev.dcore.node.tracing.TracingFeature;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Explains how long writes to the replicated store took, and where. Thread-safe.
///
/// Each replica keeps the times of its last entries, for about a second of a busy store. So the
/// trace of a write is put together when the write is over, and costs nothing before. This is done
/// for the slowest writes, for those whose caller wants it, and for the share that a listener asks
/// for. The replicas are asked about many writes at once.
public final class WriteTraces {
  /// The trace to which writes of this thread belong until it is closed.
  ///
  /// @param traceId empty when there is none
  /// @param parentId the caller's span
  /// @param wants whether the trace is recorded
  public record Caller(String traceId, String parentId, boolean wants) implements AutoCloseable {
    @Override
    public void close() {
      TraceContext.leave();
    }
  }

  private final TracingFeature tracing;

  WriteTraces(TracingFeature tracing) {
    this.tracing = tracing;
  }

  /// The slowest writes of the last ten minutes that this node was asked for, the slowest first.
  public List<WriteTrace> slowest() {
    return tracing.slowest();
  }

  /// From now on the writes that this thread begins belong to the trace of its own caller.
  ///
  /// ```text
  /// try (var caller = WriteTraces.callBy(traceparent)) { node.keyValues().put("a", "1"); }
  /// ```
  ///
  /// @param traceparent as in the header of this name; null or an illegal one names no trace
  public static Caller callBy(@Nullable String traceparent) {
    return TraceContext.enter(traceparent);
  }

  /// From now on reports this share of the writes, and all whose caller's trace is recorded.
  ///
  /// @param share from 0 to 1
  /// @param listener not called on the node's thread; further traces wait until it returns
  public Subscription subscribe(double share, Consumer<WriteTrace> listener) {
    return tracing.subscribe(share, listener);
  }
}
