package dev.dcore.cli.sim;

import dev.dcore.cli.command.SpanConverter;
import dev.dcore.sim.service.SimulatedCluster;
import dev.dcore.sim.service.Trial;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Stops runs that do not end: those in which no virtual time passes, and those that take too long.
/// Thread-safe.
final class RunLimit implements AutoCloseable {
  /// A step of a simulated cluster takes microseconds.
  private static final Duration STANDSTILL = Duration.ofSeconds(5);

  /// More processor time than the first step needs, which loads the classes of a node. On a busy
  /// machine that step can last longer than [#STANDSTILL].
  private static final Duration WORK_MAX = Duration.ofSeconds(2);

  /// A thread that waits in native code seems runnable, and uses no processor time.
  private static final Duration STARVATION_MAX = Duration.ofMinutes(1);

  private static final Duration LOOK = Duration.ofMillis(250);

  private final ProtocolFile file;
  private final Duration longest;
  private final List<Watched> running = new ArrayList<>();
  private final Thread thread =
      Thread.ofPlatform().daemon().name("run-limit").unstarted(this::look);

  /// @param longest real time that a run may take
  RunLimit(ProtocolFile file, Duration longest) {
    this.file = file;
    this.longest = longest;
    thread.start();
  }

  private static final class Watched {
    final Thread thread = Thread.currentThread();
    final Trial trial;
    final long beganNanos = System.nanoTime();
    long movedNanos = beganNanos;
    long virtualNanos;
    long processorNanosWhenMoved = processorNanos(thread);
    String stopped = "";

    Watched(Trial trial) {
      this.trial = trial;
    }
  }

  /// Runs one seed, which fails when it has to be stopped.
  ProtocolRun run(Trial trial) {
    Watched watched = new Watched(trial);
    synchronized (running) {
      running.add(watched);
    }
    ProtocolRun ended;
    try {
      ended = file.run(trial);
    } finally {
      synchronized (running) {
        running.remove(watched);
      }
      boolean _ = Thread.interrupted(); // the next run of this thread is another
    }
    return watched.stopped.isEmpty() ? ended : ended.stopped(watched.stopped);
  }

  private void look() {
    try {
      while (true) {
        Thread.sleep(LOOK);
        synchronized (running) {
          running.forEach(this::look);
        }
      }
    } catch (InterruptedException _) {
      // closed
    }
  }

  private void look(Watched run) {
    long now = System.nanoTime();
    SimulatedCluster cluster = run.trial.cluster();
    long virtual = cluster == null ? 0 : cluster.nowNanos();
    if (virtual != run.virtualNanos || (cluster != null && cluster.judging())) {
      run.virtualNanos = virtual;
      run.movedNanos = now;
      run.processorNanosWhenMoved = processorNanos(run.thread);
    }
    boolean stands =
        stands(
            Duration.ofNanos(now - run.movedNanos),
            Duration.ofNanos(processorNanos(run.thread) - run.processorNanosWhenMoved),
            run.thread.getState());
    if (stands || now - run.beganNanos > longest.toNanos()) {
      if (run.stopped.isEmpty()) {
        String line = file.line(run.thread.getStackTrace());
        run.stopped =
            (line.isEmpty() ? "" : line + ": ")
                + (stands
                    ? "this does not end: no virtual time has passed for "
                        + SpanConverter.text(STANDSTILL.toMillis())
                    : "the run takes longer than "
                        + SpanConverter.text(longest.toMillis())
                        + ": let less virtual time pass, or use --timeout");
      }
      run.thread.interrupt();
    }
  }

  /// Whether a run in which no virtual time passes is at fault, rather than waiting for a
  /// processor.
  ///
  /// @param real time since virtual time last passed
  /// @param worked processor time that its thread has used since
  static boolean stands(Duration real, Duration worked, Thread.State state) {
    boolean waits = state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
    return real.compareTo(STANDSTILL) > 0
        && (waits || worked.compareTo(WORK_MAX) > 0 || real.compareTo(STARVATION_MAX) > 0);
  }

  private static long processorNanos(Thread thread) {
    return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId());
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
