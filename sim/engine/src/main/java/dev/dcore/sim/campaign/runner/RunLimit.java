package dev.dcore.sim.campaign.runner;

import dev.dcore.kernel.internal.base.TypedSpan;
import dev.dcore.sim.base.Debugger;
import dev.dcore.sim.base.Ending;
import dev.dcore.sim.campaign.seeds.Progress;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.service.Trial;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A watchdog for simulated runs. It stops a run whose virtual time stalls, or which exceeds its
/// wall-clock timeout. It is disabled under a debugger. Thread-safe.
public final class RunLimit implements AutoCloseable {
  /// How long virtual time may stall. A step of a simulated cluster normally takes microseconds.
  static final Duration STALL_TIMEOUT = Duration.ofSeconds(5);

  /// The CPU time after which a stalled run counts as stuck. Wall-clock time alone would misjudge
  /// the first step, which loads a node's classes and can exceed [#STALL_TIMEOUT] on a busy
  /// machine.
  private static final Duration STALL_CPU_MAX = Duration.ofSeconds(2);

  /// The wall-clock time after which a stalled run counts as stuck even if it uses no CPU. This
  /// catches a thread that is blocked in native code. The limit is long because such a thread
  /// cannot be told apart from a healthy thread that is waiting for a CPU.
  private static final Duration STARVATION_MAX = Duration.ofMinutes(1);

  private static final Duration POLL_PERIOD = Duration.ofMillis(250);

  private static final Pattern LINE = Pattern.compile("\\S+\\.java:\\d+");

  private final Function<StackTraceElement[], String> lineOf;
  private final @Nullable TargetPlan plan;
  private final Duration timeout;
  private final Duration stallTimeout;
  private final List<WatchedRun> running = new ArrayList<>();
  private final Thread thread =
      Thread.ofPlatform().daemon().name("run-limit").unstarted(this::poll);

  /// What has ended the watchdog's thread, or null. No run may go on without a limit.
  private volatile @Nullable Throwable death;

  /// Starts a watchdog with the default limit for stalls.
  ///
  /// @param timeout the wall-clock timeout of a run
  public RunLimit(TargetPlan plan, Duration timeout) {
    this(plan, timeout, STALL_TIMEOUT);
  }

  /// Starts a watchdog.
  ///
  /// @param stallTimeout how much wall-clock time may pass without virtual time advancing
  public RunLimit(TargetPlan plan, Duration timeout, Duration stallTimeout) {
    this(plan.target()::line, plan, timeout, stallTimeout);
  }

  private RunLimit(
      Function<StackTraceElement[], String> lineOf,
      @Nullable TargetPlan plan,
      Duration timeout,
      Duration stallTimeout) {
    this.lineOf = lineOf;
    this.plan = plan;
    this.stallTimeout = stallTimeout;
    this.timeout = timeout;
    thread.start();
  }

  /// Reports a slow run once a minute, because the progress line changes only when a run ends.
  static final class Reminder {
    private final String name;
    private long minutes;

    Reminder(String name) {
      this.name = name;
    }

    Optional<String> after(Duration elapsed, long virtualNanos, Duration timeout) {
      if (elapsed.toMinutes() <= minutes) {
        return Optional.empty();
      }
      minutes = elapsed.toMinutes();
      return Optional.of(
          String.format(
              Locale.ROOT,
              "dcore: %s has taken %dm for %.3f s of virtual time; its timeout is %s",
              name,
              minutes,
              virtualNanos / 1e9,
              TypedSpan.text(timeout.toMillis())));
    }
  }

  private static final class WatchedRun {
    final Thread thread = Thread.currentThread();
    final Target.Running run;
    final Reminder reminder;
    final long startNanos = System.nanoTime();
    long lastProgressNanos = startNanos;
    long virtualNanos;
    long cpuNanosAtLastProgress = processorNanos(thread);

    /// Why the run was stopped; null if it was not.
    @Nullable String stopReason;

    /// The source line at which the run was stopped, or null if it is unknown.
    @Nullable String line;

    WatchedRun(String name, Target.Running run) {
      this.reminder = new Reminder(name);
      this.run = run;
    }
  }

  /// Runs one seed. A run that has to be stopped counts as failed.
  ///
  /// @throws IllegalStateException if the watchdog has died
  public RunResult run(Trial trial) {
    return run(Objects.requireNonNull(plan), trial);
  }

