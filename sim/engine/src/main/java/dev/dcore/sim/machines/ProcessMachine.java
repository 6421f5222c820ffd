package dev.dcore.sim.machines;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.monitoring.TraceEvent.Level;
import dev.dcore.sim.files.Overlay;
import dev.dcore.sim.files.SimFiles;
import dev.dcore.sim.loading.ClassPath;
import dev.dcore.sim.loading.MainMethod;
import dev.dcore.sim.loading.OwnFrames;
import dev.dcore.sim.loading.ReusableLoader;
import dev.dcore.sim.monitoring.events.ApplicationFailure;
import dev.dcore.sim.monitoring.events.DiskActivity;
import dev.dcore.sim.monitoring.events.Unexplored;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.sockets.Host;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.jvm.Jvm;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A simulated machine that can run any Java program, with its own network address and file system.
/// Its supervisor restarts the program unless it has exited with 0, as systemd's
/// `Restart=on-failure` does.
public final class ProcessMachine extends Machine {
  private static final long JUMP_NANOS_MAX = Duration.ofMinutes(1).toNanos();

  /// After this uptime, a failure no longer counts as part of a crash loop.
  private static final long STABLE_UPTIME_NANOS = Duration.ofMinutes(1).toNanos();

  private static final int FIRST_PID = 100;
  private static final Pattern ENABLES_ASSERTIONS =
      Pattern.compile("(?<!\\S)-(ea|enableassertions)(?!\\S)");

  /// How to launch the machine's program.
  public record Program(
      ClassPath classPath,
      Preemption preemption,
      String mainClass,
      List<String> arguments,
      Map<String, String> properties,
      Map<String, String> environment) {}

  private final Host host;
  private final Overlay tree;
  private final SimFiles files;

  /// The program to keep running; null if the process should stay down.
  private @Nullable Program desiredProgram;

  private OptionalInt status = OptionalInt.empty();
  private @Nullable String lastFailure;
  private int failures;

  /// How long the process stays down after a fault has sent it TERM; negative if no such fault is
  /// in progress.
  private long downtimeNanos = -1;

  private @Nullable Skew skew;
  private int skewCount;

  /// A wall clock fault.
  ///
  /// @param jumpNanos how far the wall clock jumped
  /// @param trueNanos when the fault began, on the simulation's clock
  /// @param clockNanos when the fault began, on the machine's monotonic clock
  private record Skew(long jumpNanos, long trueNanos, long clockNanos) {}

  ProcessMachine(World world, String name) {
    super(world, name);
    this.host = world.network().add(name, process.index());
    Choices diskChoices = simulation.choices("world").of(name).of("disk");
    this.tree = new Overlay(simulation.queue(), process.disk(), diskChoices);
    this.files = SimFiles.of(tree, World::caller);
  }

  // ---------------------------------------------------------------------------- Called by the test

  public InetAddress address() {
    return host.address();
  }

  public void newAddressOnRestart() {
    host.moveOnRestart();
  }

  public void write(String name, byte[] content) {
    files.load(name, content);
  }

  public byte[] read(String name) throws IOException {
    try (var in = files.newInputStream(Path.of(name))) {
      return in.readAllBytes();
    }
  }

  /// Starts a program, and keeps it running until it exits with 0 or is stopped.
  ///
  /// @throws IllegalStateException if the previous program has not been stopped
  public void start(Program program) {
    if (desiredProgram != null || process.running()) {
      throw new IllegalStateException(
          process + " is already running a process: stop it first, or use another machine");
    }
    desiredProgram = program;
    failures = 0;
    process.start();
    world.programFaults().onProcessStarted();
  }

  /// Sends TERM. The process stays down when it has ended.
  public void terminate() {
    desiredProgram = null;
    if (process.running()) {
      jvm().terminate();
    }
  }

  /// Kills the process, which stays down.
  public void kill(boolean losesPower) {
    desiredProgram = null;
    if (process.running() && losesPower) {
      process.losePower();
    } else if (process.running()) {
      process.kill();
    } else if (losesPower) {
      tree.losePower(this::onDataLoss);
      host.onPowerLoss();
      process.disk().losePower();
    }
  }

  /// Starts a thread in the running process.
  public void spawn(String name, Runnable task) {
    var _ = incarnation().spawn(name, task);
  }

  public boolean isRunning() {
    return process.running();
  }

