package dev.dcore.node.internal.coordination.schedules;

import static dev.dcore.node.internal.coordination.schedules.RunHistory.NEVER;

import dev.dcore.kernel.errors.DcoreException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Decides when one scheduled task runs. Thread-safe.
///
/// Each call from Spring's scheduler requests a run. The request has to wait if this instance is
/// not the leader, if the task is already running, or if its period has not elapsed since the last
/// run. Once the run can start, an [Alarm] makes the scheduler call again. Several waiting requests
/// of one schedule result in a single run. Without Spring, [ScheduleRunner] makes the requests and
/// [polls][Trigger#poll].
///
/// A "tick" is a time that a cron expression matches. The leader claims each tick in the store
/// before it runs the task, so that no tick runs twice. A [Term] is one period in which this
/// instance is the leader. It is "open" as long as new work may start.
///
/// Invariant: the task runs only on its scheduler, only during an open term, and never concurrently
/// with itself.
public final class ScheduledJob {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduledJob.class);

  /// The retry delay after a store failure: about as long as a leader election.
  private static final Duration RETRY = Duration.ofSeconds(1);

  /// Runs of a fixed-rate or fixed-delay schedule are recorded in the history at most this often,
  /// because recording a run costs two durable writes.
  private static final Duration RECORD_INTERVAL = Duration.ofSeconds(1);

  /// Schedules a one-time call on the task's scheduler.
  @FunctionalInterface
  public interface Alarm {
    Future<?> set(Runnable work, Instant at);
  }

  /// The code to run.
  @FunctionalInterface
  public interface Task {
    /// Returns whether the run has succeeded. An exception also counts as a failure.
    ///
    /// @param tick null if the schedule is not a cron expression
    boolean run(Term term, @Nullable Instant tick);
  }

  /// One run of the task. If writing it to the history fails, the retry uses the same values.
  ///
  /// @param tick the tick that the run is for, or null if the schedule is not a cron expression
  /// @param token the leader's fencing token
  private record Run(@Nullable Instant tick, Instant began, long token) {}

  private final ScheduledName name;
  private final RunHistory history;
  private final Supplier<Clock> clock;

  // One trigger for each schedule of the task. The list and the triggers' fields are guarded by
  // this job's monitor.
  private final List<Trigger> triggers = new ArrayList<>();
  private @Nullable Term term;

  /// Whether a [Trigger] is running. Only that trigger's thread uses `lastRecordedStart` and
  /// `warned`.
  private boolean busy;

  private Instant lastRecordedStart = NEVER;
  private boolean warned;

  public ScheduledJob(ScheduledName name, RunHistory history, Supplier<Clock> clock) {
    this.name = name;
    this.history = history;
    this.clock = clock;
  }

  public ScheduledName name() {
    return name;
  }

  /// Adds one of the task's schedules.
  public synchronized Trigger add(Schedule schedule, Task task) {
    Trigger trigger = new Trigger(schedule, task);
    triggers.add(trigger);
    return trigger;
  }

  /// Lets the task run during a term that this instance has just won. Blocks until the term ends.
  public void lead(Term newTerm) {
    synchronized (this) {
      term = newTerm;
      triggers.forEach(each -> each.due = NEVER);
      triggers.forEach(Trigger::arm);
    }
    newTerm.awaitEnd();
    synchronized (this) {
      triggers.forEach(Trigger::disarm); // Pending alarms could delay the scheduler's shutdown.
    }
  }

  private Instant now() {
    return clock.get().instant();
  }

  /// Returns whether a stored tick matches one of the current cron schedules. A mismatch means that
  /// the schedule has changed since the tick was stored, so missed runs are not caught up.
  private synchronized boolean hasTick(Instant tick) {
    return triggers.stream()
        .anyMatch(it -> it.schedule instanceof Schedule.Cron c && c.hasTick(tick, clock.get()));
  }

  private void onStoreFailure(String consequence, Exception failure) {
    LOG.atLevel(warned ? Level.DEBUG : Level.WARN)
        .log("A run of {} {}: {}", name.text(), consequence, failure.getMessage());
    warned = true;
  }

  /// The state of one schedule of the task.
  public final class Trigger {
    private final Schedule schedule;
    private final Task task;

    /// Null until the scheduler is ready.
    private @Nullable Alarm alarm;

    /// The time at which the scheduler queued its next call. Null until the scheduler is ready.
    private @Nullable Instant plannedAt;

    /// Whether a run has been requested and has not started yet.
    private boolean pending;

    /// The latest tick that was requested.
    private Instant tick = NEVER;

    /// When the next periodic run, or the next retry after a store failure, is due.
    private Instant due = NEVER;

    /// The term in which this trigger last read the history.
    private @Nullable Term historyReadInTerm;

    /// The run to retry after the store failed while claiming its tick, or null. The claim may have
    /// succeeded anyway, and a retry can recognize it only by using the same values.
    private @Nullable Run unconfirmed;

    private @Nullable Future<?> pendingAlarm;
    private Instant alarmTime = NEVER;

    private Trigger(Schedule schedule, Task task) {
      this.schedule = schedule;
      this.task = task;
    }

    /// Called when the scheduler is ready to accept calls.
    public void start(Alarm ready) {
      synchronized (ScheduledJob.this) {
        alarm = ready;
        plannedAt = plannedAt == null ? now() : plannedAt;
        arm();
      }
    }

    /// Handles a regular call from the scheduler. Exceptions from the task are propagated.
    public void onCall() {
      synchronized (ScheduledJob.this) {
        request(
            schedule instanceof Schedule.Cron cron
                ? cron.tickOfCall(plannedAt == null ? now() : plannedAt, clock.get())
                : NEVER);
      }
      try {
        work();
      } finally {
        synchronized (ScheduledJob.this) {
          plannedAt = RunHistory.later(now(), tick);
        }
      }
    }

    /// Runs whatever is due. A caller without an [Alarm] calls this repeatedly during its term.
    ///
    /// @param newTick the latest tick, if one has passed since the last call
    void poll(Term currentTerm, @Nullable Instant newTick) {
      synchronized (ScheduledJob.this) {
        term = currentTerm;
        if (newTick != null) {
          request(newTick);
        }
      }
      work();
    }

    private void request(Instant forTick) {
      pending = true;
      tick = forTick;
    }

    private void onAlarm(Instant at) {
      synchronized (ScheduledJob.this) {
        pendingAlarm = alarmTime.equals(at) ? null : pendingAlarm;
      }
      work();
    }

    private void work() {
      Term currentTerm;
      synchronized (ScheduledJob.this) {
        currentTerm = term;
        if (busy || currentTerm == null || !currentTerm.isOpen()) {
          return;
        }
        busy = true;
      }
      try {
        currentTerm.run(() -> runIfDue(currentTerm));
      } finally {
        synchronized (ScheduledJob.this) {
          busy = false;
          triggers.forEach(Trigger::arm);
        }
      }
    }

    private void runIfDue(Term currentTerm) {
      Run run;
      try {
        run = begin(currentTerm);
      } catch (DcoreException | RuntimeException e) {
        onStoreFailure("is waiting for the store", e);
        synchronized (ScheduledJob.this) {
          due = now().plus(RETRY);
        }
        return;
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return;
      }
      if (run == null || !currentTerm.held()) {
        return;
      }
      boolean succeeded = false;
      try {
        succeeded = task.run(currentTerm, run.tick());
      } finally {
        end(run, currentTerm, succeeded);
      }
    }

    /// Returns the run that is due, after recording its start in the store. Returns null if no run
    /// is due, or if another run has already claimed the tick.
    private @Nullable Run begin(Term currentTerm) throws DcoreException, InterruptedException {
      if (!currentTerm.equals(historyReadInTerm)) {
        resume(history.open(now(), currentTerm.fencingToken()), currentTerm);
      }
      Run run = takeDueRun(currentTerm);
      if (run == null) {
        return null;
      }
      Instant forTick = run.tick();
      if (forTick == null) {
        record(run);
        return run;
      }
      boolean claimed;
      try {
        claimed = history.claim(forTick, run.began(), run.token());
      } catch (Throwable e) {
        synchronized (ScheduledJob.this) {
          pending = true;
          unconfirmed = run;
        }
        throw e;
      }
      lastRecordedStart = run.began();
      warned = false;
      return claimed ? run : null;
    }

    /// Continues where earlier leaders left off. A periodic schedule becomes due one period after
    /// the last recorded run. A cron schedule catches up on its latest tick if that tick was
    /// missed.
    private void resume(RunHistory.Snapshot snapshot, Term currentTerm) {
      synchronized (ScheduledJob.this) {
        historyReadInTerm = currentTerm;
        switch (schedule) {
          case Schedule.Periodic periodic -> {
            Instant next = periodic.next(snapshot.began(), snapshot.began(), snapshot.ended());
            due = snapshot.began().equals(NEVER) ? NEVER : RunHistory.later(now(), next);
          }
          case Schedule.Cron cron -> {
            Instant latest = cron.latest(clock.get());
            boolean neverRan = snapshot.tick().equals(NEVER);
            if (latest != null
                && latest.isAfter(
                    RunHistory.later(tick, neverRan ? snapshot.since() : snapshot.tick()))
                && (neverRan || hasTick(snapshot.tick()))) {
              request(latest);
            }
          }
        }
      }
    }

    private @Nullable Run takeDueRun(Term currentTerm) {
      synchronized (ScheduledJob.this) {
        Instant now = now();
        boolean early = false;
        if (schedule instanceof Schedule.Periodic periodic) {
          // Wait at most one period, in case `due` was computed from a clock that was ahead.
          Instant latest = now.plus(periodic.period());
          due = due.isAfter(latest) ? latest : due;
          early = due.isAfter(now);
        } else {
          due = NEVER;
        }
        if (!pending || early) {
          return null;
        }
        pending = false;
        Run earlier = unconfirmed;
        unconfirmed = null;
        Run run =
            new Run(
                schedule instanceof Schedule.Cron ? tick : null, now, currentTerm.fencingToken());
        return earlier != null && tick.equals(earlier.tick()) ? earlier : run;
      }
    }

    /// Records the start of a periodic run. A failure is only logged, because mutual exclusion does
    /// not depend on the record. So the task runs even if the store is full.
    private void record(Run run) throws InterruptedException {
      if (Duration.between(lastRecordedStart, run.began()).abs().compareTo(RECORD_INTERVAL) >= 0) {
        lastRecordedStart = run.began();
        try {
          history.begin(run.began(), run.token());
          warned = false;
        } catch (DcoreException | RuntimeException e) {
          onStoreFailure("is not recorded", e);
        }
      }
    }

    private void end(Run run, Term currentTerm, boolean succeeded) {
      Instant ended = now();
      if (schedule instanceof Schedule.Periodic periodic) {
        synchronized (ScheduledJob.this) {
          due = periodic.next(due, run.began(), ended);
        }
      }
      if (!lastRecordedStart.equals(run.began()) || !currentTerm.held()) {
        return;
      }
      try {
        history.end(run.began(), ended, run.token(), succeeded);
      } catch (DcoreException | RuntimeException e) {
        onStoreFailure("has ended, but its result could not be recorded", e);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    /// Sets the alarm if there is work to do. A running trigger calls this again when it finishes.
    private void arm() {
      Term currentTerm = term;
      if (busy || alarm == null || currentTerm == null || !currentTerm.isOpen()) {
        return;
      }
      if (!pending && currentTerm.equals(historyReadInTerm)) {
        return;
      }
      Instant at = RunHistory.later(now(), due);
      if (pendingAlarm == null || alarmTime.isAfter(at)) {
        disarm();
        try {
          alarmTime = at;
          pendingAlarm = alarm.set(() -> onAlarm(at), at);
        } catch (RejectedExecutionException e) {
          LOG.debug("The scheduler of {} has shut down", name.text(), e);
        }
      }
    }

    private void disarm() {
      if (pendingAlarm != null) {
        pendingAlarm.cancel(false);
        pendingAlarm = null;
      }
    }
  }
}
