package dev.dcore.sim.machines;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.machines.PendingTimeouts.Timeout;
import dev.dcore.sim.machines.TestCalls.Call;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Mistakes;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.Stacks;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One run of a JUnit test, which either lists its chances for a [Meeting], or stages one. It is
/// the ordinary run of its seed until the work is held. From then on nothing else is preempted, so
/// that the runs of one meeting differ only in their [Order].
///
/// While the expiry is preempted, only the work runs, and only until its call returns to the test.
/// The test therefore never sees a state that the expiry has left half finished.
public final class MeetingRun {
  public enum Order {
    WORK_FIRST,
    TOGETHER,
    TIMEOUT_FIRST
  }

  private enum Phase {
    BEFORE_HOLD,
    HELD,
    EXPIRY_PREEMPTED,
    WORK_RUNS,
    OVER
  }

  /// How long before or after the deadline the work continues, if the two do not meet. A
  /// `java.util.Timer` may be a millisecond late.
  private static final long MARGIN_NANOS = 2_000_000;

  /// A test that misses its result may wait forever, while periodic tasks keep the run going.
  private static final int TURNS_MAX = 10_000;

  /// After the hold, a thread yields after this many points of a turn, since it may be spinning.
  private static final int POINTS_PER_TURN = 2_000;

  /// The work is held at one of this many points before it ends the timeout.
  private static final int LEAD_MAX = 12;

  /// The expiry is preempted at one of this many first points.
  private static final int EXPIRY_POINTS_MAX = 32;

  /// The fractional part of that ratio, times 2^64.
  private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

  /// Bounds the stack walks after the hold.
  private static final int WALKS_MAX = 500;

  /// How far a thread has come. Contended fields do not count, because only some seeds have them.
  private static final class Progress {
    int points;
    int wakeUps;
    int pointsAtWakeUp;
  }

  private record Hold(SimThread work, Optional<Call> call, Timeout timeout, String line) {}

  private record Run(Incarnation process, TestCalls calls, PendingTimeouts timeouts) {}

  private final @Nullable Meeting meeting;
  private final Order order;
  private final List<Meeting> chances = new ArrayList<>();
  private final IntTable<Progress> progress = new IntTable<>(_ -> new Progress());
  private @Nullable Run run;

  // The current turn.
  private long timerNanos;
  private int pointsInTurn;
  private boolean isAtField;

  // The meeting.
  private Phase phase = Phase.BEFORE_HOLD;
  private @Nullable Hold hold;
  private @Nullable SimThread expiry;
  private @Nullable String description;
  private int expiryPoints;
  private int walks;
  private boolean hasEndedTimeout;
  private boolean hasBlockedExpiry;

  /// @param meeting null for a run that only lists its chances
  public MeetingRun(@Nullable Meeting meeting, Order order) {
    this.meeting = meeting;
    this.order = order;
  }

  /// Call it on the run's first thread. It has no effect unless the program is a JUnit test.
  ///
  /// @param test returns the test's class, once the test has started
  public void attach(Supplier<Class<?>> test) {
    Incarnation main = Objects.requireNonNull(World.caller());
    main.processor.beforeTurn =
        thread -> {
          if (run == null && thread.carrier.testThread != null) {
            TestCalls calls = new TestCalls(main, test.get());
            run = new Run(main, calls, new PendingTimeouts(main, calls));
            main.meeting = this;
            main.processor.afterTurn = this::afterTurn;
          }
          return run == null ? 0 : beforeTurn(thread);
        };
  }

  /// Picks one of the meetings that this run has listed. Consecutive seeds spread evenly over them.
  public Optional<Meeting> pick() {
    if (chances.isEmpty() || !isSearchable()) {
      return Optional.empty();
    }
    long share = simulation().seed() * GOLDEN_RATIO;
    return Optional.of(chances.get((int) Math.unsignedMultiplyHigh(share, chances.size())))
        .filter(each -> Meeting.of(each.code()).equals(each));
  }

  /// Draws variants of a meeting whose timeout came first in this run. Each preempts the expiry at
  /// another of the points that it has passed, and early ones are favoured.
  public List<Meeting> variants(int countMax) {
    if (hold == null) {
      return List.of();
    }
    int points = Math.min(expiryPoints, EXPIRY_POINTS_MAX);
    Choice choice = simulation().choices("timeouts").choice("expiry");
    return Stream.generate(() -> choice.below(1 + choice.below(points)))
        .distinct()
        .limit(Math.min(points, countMax))
        .map(Objects.requireNonNull(meeting)::after)
        .toList();
  }