  /// Whether the process has ended and will not be restarted.
  public boolean hasEnded() {
    return desiredProgram == null && !process.running();
  }

  public boolean listensAt(int port) {
    return process.running() && incarnation().sockets().listensAt(port);
  }

  /// The exit status of the last process; empty while it runs, or if it was killed.
  public OptionalInt status() {
    return status;
  }

  /// Describes the most recent failed exit; empty if there was none.
  public String lastFailure() {
    return lastFailure == null ? "" : lastFailure;
  }

  // ------------------------------------------------------------------ Called by the fault injector

  SimFiles files() {
    return files;
  }

  @Override
  public boolean isRestartable() {
    return desiredProgram != null;
  }

  @Override
  public void start() {
    Program program = Invariant.present(desiredProgram, process + " has no program to run");
    if (incarnation != null && host.moves()) {
      world.network().move(host);
      world.onLine(process, "gets the address " + address().getHostAddress(), false);
    } else if (incarnation != null) {
      simulation.observer().noted(new Unexplored("new addresses after restarts"));
    }
    Incarnation started = new Incarnation(world, this, nextLife(), process.clock());
    incarnation = started;
    status = OptionalInt.empty();
    downtimeNanos = -1;
    Map<String, String> properties = new TreeMap<>(program.properties);
    properties.putIfAbsent("java.class.path", program.classPath.text());
    String description = program.mainClass + " " + String.join(" ", program.arguments);
    properties.putIfAbsent("sun.java.command", description.strip());
    Map<String, String> environment = new TreeMap<>(program.environment);
    environment.putIfAbsent("HOSTNAME", process.name());
    ReusableLoader loader = loaderFor(program);
    long pid = (long) FIRST_PID + process.starts();
    var command = new Jvm.Command(process.name(), pid, loader, properties, environment);
    started.jvm = new Jvm(world.carrier(), started, command, new Supervisor(started));
    process.delivered(new Delivery.PhaseChanged(Phase.UP, ""));
    jvm().start(() -> runMain(program, loader));
  }

  private ReusableLoader loaderFor(Program program) {
    boolean asserts =
        ENABLES_ASSERTIONS
            .matcher(program.environment.getOrDefault("JAVA_TOOL_OPTIONS", ""))
            .find();
    ReusableLoader loader =
        program.classPath.forProcess(
            List.of(program.mainClass, asserts), program.preemption, world.shares()::loaderOf);
    if (asserts) {
      loader.setDefaultAssertionStatus(true);
    } else if (program.classPath.hasAssertionsInOwnJars()) {
      world.warn(
          "assertions are off in the jar of "
              + program.mainClass
              + ": call environment(\"JAVA_TOOL_OPTIONS\", \"-ea\") before startJar");
    }
    return loader;
  }

  /// Writes the machine's system files and calls `main`. `/etc/hosts` is written this late so that
  /// it includes machines that were started together with this one.
  private boolean runMain(Program program, ReusableLoader loader) throws Exception {
    loader.flushBeanInfo();
    world.loadSystemFiles(tree, incarnation());
    MainMethod main = MainMethod.of(loader.loadClass(program.mainClass)).orElse(null);
    String obstacle = main == null ? "it has no method main" : main.obstacle();
    if (main == null || !obstacle.isEmpty()) {
      world.carrier().fail(process + " cannot start " + program.mainClass + ": " + obstacle);
    } else {
      main.launch(simulation.seed(), program.arguments.toArray(String[]::new));
    }
    return true;
  }

  private Jvm jvm() {
    return Invariant.present(incarnation().jvm, "the process has no JVM");
  }

  @Override
  public void stop() {
    incarnation().end();
    files.onProcessEnded();
    if (!simulation.network().hasPower(process.index())) {
      tree.losePower(this::onDataLoss);
      host.onPowerLoss();
    }
  }

  private void onDataLoss(String description) {
    simulation.observer().traced(process, new DiskActivity(description, Level.WARNING));
  }

  /// Injects a graceful shutdown: sends TERM, and restarts the process `nanos` after it has exited.
  @Override
  public void leave(long nanos) {
    if (downtimeNanos < 0) {
      downtimeNanos = nanos;
      jvm().terminate();
    }
  }

