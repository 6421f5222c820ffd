package dev.dcore.node.internal.coordination.schedules;

import dev.dcore.io.coordinators.Election;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Dcore;
import dev.dcore.node.ScheduledTask;
import dev.dcore.node.Subscription;
import dev.dcore.node.WorkerGroup;
import dev.dcore.node.internal.base.Names;
import dev.dcore.node.internal.context.HandlerRun;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one schedule of [Dcore#schedule]. A single thread campaigns in the schedule's election,
/// watches the clock while it leads, and runs the task.
public final class ScheduleRunner {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduleRunner.class);

  /// The longest wait of a leader, after which it retries the store or notices a change of the wall
  /// clock.
  private static final Duration POLL = Duration.ofSeconds(1);

  private static final int NAME_LENGTH_MAX =
      Candidacy.NAME_LENGTH_MAX - ScheduledName.ELECTION.length();

  private final Dcore dcore;
  private final OrderlyStop stop;
  private final Scheduler scheduler;
  private final Clock clock;
  private final ScheduledTask task;
  private final ScheduledName name;
  private final Schedule.Cron cron;
  private final ScheduledJob.Trigger trigger;
  private final Candidacy candidacy;

  /// The time up to which ticks have been requested. Confined to the candidacy's thread.
  private ZonedDateTime seen;

  private ScheduleRunner(
      Dcore dcore, OrderlyStop stop, ScheduledName name, Schedule.Cron cron, ScheduledTask task) {
    this.dcore = dcore;
    this.stop = stop;
    this.scheduler = stop.scheduler();
    InstantSource time = scheduler::now;
    this.clock = time.withZone(Objects.requireNonNull(cron.zone(), "the zone must not be null"));
    this.task = Objects.requireNonNull(task, "the task must not be null");
    this.name = name;
    this.cron = cron;
    ScheduledJob job = new ScheduledJob(name, new RunHistory(name, () -> dcore), () -> clock);
    this.trigger = job.add(cron, (_, tick) -> run(tick));
    this.candidacy = new Candidacy(name.election(), this::election, this::lead, scheduler);
    this.seen = now();
  }

  /// Starts a schedule, or adds it to the [WorkerGroup] that is collecting.
  public static Subscription open(
      Dcore dcore, OrderlyStop stop, String name, String cron, ZoneId zone, ScheduledTask task) {
    if (name.isBlank() || name.length() > NAME_LENGTH_MAX) {
      throw new IllegalArgumentException(
          "a schedule's name must have 1 to " + NAME_LENGTH_MAX + " characters");
    }
    ScheduledName valid = new ScheduledName(Names.require("a schedule's name", name), name);
    Schedule.Cron ticks = new Schedule.Cron(CronTicks.parse(cron), zone);
    return WorkerGroup.open(() -> new ScheduleRunner(dcore, stop, valid, ticks, task).start());
  }

  private HandlerRun start() {
    Subscription shutdownHook = stop.add(OrderlyStop.Stage.WORK, candidacy::resign);
    Runnable campaign =
        () -> {
          try (shutdownHook;
              OrderlyStop.Work _ = stop.track()) {
            candidacy.run();
          }
        };
    return new HandlerRun(stop, candidacy::resign, candidacy::resign)
        .start("dcore-schedule", campaign);
  }

  private Election election() throws DcoreException {
    try {
      return name.electionIn(dcore.locks());
    } catch (IllegalStateException e) {
      if (stop.hasBegun()) {
        candidacy.resign();
      }
      // A client's agents may yet be restarted with a shared store, so keep trying.
      throw new DcoreException(ErrorCode.FAILED_PRECONDITION, String.valueOf(e.getMessage()), e);
    }
  }

  private void lead(Term term) {
    while (term.isOpen() && !stop.hasBegun()) {
      ZonedDateTime now = now();
      ZonedDateTime next = cron.expression().next(seen);
      boolean due = next != null && !next.isAfter(now);
      seen = now;
      trigger.poll(term, due ? cron.latest(now) : null);
      if (!due) {
        Duration left = next == null ? POLL : Duration.between(now(), next);
        term.awaitClose(scheduler, left.compareTo(POLL) < 0 ? left : POLL);
      }
    }
    term.end();
    if (stop.hasBegun()) {
      candidacy.resign();
    }
  }

  private ZonedDateTime now() {
    return clock.instant().atZone(clock.getZone());
  }

  private boolean run(@Nullable Instant tick) {
    try {
      task.run(Objects.requireNonNull(tick));
      return true;
    } catch (Throwable e) {
      LOG.warn("The tick {} of the schedule {} failed", tick, name.text(), e);
      return false;
    } finally {
      boolean _ = Thread.interrupted(); // Clear the flag, or the result could not be recorded.
    }
  }
}