  /// Says where the timeout and its work have met, if they have.
  public Optional<String> description() {
    return Optional.ofNullable(description);
  }

  /// Whether the work has ended the timeout within the call in which it was held.
  public boolean hasEndedTimeout() {
    return hasEndedTimeout;
  }

  /// Whether a thread was waiting for one of the work's locks when the hold ended. The expiry may
  /// then not have come first.
  public boolean hasBlockedExpiry() {
    return hasBlockedExpiry;
  }

  public boolean hasGivenUp() {
    return carrier().hasGivenUp() || carrier().isAbandoned();
  }

  public boolean isDeadlocked() {
    Carrier.Failure failure = carrier().failure();
    return failure != null && failure.isDeadlock();
  }

  /// Whether the run has failed for a programming error in one of the two calls that have met.
  public boolean hasCrashed() {
    Carrier.Failure failure = carrier().failure();
    Throwable thrown = failure == null ? null : failure.thrown();
    if (thrown == null || hold == null || !Mistakes.isProgrammingError(thrown)) {
      return false;
    }
    StackTraceElement[] stack = Mistakes.unwrap(thrown).getStackTrace();
    Optional<Call> call = run().calls.of(stack, false);
    return call.isPresent() && (call.equals(hold.call) || call.get().equals(hold.timeout.call()));
  }

  // --------------------------------------------------------------------------- the process's calls

  /// Whether the seed's own preemptions have ended.
  boolean hasBegun() {
    return phase != Phase.BEFORE_HOLD;
  }

  void onTimer(long delayNanos) {
    timerNanos = delayNanos;
  }

  /// The next point is a contended field.
  void onField() {
    isAtField = true;
  }

  /// Returns how long to preempt the running thread, or 0.
  long nanosAt(Supplier<String> line) {
    SimThread thread = run().process.world.runningThread();
    if (isAtField) {
      isAtField = false;
      return 0;
    } else if (hold != null) {
      long nanos = afterHold(hold, thread, line);
      return nanos == 0 && ++pointsInTurn % POINTS_PER_TURN == 0 && !line.get().isEmpty()
          ? Math.max(Processor.TURN_NANOS, hold.timeout.deadlineNanos() - now())
          : nanos;
    }
    poll(thread);
    Progress reached = progress.get(thread.number());
    reached.points++;
    reached.wakeUps = 0;
    return isToHold(thread) ? hold(thread, line.get()) : 0;
  }

  /// Returns how long to postpone the turn, or 0.
  private long beforeTurn(SimThread thread) {
    timerNanos = 0;
    pointsInTurn = 0;
    if (phase == Phase.HELD && thread.equals(Objects.requireNonNull(hold).work)) {
      hasBlockedExpiry |= thread.blocksOthers();
    }
    if (hasBegun() || thread.isPreempted()) {
      return 0;
    }
    poll(null);
    Progress reached = progress.get(thread.number());
    reached.wakeUps++;
    reached.pointsAtWakeUp = reached.points;
    return isToHold(thread) ? hold(thread, Stacks.line(thread.stack())) : 0;
  }

  private void afterTurn(SimThread thread) {
    if (hold == null) {
      poll(thread);
      if (timerNanos > 0 && isSearchable()) {
        run().timeouts.onTimer(thread, timerNanos);
      }
    } else if (phase == Phase.EXPIRY_PREEMPTED) {
      phase = Phase.WORK_RUNS;
      run().process.processor.runNext(hold.work);
    } else if (phase == Phase.WORK_RUNS) {
      phase = Phase.OVER;
      run().process.processor.runNext(Objects.requireNonNull(expiry));
    } else if (thread.equals(hold.work)) {
      noteIfEnded(hold);
    }
  }

  // ------------------------------------------------------------------------------- before the hold

  /// Faults already delay the processes of a test that has some.
  private boolean isSearchable() {
    World world = run().process.world;
    return world.preemption() != Preemption.NONE && world.simulation().processes().isEmpty();
  }

