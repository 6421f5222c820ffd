package dev.dcore.sim.machines;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.monitoring.TraceEvent.Level;
import dev.dcore.sim.files.DiskUser;
import dev.dcore.sim.files.SimFileSystem;
import dev.dcore.sim.files.SimFiles;
import dev.dcore.sim.loading.OwnFrames;
import dev.dcore.sim.monitoring.events.DiskActivity;
import dev.dcore.sim.runtime.SimClock;
import dev.dcore.sim.sockets.IpNetwork;
import dev.dcore.sim.sockets.SimTcp;
import dev.dcore.sim.threads.OpenDescriptors;
import dev.dcore.sim.threads.PreemptionHooks;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.Where;
import dev.dcore.sim.threads.jvm.JdkStatics;
import dev.dcore.sim.threads.jvm.Jvm;
import dev.dcore.sim.threads.jvm.JvmHome;
import dev.dcore.sim.threads.jvm.StandardStreams;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A simulated process, from its start to its end. The process is either the test's `main`, a dcore
/// node, or a standalone program on a [ProcessMachine]. Each restart creates a new incarnation.
/// This class supplies the process's clocks, scheduling, sockets and files, and captures its
/// output.
///
/// A crash freezes the threads that are executing the user's code, so they never run again. A
/// node's internal threads keep running without access to the network or the disk. This lets them
/// shut the node down, so that calls to its API fail.
final class Incarnation implements JvmHome, SimTcp.Owner, DiskUser {
  private static final boolean HAS_PLATFORM =
      Incarnation.class
              .getClassLoader()
              .getResource("dev/dcore/io/internal/platform/Platform.class")
          != null;

  /// The line of a stack trace that names an exception, or one of its causes.
  private static final Pattern CAUSE =
      Pattern.compile("Caused by: (.*)|[a-z]\\w*\\.[\\w.$]+(?:Exception|Error)(?:: .*)?");

  /// A program often prints an exception and then a less informative exit message. To keep the
  /// exception as the last error, other error lines are ignored for this long after it. The period
  /// must cover a preemption between the two lines.
  private static final long EXIT_MESSAGE_NANOS = 1_000_000_000;

  /// A slow-process fault specifies a delay per input, but this class applies the delay each time
  /// that a thread is scheduled (a *turn*). The conversion assumes this many turns per input.
  private static final int TURNS_PER_INPUT = 4;

  /// The output of these loggers is not reported, because the simulation's observers already
  /// receive the same events directly.
  private static final List<String> EVENT_LOGS =
      List.of(
          "dev.dcore.node.internal.diagnostics.TraceLog",
          "dev.dcore.node.internal.coordination.applications.FailureLog");

  private static final List<String> ERROR_WORDS =
      List.of("Exception", "Error", "ERROR", "SEVERE", "FATAL");

  final World world;

  /// The process's machine; null for `main`, which is exempt from faults.
  final @Nullable Machine machine;

  final SimTcp tcp;

  /// Null if the user's build has no `dcore-io`, and so no nodes.
  final @Nullable SimPlatform platform;

  final Timers timers;
  private boolean hasSockets;
  final Processor processor;
  final ClockTicks ticks;

  /// The simulated JVM of a standalone program or a [TestProcess]. It is null for any other `main`,
  /// and for the nodes that `main` starts.
  @Nullable Jvm jvm;

  SimFiles files;

  /// Null unless the process is a JUnit test in a campaign.
  @Nullable MeetingRun meeting;

  private final JdkStatics statics = new JdkStatics();
  private Preemptions preemptions;
  private SpuriousWakeUps wakeUps;

  private final OpenDescriptors descriptors = new OpenDescriptors();
  private final SimClock clock;
  private final long originNanos;
  private Choice random;
  private final StringBuilder output = new StringBuilder();
  private final StringBuilder errors = new StringBuilder();
  private final List<Runnable> endActions = new ArrayList<>();
  private @Nullable String lastErrorLine;
  private long exitMessageUntilNanos = -1;
  private boolean alive = true;

  /// Creates a live process.
  ///
  /// @param name the name of this process's random streams, which must be unique within the run
  Incarnation(World world, @Nullable Machine machine, String name, SimClock clock) {
    this.world = world;
    this.machine = machine;
    this.clock = clock;
    this.files =
        machine instanceof ProcessMachine processMachine
            ? processMachine.files()
            : world.files().provider();
    this.originNanos = clock.nowNanos();
    this.random = world.simulation().choices(name).choice("random");
    this.timers = new Timers(world.simulation().queue(), clock, this::isPaused, this::failed);
    Choices worldChoices = world.simulation().choices("world").of(name);
    this.processor =
        new Processor(world, worldChoices.choice("turn"), this::isPaused, this::extraTurnNanos);
    this.preemptions =
        new Preemptions(world, processor, machine == null ? null : machine.process, name);
    this.wakeUps = new SpuriousWakeUps(this, name);
    this.ticks = new ClockTicks(this, name);
    this.tcp =
        new SimTcp(world.network(), machine == null ? IpNetwork.OUTSIDE : machine.process.index());
    atEnd(tcp::end);
    this.platform = HAS_PLATFORM ? new SimPlatform(this) : null;
  }

