package dev.dcore.node.tracing;

import dev.dcore.node.Messages;
import dev.dcore.node.Subscription;
import dev.dcore.node.WriteTrace;
import dev.dcore.node.WriteTrace.Part;
import dev.dcore.node.base.TraceContext;
import dev.dcore.node.base.TraceContext.Parent;
import dev.dcore.node.context.Feature;
import dev.dcore.node.context.NodeContext;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.endpoints.Served;
import dev.dcore.node.endpoints.Server;
import dev.dcore.node.store.StoreFeature;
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

/// Assembles the traces of [dev.dcore.node.WriteTraces] from the times of all replicas.
/// Thread-safe.
public final class TracingFeature implements Feature, Served {
  private static final Logger LOG = LoggerFactory.getLogger(TracingFeature.class);

  private static final int SLOWEST = 20;
  private static final Duration SLOW_FOR = Duration.ofMinutes(10);
  private static final long BAR_NANOS = Duration.ofMinutes(1).toNanos();

  /// A write that is only slow is left out when so many wait: a stalled store makes all slow.
  private static final int SLOW_WAITING_MAX = 256;

  private record Listener(double share, Consumer<WriteTrace> consumer) {
    boolean wants(@Nullable Parent caller, Scheduler scheduler) {
      return (caller != null && caller.sampled()) || scheduler.random().nextDouble() < share;
    }

    void tell(WriteTrace trace) {
      try {
        consumer.accept(trace);
      } catch (RuntimeException | Error e) {
        LOG.warn("a listener of write traces failed", e);
      }
    }
  }

  /// A write that is over, and is to be explained.
  ///
  /// @param gossiped whether it has waited only for this node's disk, and has no entry in a Raft
  ///   log
  private record Write(
      long began,
      long took,
      @Nullable Parent caller,
      long revision,
      boolean gossiped,
      boolean slow,
      List<Listener> interested) {}

  private final NodeContext context;
  private final ReplicaTimes replicas;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  // Guarded by this.
  private final List<Write> waiting = new ArrayList<>();
  private int onlySlow;
  private boolean collecting;

  /// The slowest first. Guarded by itself.
  private final List<WriteTrace> slowest = new ArrayList<>();

  /// A write that took less is not among the slowest, but for one a minute: with that the slowest
  /// of long ago are forgotten.
  private volatile long slowNanos;

  private volatile long keptNanos;

  /// @param times has seen the node's trace events from its first step on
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

  /// The slowest writes of the last ten minutes that this node was asked for, the slowest first.
  public List<WriteTrace> slowest() {
    synchronized (slowest) {
      forget();
      return List.copyOf(slowest);
    }
  }

  /// As [dev.dcore.node.WriteTraces#subscribe].
  public Subscription subscribe(double share, Consumer<WriteTrace> consumer) {
    // A trace arrives some time after its write has chosen the listeners.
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
    long began = context.loopNanos();
    Parent caller = TraceContext.current();
    return revision -> onEnded(began, caller, revision, gossiped);
  }

  private void onEnded(long began, @Nullable Parent caller, long revision, boolean gossiped) {
    long now = context.loopNanos();
    long took = now - began;
    boolean slow = took > slowNanos || now - keptNanos > BAR_NANOS;
    List<Listener> interested = List.of();
    for (Listener each : listeners) {
      if (each.wants(caller, context.scheduler())) {
        interested = Stream.concat(interested.stream(), Stream.of(each)).toList();
      }
    }
    if (slow || !interested.isEmpty()) {
      add(new Write(began, took, caller, revision, gossiped, slow, interested));
    }
  }

  private synchronized void add(Write write) {
    boolean wanted = !write.interested.isEmpty() || onlySlow++ < SLOW_WAITING_MAX;
    if (wanted && waiting.size() < ReplicaTimes.ASKED_MAX) {
      waiting.add(write);
    }
    if (!collecting) {
      collecting = true;
      context.scheduler().execute(this::collect);
    }
  }

  /// When there are none, the next write begins another collection.
  private synchronized List<Write> take() {
    List<Write> taken = List.copyOf(waiting);
    waiting.clear();
    onlySlow = 0;
    collecting = !taken.isEmpty();
    return taken;
  }

  private void collect() {
    for (List<Write> writes = take(); !writes.isEmpty(); writes = take()) {
      List<ReplicaTimes.Reply> replies =
          writes.stream().allMatch(Write::gossiped)
              ? List.of()
              : replicas.query(writes.stream().mapToLong(Write::revision).toArray());
      Instant zero = context.scheduler().now().minusNanos(context.loopNanos());
      for (int i = 0; i < writes.size(); i++) {
        Write write = writes.get(i);
        Duration took = Duration.ofNanos(write.took);
        List<Part> parts =
            write.gossiped
                ? List.of(new Part(context.name(), false, "log", true, Duration.ZERO, took))
                : ReplicaTimes.parts(replies, i, write.began);
        WriteTrace trace = trace(write, zero, parts);
        if (write.slow) {
          keep(trace);
        }
        write.interested.forEach(each -> each.tell(trace));
      }
    }
  }

  private void keep(WriteTrace trace) {
    keptNanos = context.loopNanos();
    synchronized (slowest) {
      slowest.add(trace);
      slowest.sort(Comparator.comparing(WriteTrace::took).reversed());
      forget();
      if (slowest.size() > SLOWEST) {
        slowest.removeLast();
      }
      slowNanos = slowest.size() < SLOWEST ? 0 : slowest.getLast().took().toNanos();
    }
  }

  private void forget() {
    Instant oldest = context.scheduler().now().minus(SLOW_FOR);
    if (slowest.removeIf(each -> each.at().isBefore(oldest))) {
      slowNanos = 0;
    }
  }

  /// @param zero of the node's clock, by the wall clock
  private WriteTrace trace(Write write, Instant zero, List<Part> parts) {
    Parent caller = write.caller;
    return new WriteTrace(
        caller == null ? random() + random() : caller.traceId(),
        caller == null ? "" : caller.spanId(),
        context.name(),
        write.revision,
        zero.plusNanos(write.began),
        Duration.ofNanos(write.took),
        parts);
  }

  private String random() {
    return HexFormat.of().toHexDigits(context.scheduler().random().nextLong() | 1);
  }
}
