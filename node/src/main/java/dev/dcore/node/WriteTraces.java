package dev.dcore.node;

import dev.dcore.node.WriteTrace.Part;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.tracing.EntryTimes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Explains how long writes to the replicated store took, and where. Thread-safe.
///
/// Each replica keeps the times of its last entries, for about a second of a busy store. So the
/// trace of a write is put together when the write is over, and costs nothing before. This is done
/// for the slowest writes, for those whose caller wants it, and for the share that a listener asks
/// for. The replicas are asked about many writes at once.
public final class WriteTraces {
  private static final Logger LOG = LoggerFactory.getLogger(WriteTraces.class);

  private static final int SLOWEST = 20;
  private static final Duration SLOW_FOR = Duration.ofMinutes(10);
  private static final long BAR_NANOS = Duration.ofMinutes(1).toNanos();

  /// A write that is only slow is left out when so many wait: a stalled store makes all slow.
  private static final int SLOW_WAITING_MAX = 256;

  /// See the W3C's recommendation "Trace Context", section 3.2. Only later versions than 00 have
  /// more fields, there is no version ff, and no id is all zeros.
  private static final Pattern TRACEPARENT =
      Pattern.compile(
          "(?!ff|00.{54})[0-9a-f]{2}-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})"
              + "-([0-9a-f]{2})(-.*)?");

  private static final ThreadLocal<@Nullable Caller> CALLER = new ThreadLocal<>();

  /// Until then no write looks for its caller, which would make a table for each new thread.
  private static volatile boolean anyCaller;

  /// The trace to which writes of this thread belong until it is closed.
  ///
  /// @param traceId empty when there is none
  /// @param parentId the caller's span
  /// @param wants whether the trace is recorded
  public record Caller(String traceId, String parentId, boolean wants) implements AutoCloseable {
    @Override
    public void close() {
      CALLER.remove();
    }
  }

  private record Listener(double share, Consumer<WriteTrace> told) {
    boolean wants(@Nullable Caller caller) {
      return (caller != null && caller.wants) || ThreadLocalRandom.current().nextDouble() < share;
    }

    void tell(WriteTrace trace) {
      try {
        told.accept(trace);
      } catch (RuntimeException | Error e) {
        LOG.warn("a listener of write traces failed", e);
      }
    }
  }

  /// A write that is over, and is to be explained.
  private record Write(
      long began,
      long took,
      @Nullable Caller caller,
      long position,
      boolean slow,
      List<Listener> told) {}

  private final Node node;
  private final ReplicaTimes replicas;
  private final LongSupplier clock;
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

  WriteTraces(Node node, EntryTimes times, LongSupplier clock) {
    this.node = node;
    this.replicas = new ReplicaTimes(node, times, clock);
    this.clock = clock;
  }

  /// The slowest writes of the last ten minutes that this node was asked for, the slowest first.
  public List<WriteTrace> slowest() {
    synchronized (slowest) {
      forget();
      return List.copyOf(slowest);
    }
  }

  /// From now on the writes that this thread begins belong to the trace of its own caller.
  ///
  /// ```text
  /// try (var caller = WriteTraces.callBy(traceparent)) { node.keyValues().put("a", "1"); }
  /// ```
  ///
  /// @param traceparent as in the header of this name; null or an illegal one names no trace
  public static Caller callBy(@Nullable String traceparent) {
    Matcher parts = TRACEPARENT.matcher(traceparent == null ? "" : traceparent);
    if (!parts.matches()) {
      return new Caller("", "", false);
    }
    boolean wants = (Integer.parseInt(parts.group(3), 16) & 1) != 0;
    Caller caller = new Caller(parts.group(1), parts.group(2), wants);
    anyCaller = true;
    CALLER.set(caller);
    return caller;
  }

  /// From now on tells of this share of the writes, and of all whose caller's trace is recorded.
  ///
  /// @param share from 0 to 1
  /// @param told not on the node's thread; further traces wait until it returns
  public Subscription subscribe(double share, Consumer<WriteTrace> told) {
    Listener listener = new Listener(share, told);
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /// A write begins.
  ///
  /// @return told of the position when it is over
  Ended begin() {
    long began = clock.getAsLong();
    Caller caller = anyCaller ? CALLER.get() : null;
    return position -> onEnded(began, caller, position);
  }

  /// Takes the position of a write that has ended.
  @FunctionalInterface
  interface Ended {
    void at(long position);
  }

  private void onEnded(long began, @Nullable Caller caller, long position) {
    long now = clock.getAsLong();
    long took = now - began;
    boolean slow = took > slowNanos || now - keptNanos > BAR_NANOS;
    List<Listener> told = List.of();
    for (Listener each : listeners) {
      if (each.wants(caller)) {
        told = Stream.concat(told.stream(), Stream.of(each)).toList();
      }
    }
    if (slow || !told.isEmpty()) {
      add(new Write(began, took, caller, position, slow, told));
    }
  }

  private synchronized void add(Write write) {
    boolean wanted = !write.told.isEmpty() || onlySlow++ < SLOW_WAITING_MAX;
    if (wanted && waiting.size() < ReplicaTimes.ASKED_MAX) {
      waiting.add(write);
    }
    if (!collecting) {
      collecting = true;
      Scheduler.SYSTEM.execute(this::collect);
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
      List<ReplicaTimes.Heard> heard =
          replicas.hear(writes.stream().mapToLong(Write::position).toArray());
      Instant zero = Instant.now().minusNanos(clock.getAsLong());
      for (int i = 0; i < writes.size(); i++) {
        Write write = writes.get(i);
        WriteTrace trace = trace(write, zero, ReplicaTimes.parts(heard, i, write.began));
        if (write.slow) {
          keep(trace);
        }
        write.told.forEach(each -> each.tell(trace));
      }
    }
  }

  private void keep(WriteTrace trace) {
    keptNanos = clock.getAsLong();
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
    Instant oldest = Instant.now().minus(SLOW_FOR);
    if (slowest.removeIf(each -> each.at().isBefore(oldest))) {
      slowNanos = 0;
    }
  }

  /// @param zero of the node's clock, by the wall clock
  private WriteTrace trace(Write write, Instant zero, List<Part> parts) {
    Caller caller = write.caller;
    return new WriteTrace(
        caller == null ? random() + random() : caller.traceId,
        caller == null ? "" : caller.parentId,
        node.name(),
        write.position,
        zero.plusNanos(write.began),
        Duration.ofNanos(write.took),
        parts);
  }

  private static String random() {
    return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong() | 1);
  }
}