  /// Switches to the random streams with this name.
  void drawAs(String name) {
    random = world.simulation().choices(name).choice("random");
    processor.order = world.simulation().choices("world").of(name).choice("turn");
    preemptions = new Preemptions(world, processor, machine == null ? null : machine.process, name);
    wakeUps = new SpuriousWakeUps(this, name);
    ticks.drawAs(name);
  }

  @Override
  public boolean isAlive() {
    return alive;
  }

  private boolean isPaused() {
    return alive && machine != null && machine.process.paused();
  }

  private long extraTurnNanos() {
    return alive && machine != null
        ? machine.process.inputNanos() / TURNS_PER_INPUT
            + machine.process.backlogNanos()
            + (machine instanceof NodeMachine ? 0 : starvedNanos())
        : 0;
  }

  /// Returns how long the machine needs for its work under a CPU limit. On a node's machine, only
  /// the event loop waits for that.
  long starvedNanos() {
    return alive && machine != null
        ? world.simulation().network().cpu().backlogNanos(machine.process.index())
        : 0;
  }

  SimThread spawn(String name, Runnable task) {
    return world.carrier().spawn(this, name, task);
  }

  /// Called when the process resumes, or its clock has changed.
  void wake() {
    timers.fireDue();
    processor.wake();
  }

  /// Runs the action when the process ends, or immediately if it has already ended. The action must
  /// not block.
  void atEnd(Runnable action) {
    if (alive) {
      endActions.add(action);
    } else {
      action.run();
    }
  }

  void end() {
    alive = false;
    for (SimThread thread : world.carrier().threads()) {
      if (!thread.home().equals(this) || !diesWithProcess(thread)) {
        continue;
      }
      if (jvm == null && thread.isPreempted()) {
        // The thread was preempted, and may hold a lock that all nodes share. Freezing it now could
        // block the other nodes, so let it run until it blocks.
        processor.withdraw(thread);
        processor.ready(thread, false);
      } else {
        thread.freeze();
      }
    }
    endActions.forEach(Runnable::run);
    endActions.clear();
    wake();
  }

  private boolean diesWithProcess(SimThread thread) {
    return jvm != null || thread.isUsers();
  }

  /// Returns the last error or exception that the process printed, or its root cause if that was
  /// printed too. Returns an empty string if there was none.
  String lastErrorLine() {
    return lastErrorLine == null ? "" : lastErrorLine;
  }

  long uptimeNanos() {
    return clock.nowNanos() - originNanos;
  }

  @Override
  public String name() {
    return machine == null ? "main" : machine.process.name();
  }

  @Override
  public long preemptionNanos(int site, Supplier<String> line) {
    long nanos = meeting == null ? 0 : meeting.nanosAt(line);
    return meeting != null && meeting.hasBegun() ? nanos : preemptions.nanosAt(site, line, alive);
  }

  @Override
  public boolean preemptsAtField(int field) {
    boolean preempts = preemptions.preemptsAtField(field);
    if (preempts && meeting != null) {
      meeting.onField();
    }
    return preempts;
  }

  @Override
  public long clockTickNanos(int site, Supplier<String> line) {
    return ticks.nanosAt(site, line);
  }

  @Override
  public OpenDescriptors descriptors() {
    return descriptors;
  }

  @Override
  public int extraPoolWorkers() {
    return preemptions.extraPoolWorkers(jvm != null);
  }

  @Override
  public void beforeWait(int site, Supplier<String> line, Predicate<String> wake) {
    wakeUps.beforeWait(site, line, wake);
  }

  @Override
  public boolean preemptsInitializers() {
    return preemptions.preemptsInitializers();
  }

  @Override
  public void withdraw(SimThread thread) {
    processor.withdraw(thread);
  }

  @Override
  public List<Object> sharedObjects() {
    return world.shares().all();
  }

  @Override
  public long nanoTime() {
    return clock.nowNanos();
  }

  @Override
  public Instant now() {
    long ahead = machine == null ? 0 : machine.wallAheadNanos();
    return world.now().plusNanos(ahead);
  }

  @Override
  public long nextRandom() {
    return random.bits();
  }

  @Override
  public void ready(SimThread thread, boolean yielded) {
    if (!alive && diesWithProcess(thread)) {
      thread.freeze();
    } else {
      processor.ready(thread, yielded);
    }
  }

  @Override
  public void onPinned() {
    processor.wake();
  }

