package dev.dcore.node.internal.operations.tracing;

import dev.dcore.node.Messages;
import dev.dcore.node.Subscription;
import dev.dcore.node.WriteTrace;
import dev.dcore.node.WriteTrace.Part;
import dev.dcore.node.WriteTraces;
import dev.dcore.node.internal.base.TraceContext;
import dev.dcore.node.internal.base.TraceContext.Parent;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.store.StoreFeature;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements [WriteTraces]. After a slow or sampled write has completed, a background thread
/// fetches its timings from all replicas and assembles a trace. The slowest recent traces are
/// retained, and sampled ones go to listeners. Thread-safe.
public final class TracingFeature extends WriteTraces implements Feature, Served {
  private static final Logger LOG = LoggerFactory.getLogger(TracingFeature.class);

  private static final int RETAINED_MAX = 20;
  private static final Duration RETENTION = Duration.ofMinutes(10);
  private static final long REFRESH_NANOS = Duration.ofMinutes(1).toNanos();

  /// The maximum number of queued writes that are slow but that no listener has sampled. A stalled
  /// store makes all writes slow, and they must not fill the queue.
  private static final int SLOW_WAITING_MAX = 256;

  private record Listener(double share, Consumer<WriteTrace> consumer) {
    boolean wants(@Nullable Parent caller, Scheduler scheduler) {
      return (caller != null && caller.sampled()) || scheduler.random().nextDouble() < share;
    }

    void deliver(WriteTrace trace) {
      try {
        consumer.accept(trace);
      } catch (RuntimeException | Error e) {
        LOG.warn("a listener of write traces failed", e);
      }
    }
  }

  /// A completed write that is waiting to be traced.
  ///
  /// @param gossiped whether the write went to the store that replicates by gossip. Such a write
  ///   has no Raft log entry, and waits only for this node's disk
  private record Write(
      long startNanos,
      long took,
      @Nullable Parent caller,
      long revision,
      boolean gossiped,
      boolean slow,
      List<Listener> interested) {}

  private final NodeContext context;
  private final ReplicaTimes replicas;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  // The writes that are waiting to be traced. Guarded by `this`.
  private final List<Write> waiting = new ArrayList<>();
  private int unsampledSlowWrites;
  private boolean collecting;

  /// The retained traces, slowest first. Guarded by itself.
  private final List<WriteTrace> slowest = new ArrayList<>();

  /// The latency that a write must exceed to be a candidate for `slowest`. If there has been no
  /// candidate for [#REFRESH_NANOS], the next write qualifies whatever its latency. Retaining that
  /// write evicts expired traces, which lowers the threshold again.
  private volatile long thresholdNanos;

  private volatile long lastRetainedNanos;

  /// Starts observing the writes made through this node.
  ///
  /// @param times the recorder of log entry timings. It must have received all of the node's trace
  ///   events since the node started
  public TracingFeature(
      NodeContext context, StoreFeature store, Messages messages, EntryTimes times) {
    this.context = context;
    this.replicas = new ReplicaTimes(context, store.home(), messages, times);
    store.homeReplica().observeWrites(() -> begin(false));
    store.observeGossipedWrites(() -> begin(true));
  }

  @Override
  public void serve(Server server) {
    server.serve(
        TracingApi.TRACES,
        _ ->
            new TracingApi.Traces(
                context.name(), slowest().stream().map(TracingApi.Trace::of).toList()));
  }

  @Override
  public List<WriteTrace> slowest() {
    synchronized (slowest) {
      expireOld();
      return List.copyOf(slowest);
    }
  }

  @Override
  public Subscription subscribe(double share, Consumer<WriteTrace> consumer) {
    // Drop traces that arrive after the subscription is closed. That can happen because a write's
    // listeners are chosen before its trace is assembled.
    AtomicBoolean wanted = new AtomicBoolean(true);
    Listener listener =
        new Listener(
            share,
            trace -> {
              if (wanted.get()) {
                consumer.accept(trace);
              }
            });
    listeners.add(listener);
    return () -> {
      wanted.set(false);
      listeners.remove(listener);
    };
  }