  @Override
  boolean recover() {
    skew = null;
    if (failures == 0) {
      restart();
    }
    return desiredProgram == null || (process.running() && downtimeNanos < 0);
  }

  /// Extends a clock drift fault to the wall clock, which may also jump. When the fault ends, the
  /// wall clock is stepped back to its normal time.
  void onClockDrift(long nanos) {
    Choices random = simulation.choices("chaos").of(process.name() + "-clock-" + skewCount++);
    long jump = 0;
    if (random.choice("jumps").chance(0.5)) {
      jump =
          random.choice("jump").between(0, JUMP_NANOS_MAX)
              * (random.choice("back").chance(0.5) ? -1 : 1);
      String description =
          String.format(
              Locale.ROOT, "%s has a wall clock that jumps by %+.1f s", process, jump / 1e9);
      simulation.observer().struck(new Fault(process.name(), "clock jump", description, nanos));
    }
    Skew newSkew = new Skew(jump, simulation.queue().nowNanos(), process.clock().nowNanos());
    skew = newSkew;
    simulation.queue().in(nanos, () -> skew = newSkew.equals(skew) ? null : skew);
  }

  @Override
  long wallAheadNanos() {
    if (skew == null) {
      return super.wallAheadNanos();
    }
    long drift =
        (process.clock().nowNanos() - skew.clockNanos)
            - (simulation.queue().nowNanos() - skew.trueNanos);
    return super.wallAheadNanos() + skew.jumpNanos + drift;
  }

  private final class Supervisor implements Jvm.Supervisor {
    private final Incarnation supervised;
    private @Nullable Throwable uncaught;

    Supervisor(Incarnation supervised) {
      this.supervised = supervised;
    }

    @Override
    public void onUncaught(String thread, Throwable thrown) {
      uncaught = thrown;
      supervised.print("Exception in thread \"" + thread + "\" " + Stacks.of(thrown) + "\n", true);
      if (thrown instanceof AssertionError) {
        supervised.failed(thrown);
        return;
      } else if (!supervised.isAlive()) {
        return;
      }
      if (thread.equals("main")) {
        // Delay the report: usually the process exits first, and that is reported instead.
        var _ =
            supervised.schedule(
                RESTART_NANOS,
                () -> {
                  if (supervised.isAlive()) {
                    reportFailure("the main thread died: " + describe(thrown));
                  }
                });
      } else {
        reportFailure("a thread died: " + describe(thrown));
      }
    }

    private String describe(Throwable thrown) {
      Throwable cause = Stacks.rootCause(thrown);
      String first = cause.toString().lines().findFirst().orElse("");
      StackTraceElement[] stack = cause.getStackTrace();
      // The innermost line may be a library's.
      Stream<String> own =
          OwnFrames.in(stack, supervised, cause.getClass()).stream().limit(1).map(Stacks::lineOf);
      return Stream.concat(Stream.of(Stacks.line(stack)), own)
          .distinct()
          .collect(Collectors.joining(" < ", first + " (", ")"));
    }

    private void reportFailure(String description) {
      simulation.observer().traced(process, new ApplicationFailure(description));
    }

    @Override
    public void onExit(int code) {
      if (!supervised.isAlive()) {
        return;
      }
      status = OptionalInt.of(code);
      if (desiredProgram == null || downtimeNanos >= 0) {
        exit(supervised, Math.max(0, downtimeNanos));
      } else if (code == 0) {
        desiredProgram = null;
        exit(supervised, 0);
      } else {
        onFailure(code);
      }
    }

    private void onFailure(int code) {
      String cause = uncaught == null ? supervised.lastErrorLine() : describe(uncaught);
      lastFailure = "it exited with status " + code + (cause.isEmpty() ? "" : ": " + cause);
      reportFailure(lastFailure.replaceFirst("it", "the process"));
      failures = supervised.uptimeNanos() > STABLE_UPTIME_NANOS ? 1 : failures + 1;
      if (failures >= FAILURES_MAX && !world.programFaults().couldExplainFailure()) {
        String message = process + " fails repeatedly: " + lastFailure;
        if (uncaught == null) {
          world.carrier().fail(message);
        } else {
          world.carrier().fail(message, Stacks.rootCause(uncaught));
        }
      }
      // Restart with exponential backoff.
      exit(supervised, (RESTART_NANOS / 2) << Math.min(failures - 1, FAILURES_MAX - 1));
    }
  }
}