  @Override
  public Future<?> schedule(long delayNanos, Runnable action) {
    if (meeting != null) {
      meeting.onTimer(delayNanos);
    }
    return timers.schedule(delayNanos, action, Runnable::run);
  }

  @Override
  public void failed(Throwable thrown) {
    if (alive) {
      world.carrier().fail(thrown);
    }
  }

  @Override
  public void print(String text, boolean error) {
    String nodeLoggerName = jvm == null ? Stacks.loggingNode() : "";
    if (nodeLoggerName.isEmpty()) {
      printLines(text, error);
    } else if (alive && machine != null && !EVENT_LOGS.contains(nodeLoggerName)) {
      world.simulation().observer().traced(machine.process, NodeLog.of(text));
    }
  }

  /// Reports written or sent bytes for determinism checks. Nodes are skipped, because their trace
  /// events already cover their I/O.
  @Override
  public void emitted(String verb, byte[] bytes, int offset, int length) {
    if (jvm != null || machine == null) {
      world.onContent(
          name(), verb, () -> new String(bytes, offset, length, StandardCharsets.ISO_8859_1));
    }
  }

  private void printLines(String text, boolean error) {
    StringBuilder line = error ? errors : output;
    for (int start = 0; start < text.length() && alive; ) {
      int end = text.indexOf('\n', start);
      if (end < 0) {
        line.append(text.substring(start));
        return;
      }
      onLine(line.append(text.substring(start, end)).toString().strip(), error);
      line.setLength(0);
      start = end + 1;
    }
  }

  /// Reports a line of output. Logs, standard error and the output of standalone processes can vary
  /// with the JVM. They are therefore excluded from the trace hash, which must be the same in every
  /// replay of a run.
  private void onLine(String line, boolean error) {
    if (jvm != null) {
      noteErrorLine(line);
    }
    if (error || jvm != null) {
      world.onContent(name(), "prints", () -> line);
    }
    boolean includeInHash = !error && jvm == null && !StandardStreams.isLogging();
    world.onLine(machine == null ? null : machine.process, line, includeInHash);
  }

  /// Remembers the last error, preferring a root cause to the exit message that follows it.
  private void noteErrorLine(String line) {
    Matcher cause = CAUSE.matcher(line);
    if (cause.matches()) {
      lastErrorLine = cause.group(1) != null ? cause.group(1) : line;
      exitMessageUntilNanos = uptimeNanos() + EXIT_MESSAGE_NANOS;
    } else if (uptimeNanos() > exitMessageUntilNanos && isErrorLine(line)) {
      lastErrorLine = line;
    }
  }

  /// Whether the line reports an error. Stack frames do not count, even if they contain an error
  /// word.
  private static boolean isErrorLine(String line) {
    return !line.startsWith("at ")
        && !line.startsWith("... ")
        && ERROR_WORDS.stream().anyMatch(line::contains);
  }

  @Override
  public @Nullable Jvm jvm() {
    return jvm;
  }

  @Override
  public @Nullable Jvm machineJvm() {
    return machine == null ? null : jvm;
  }

  @Override
  public JdkStatics statics() {
    return statics;
  }

  @Override
  public void onOutsideCall(String what, String advice) {
    OutsideCalls.of(world).onCall(this, what, advice);
  }

  @Override
  public void warn(String message) {
    world.warn(message);
  }

  /// Whether a timer, a packet or a node may wake one of the threads.
  boolean mayWakeUp() {
    return !timers.isEmpty() || hasSockets || world.nodeCount() > 0;
  }

  @Override
  public SimTcp sockets() {
    hasSockets = true;
    return tcp;
  }

  // -------------------------------------------------------------------------------------- DiskUser

  @Override
  public SimFiles files() {
    return files;
  }

  @Override
  public SimFileSystem sharedFiles() {
    return world.files();
  }

  @Override
  public long wallMillis() {
    return now().toEpochMilli();
  }

  /// Returns whether the calling thread's file operations are subject to latency and disk faults.
  @Override
  public boolean diskFaultsApply() {
    return machine != null && (jvm != null || Stacks.isUsedByUser());
  }

  @Override
  public void onOperation() {
    if (machine != null) {
      world.programFaults().onFileOperation(machine.process);
    }
  }

  @Override
  public void onFileEmpty() {
    if (world.carrier().where() == Where.THREAD) {
      OwnFrames.callerOfJdk()
          .map(Stacks::lineOf)
          .ifPresent(line -> PreemptionHooks.pointInJdk(line, world.carrier()));
    }
  }

  @Override
  public void onStep(Step step, String file) {
    if (machine instanceof ProcessMachine && alive) {
      world.programFaults().aimed().onFileStep(machine.process, step, file);
    }
  }

  @Override
  public void note(String description, boolean failure) {
    if (machine != null && alive) {
      var event = new DiskActivity(description, failure ? Level.WARNING : Level.DETAIL);
      world.simulation().observer().traced(machine.process, event);
    }
  }
}