  private LongConsumer begin(boolean gossiped) {
    long startNanos = context.loopNanos();
    Parent caller = TraceContext.current();
    return revision -> onEnded(startNanos, caller, revision, gossiped);
  }

  private void onEnded(long startNanos, @Nullable Parent caller, long revision, boolean gossiped) {
    long now = context.loopNanos();
    long took = now - startNanos;
    boolean slow = took > thresholdNanos || now - lastRetainedNanos > REFRESH_NANOS;
    List<Listener> interested = List.of();
    for (Listener each : listeners) {
      if (each.wants(caller, context.scheduler())) {
        interested = Stream.concat(interested.stream(), Stream.of(each)).toList();
      }
    }
    if (slow || !interested.isEmpty()) {
      add(new Write(startNanos, took, caller, revision, gossiped, slow, interested));
    }
  }

  private synchronized void add(Write write) {
    boolean wanted = !write.interested.isEmpty() || unsampledSlowWrites++ < SLOW_WAITING_MAX;
    if (wanted && waiting.size() < ReplicaTimes.POSITIONS_MAX) {
      waiting.add(write);
    }
    if (!collecting) {
      collecting = true;
      context.scheduler().execute(this::collect);
    }
  }

  /// Takes the queued writes. If there are none, the collector exits, and the next write restarts
  /// it.
  private synchronized List<Write> take() {
    List<Write> taken = List.copyOf(waiting);
    waiting.clear();
    unsampledSlowWrites = 0;
    collecting = !taken.isEmpty();
    return taken;
  }

  private void collect() {
    for (List<Write> writes = take(); !writes.isEmpty(); writes = take()) {
      List<ReplicaTimes.Reply> replies =
          writes.stream().allMatch(Write::gossiped)
              ? List.of()
              : replicas.query(writes.stream().mapToLong(Write::revision).toArray());
      Instant clockOrigin = context.scheduler().now().minusNanos(context.loopNanos());
      for (int i = 0; i < writes.size(); i++) {
        Write write = writes.get(i);
        Duration took = Duration.ofNanos(write.took);
        List<Part> parts =
            write.gossiped
                ? List.of(new Part(context.name(), false, "log", true, Duration.ZERO, took))
                : ReplicaTimes.parts(replies, i, write.startNanos);
        WriteTrace trace = trace(write, clockOrigin, parts);
        if (write.slow) {
          retain(trace);
        }
        write.interested.forEach(each -> each.deliver(trace));
      }
    }
  }

  private void retain(WriteTrace trace) {
    lastRetainedNanos = context.loopNanos();
    synchronized (slowest) {
      slowest.add(trace);
      slowest.sort(Comparator.comparing(WriteTrace::took).reversed());
      expireOld();
      if (slowest.size() > RETAINED_MAX) {
        slowest.removeLast();
      }
      thresholdNanos = slowest.size() < RETAINED_MAX ? 0 : slowest.getLast().took().toNanos();
    }
  }

  private void expireOld() {
    Instant oldest = context.scheduler().now().minus(RETENTION);
    if (slowest.removeIf(each -> each.at().isBefore(oldest))) {
      thresholdNanos = 0;
    }
  }

  /// Assembles the trace of a write from the timings of its stages.
  ///
  /// @param clockOrigin the wall-clock time at which the event loop's clock read zero
  private WriteTrace trace(Write write, Instant clockOrigin, List<Part> parts) {
    Parent caller = write.caller;
    return new WriteTrace(
        caller == null ? randomHex() + randomHex() : caller.traceId(),
        caller == null ? "" : caller.spanId(),
        context.name(),
        write.revision,
        clockOrigin.plusNanos(write.startNanos),
        Duration.ofNanos(write.took),
        parts);
  }

  /// Returns 16 random hex digits, never all zero, because a trace ID of zero is invalid.
  private String randomHex() {
    return HexFormat.of().toHexDigits(context.scheduler().random().nextLong() | 1);
  }
}