  /// @param thread the thread that has run since the last poll, if any
  private void poll(@Nullable SimThread thread) {
    if (run().timeouts.isIdle() || !isSearchable()) {
      return;
    }
    for (Timeout ended : carrier().really(run().timeouts::poll)) {
      if (thread != null) {
        Progress at = progress.get(thread.number());
        int lead = at.wakeUps > 0 ? 1 : Math.min(at.points - at.pointsAtWakeUp, LEAD_MAX);
        for (int i = 0; i < lead; i++) {
          chances.add(new Meeting(thread.number(), at.points - i, at.wakeUps, ended.number(), 0));
        }
      }
    }
  }

  private boolean isToHold(SimThread thread) {
    Progress reached = progress.get(thread.number());
    return meeting != null
        && meeting.thread() == thread.number()
        && meeting.point() == reached.points
        && meeting.wakeUps() == reached.wakeUps;
  }

  private long hold(SimThread work, String line) {
    Meeting planned = Objects.requireNonNull(meeting);
    Timeout timeout = run().timeouts.find(planned.timeout()).orElse(null);
    if (timeout == null || line.isEmpty()) {
      return 0;
    }
    World world = run().process.world;
    hold = new Hold(work, callOf(work), timeout, line);
    phase = Phase.HELD;
    run().process.ticks.disable();
    world.turnLimit(world.turns() + TURNS_MAX);
    simulation().log().take(Meeting.LABEL, planned.code());
    report(work, "at " + line + " until " + timeout.name());
    long marginNanos = order == Order.WORK_FIRST ? -MARGIN_NANOS : MARGIN_NANOS;
    return Math.max(1, timeout.deadlineNanos() + marginNanos - now());
  }

  // -------------------------------------------------------------------------------- after the hold

  private long afterHold(Hold hold, SimThread thread, Supplier<String> line) {
    if (phase == Phase.OVER || walks >= WALKS_MAX) {
      return 0;
    } else if (!thread.equals(hold.work)) {
      return phase == Phase.HELD && order != Order.WORK_FIRST ? onExpiry(hold, thread, line) : 0;
    }
    noteIfEnded(hold);
    if (hold.call.isPresent() && hold.call.equals(callOf(thread))) {
      return 0;
    } else if (phase == Phase.WORK_RUNS) {
      return line.get().isEmpty() ? 0 : MARGIN_NANOS / 2;
    }
    phase = Phase.OVER;
    return 0;
  }

  private void noteIfEnded(Hold hold) {
    hasEndedTimeout |=
        phase == Phase.HELD
            && now() < hold.timeout.deadlineNanos()
            && !carrier().really(hold.timeout.isPending()::getAsBoolean);
  }

  /// Preempts the thread if it handles the expiry, and has come far enough.
  private long onExpiry(Hold hold, SimThread thread, Supplier<String> line) {
    Timeout timeout = hold.timeout;
    long lateNanos = now() - timeout.deadlineNanos();
    if (lateNanos < 0
        || lateNanos >= MARGIN_NANOS
        || (timeout.waiter() != null && !thread.equals(timeout.waiter()))
        || !callOf(thread).equals(Optional.of(timeout.call()))
        || expiryPoints++ < Objects.requireNonNull(meeting).skipped()
        || order == Order.TIMEOUT_FIRST) {
      return 0;
    }
    String place = line.get();
    if (place.isEmpty()) {
      return 0;
    }
    expiry = thread;
    phase = Phase.EXPIRY_PREEMPTED;
    description =
        "A timeout is made to meet its work. One thread waits at %s until %s, and continues while another is at %s."
            .formatted(hold.line, timeout.name(), place);
    report(thread, "at " + place + " so that the timeout meets its work");
    return MARGIN_NANOS;
  }

  private Optional<Call> callOf(SimThread thread) {
    walks++;
    return carrier().really(() -> run().calls.of(thread));
  }

  private void report(SimThread thread, String place) {
    String text = ShownText.of("preempts \"" + thread.name() + "\" " + place);
    simulation().observer().preempted(null, text);
  }

  private long now() {
    return run().process.nanoTime();
  }

  private Simulation simulation() {
    return run().process.world.simulation();
  }

  private Carrier carrier() {
    return run().process.world.carrier();
  }

  private Run run() {
    return Objects.requireNonNull(run);
  }
}