  /// Like [#run(Trial)], for a variant of the plan.
  RunResult run(TargetPlan variant, Trial trial) {
    return variant
        .target()
        .run(trial, variant.preemption(), run -> watch("seed " + trial.seed(), run));
  }

  /// Like [#run], for a single run that is already prepared.
  ///
  /// @param lineOf see [Target#line]
  public static RunResult once(
      Function<StackTraceElement[], String> lineOf,
      Target.Running run,
      Duration timeout,
      Duration stallTimeout) {
    try (RunLimit limit = new RunLimit(lineOf, null, timeout, stallTimeout)) {
      return limit.watch("a run", run);
    }
  }

  private RunResult watch(String name, Target.Running run) {
    WatchedRun watched = new WatchedRun(name, run);
    synchronized (running) {
      running.add(watched);
    }
    RunResult result;
    try {
      requireAlive();
      result = watched.run.run();
    } finally {
      synchronized (running) {
        running.remove(watched);
      }
      boolean _ = Thread.interrupted(); // Do not interrupt this thread's next run.
    }
    requireAlive();
    if (watched.stopReason == null) {
      return result;
    }
    // Find the source line at which the run was stopped. The watchdog cannot see the stacks of a
    // program's simulated threads, so fall back to the line in the failure message.
    Matcher lineInMessage = LINE.matcher(result.violation());
    String line =
        watched.line == null && lineInMessage.lookingAt() ? lineInMessage.group() : watched.line;
    return result.failed(
        Ending.STOPPED, (line == null ? "" : line + ": ") + watched.stopReason, result.details());
  }

  private void requireAlive() {
    if (death != null) {
      throw new IllegalStateException("the thread that enforces the time limit has died", death);
    }
  }

  private void poll() {
    try {
      while (true) {
        Thread.sleep(POLL_PERIOD);
        synchronized (running) {
          running.forEach(this::poll);
        }
      }
    } catch (InterruptedException _) {
      // The watchdog is closed.
    } catch (Throwable e) {
      death = e;
      synchronized (running) {
        for (WatchedRun each : running) {
          each.thread.interrupt();
        }
      }
    }
  }

  private void poll(WatchedRun watched) {
    long now = System.nanoTime();
    long virtual = watched.run.virtualNanos();
    Thread worker = watched.run.worker();
    if (watched.run.isSimulatorBusy() || virtual != watched.virtualNanos) {
      watched.virtualNanos = virtual;
      watched.lastProgressNanos = now;
      watched.cpuNanosAtLastProgress = processorNanos(worker);
    }
    boolean isStuck =
        isStuck(
            stallTimeout,
            Duration.ofNanos(now - watched.lastProgressNanos),
            Duration.ofNanos(processorNanos(worker) - watched.cpuNanosAtLastProgress),
            worker.getState());
    Duration elapsed = Duration.ofNanos(now - watched.startNanos);
    boolean timedOut = elapsed.compareTo(timeout) > 0;
    if ((isStuck || timedOut) && !Debugger.isEnabled()) {
      if (watched.stopReason == null) {
        String line = lineOf.apply(watched.thread.getStackTrace());
        watched.line = line.isEmpty() ? null : line;
        watched.stopReason =
            isStuck
                ? "the run is stuck: no virtual time has passed for "
                    + TypedSpan.text(stallTimeout.toMillis())
                : "the run takes longer than "
                    + TypedSpan.text(timeout.toMillis())
                    + ": simulate less time, or raise "
                    + (plan == null ? Dialect.COMMAND : plan.dialect()).option("timeout");
      }
      watched.thread.interrupt();
    } else if (!Debugger.isEnabled()) {
      watched.reminder.after(elapsed, virtual, timeout).ifPresent(Progress::announce);
    }
  }

  /// Whether a run whose virtual time has stalled is stuck, rather than waiting for a processor.
  ///
  /// @param wallTime the wall-clock time since virtual time last advanced
  /// @param cpuTime the CPU time that its thread has used since then
  static boolean isStuck(
      Duration stallTimeout, Duration wallTime, Duration cpuTime, Thread.State state) {
    boolean waits = state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
    boolean isSpinning =
        cpuTime.compareTo(STALL_CPU_MAX) > 0 || cpuTime.compareTo(stallTimeout) > 0;
    return wallTime.compareTo(stallTimeout) > 0
        && (waits || isSpinning || wallTime.compareTo(STARVATION_MAX) > 0);
  }

  private static long processorNanos(Thread thread) {
    return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId());
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
