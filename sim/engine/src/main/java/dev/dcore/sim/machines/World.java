package dev.dcore.sim.machines;

import dev.dcore.io.internal.net.Loop;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.base.TypedSpan;
import dev.dcore.kernel.internal.base.tracing.Remark;
import dev.dcore.kernel.monitoring.TraceEvent.Level;
import dev.dcore.kernel.transport.Address;
import dev.dcore.sim.base.Ending;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.files.DiskUser;
import dev.dcore.sim.files.FileHooks;
import dev.dcore.sim.files.Keys;
import dev.dcore.sim.files.Overlay;
import dev.dcore.sim.files.SimFileSystem;
import dev.dcore.sim.files.SimFiles;
import dev.dcore.sim.files.StreamHooks;
import dev.dcore.sim.loading.Containers;
import dev.dcore.sim.loading.LatePoints;
import dev.dcore.sim.loading.Mocks;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.monitoring.events.Content;
import dev.dcore.sim.monitoring.events.Traffic;
import dev.dcore.sim.monitoring.evidence.CallCounter;
import dev.dcore.sim.monitoring.evidence.Evidence;
import dev.dcore.sim.persistence.SimDisk;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.runtime.SimClock;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.sockets.AddressHooks;
import dev.dcore.sim.sockets.ClientHooks;
import dev.dcore.sim.sockets.IpNetwork;
import dev.dcore.sim.sockets.SocketHooks;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.SharedState;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.time.EventQueue;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The state of one simulated run of a program: its `main`, the network, and one machine for each
/// node or process that the program starts.
///
/// Simulated threads run one at a time on a single real thread, the [Carrier], and only that thread
/// may use this class. In one *turn*, a simulated thread runs until it blocks or is preempted.
public final class World {
  /// The hooks that redirect the JDK to simulated sockets and files.
  public static final List<Class<?>> HOOKS =
      List.of(
          SocketHooks.class,
          AddressHooks.class,
          ClientHooks.class,
          LatePoints.class,
          Mocks.class,
          Containers.class,
          HandleCalls.class,
          FileHooks.class,
          FileHooks.Covers.class,
          Keys.class,
          StreamHooks.class,
          DiskUser.class,
          SimFiles.class);

  /// Matches a host name that consists of one or more dot-separated labels (RFC 1123).
  private static final Pattern HOST_NAME =
      Pattern.compile("(?=.{1,253}$)[a-z]([a-z0-9-]*[a-z0-9])?(\\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*");

  private static final int FIRST_PORT = 7946;

  /// Each preemption costs a stack walk. [Priorities] and [Gates] make about this many in a run,
  /// plus one in [#TURNS_PER_SWITCH] turns, so that a large server stays fast.
  private static final int SWITCHES_BURST = 2_000;

  private static final int TURNS_PER_SWITCH = 16;

  /// Matches the parts of printed text that differ between otherwise equal runs: identity hashes,
  /// and the numbers of threads, timers and pools.
  private static final Pattern IDENTITY =
      Pattern.compile(
          "(?:/0x\\p{XDigit}+)?@[0-9a-f]{1,8}\\b"
              + "|(?<=\\bThread-|\\bTimer-|Thread\\[#)\\d+|(?<=\\bpool-)\\d+(?=-thread-)");

  /// Records the thread schedule and the program's output, so that two runs of the same seed can be
  /// compared.
  public interface Diary {
    Diary NONE = new Diary() {};

    default void turn(SimThread thread) {}

    default void output(String line) {}
  }

  private final Simulation simulation;
  private final EventQueue queue;
  private final Carrier carrier;
  private final Diary diary;
  private final SimFileSystem files;
  private final List<Machine> machines = new ArrayList<>();
  private final Map<Path, NodeMachine> nodes = new LinkedHashMap<>();
  private final Map<String, ProcessMachine> processes = new TreeMap<>();

  /// The objects that the test shares with its simulated processes.
  private final Shares shares;

  private final RaceReports races = new RaceReports(this);
  private final Set<String> warnings = new LinkedHashSet<>();
  private final Evidence evidence = new Evidence();

  private final Map<Integer, SimSockets> ports = new TreeMap<>();
  private final IpNetwork network;
  private final Budget switches;
  private final List<Map.Entry<Object, Object>> shared = new ArrayList<>();
  private final ProgramFaults programFaults;
  private final Incarnation main;
  private final LeftoverThreads leftovers;
  private boolean stuck;
  private Preemption preemption = Preemption.SYNCHRONIZATION;
  private long memoryBytes = 256L << 20;

  /// The date at the virtual time 0.
  private Instant epoch = Instant.parse("2026-01-01T00:00:00Z");

  /// How long `main` may wait without a timeout before it counts as deadlocked. A deadlock normally
  /// shows as an empty event queue, but running nodes always have timers in that queue.
  private Duration waitLimit = Duration.ofMinutes(30);

  /// Maximum number of thread turns in the run. The default covers hours of an idle cluster.
  private long turnLimit = 20_000_000;

  /// The number of turns that do not count towards the limit.
  private long grantedTurns;

  private int containers;

  /// Must be called on the carrier thread.
  public World(Simulation simulation, FaultChoice faults, Diary diary) {
    this.simulation = simulation;
    this.queue = simulation.queue();
    this.carrier =
        Invariant.present(Carrier.current(), "a World must be created on a carrier thread");
    this.shares = new Shares();
    this.switches = new Budget(carrier::steps, SWITCHES_BURST, TURNS_PER_SWITCH);
    this.diary = diary;
    this.files =
        new SimFileSystem(spareDisk(), simulation.choices("world").of("files"), World::caller);
    this.network =
        new IpNetwork(queue, simulation.network(), simulation.choices("world").of("tcp"));
    Effects effects = new Effects(simulation, network);
    this.programFaults =
        new ProgramFaults(
            simulation, faults, machines, effects, network, evidence, new Overtime(this));
    this.main = new Incarnation(this, null, "main", new SimClock(queue, 0));
    this.leftovers = new LeftoverThreads(this, main);
    simulation.observe(Observer.both(simulation.observer(), programFaults));
    network.tap(this::onPacket);
    network.observeCalls(new CallCounter(evidence));
    races.start(carrier);
  }

  /// Returns the world of the calling thread.
  ///
  /// @throws IllegalStateException outside a simulated run
  public static World current() {
    Incarnation incarnation = caller();
    if (incarnation == null) {
      throw new IllegalStateException("this thread is not part of a simulated run");
    }
    return incarnation.world;
  }

  /// The process of the calling thread, or null outside a run.
  static @Nullable Incarnation caller() {
    Carrier carrier = Carrier.current();
    return carrier != null && carrier.where().isInProcess() ? (Incarnation) carrier.home() : null;
  }

  public Simulation simulation() {
    return simulation;
  }

  public ProgramFaults programFaults() {
    return programFaults;
  }

  public Evidence evidence() {
    return evidence;
  }

  public RaceReports races() {
    return races;
  }

  public LeftoverThreads leftovers() {
    return leftovers;
  }

  /// Whether the run has failed because it could not continue, or did not end.
  public boolean isStuck() {
    return stuck;
  }

  public Shares shares() {
    return shares;
  }

  /// Returns the machine on which the simulated process with this name runs, and creates it if
  /// necessary.
  ///
  /// @param name the host name, in lower case
  /// @throws IllegalArgumentException if the name is invalid or taken
  public ProcessMachine machine(String name) {
    ProcessMachine machine = processes.get(name);
    if (machine == null) {
      if (!HOST_NAME.matcher(name).matches()) {
        throw new IllegalArgumentException(
            "\""
                + name
                + "\" is not a valid host name: begin with a letter, and use letters, digits, hyphens and dots");
      } else if (name.endsWith(".invalid")) {
        throw new IllegalArgumentException(
            "the host name " + name + " ends in .invalid, which is reserved: choose another");
      } else if (List.of("main", "localhost", "network").contains(name)
          || machines.stream().anyMatch(each -> each.process.name().equals(name))) {
        throw new IllegalArgumentException("the name " + name + " is taken: choose another");
      }
      machine = new ProcessMachine(this, name);
      processes.put(name, machine);
      machines.add(machine);
    }
    return machine;
  }

  /// The number of machines on which `main` has started nodes.
  public int nodeCount() {
    return nodes.size();
  }

  /// Records a warning about something that could hide a bug from this run.
  public void warn(String warning) {
    warn(new Caveat(ShownText.of(warning), Caveat.Kind.GAP));
  }

  public void warn(Caveat warning) {
    if (warnings.add(warning.name())) {
      simulation.observer().noted(warning);
    }
  }

  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  /// Returns whether any nodes are exempt from being killed by faults, because they could not be
  /// restarted.
  public boolean hasSparedNodes() {
    return nodes.values().stream().anyMatch(NodeMachine::isExemptFromCrashes);
  }

  /// The true date and time, from which the machines' wall clocks deviate.
  public Instant now() {
    return epoch.plusNanos(queue.nowNanos());
  }

  /// Sets the date of a run that has no machine yet.
  public void startAt(Instant date) {
    if (!machines.isEmpty()) {
      throw new IllegalStateException(
          "set the date before the run's first machine or node is created");
    }
    epoch = date.minusNanos(queue.nowNanos());
    onLine(null, "sets the date to " + date, true);
  }

  /// Keeps the test's own clock from ticking between two reads, as in a plain `main`.
  public void keepTestClockExact() {
    main.ticks.disable();
  }

  /// Sets the heap limit of nodes that start from now on.
  public void memory(long bytes) {
    memoryBytes = bytes;
  }

  /// Sets the preemption points of classes loaded from now on. `NONE` also stops preemption in code
  /// that is already loaded.
  public void preempt(Preemption where) {
    preemption = where;
  }

  /// Lets the simulator also preempt threads inside the nodes' own code.
  /// [dev.dcore.sim.loading.ProductPoints] must already have instrumented that code.
  public void preemptNodes() {
    carrier.preemptSharedClasses();
  }

  boolean preemptsNodes() {
    return carrier.preemptsSharedClasses();
  }

  /// The run's budget of preemptions, counted in turns.
  Budget switches() {
    return switches;
  }

  /// The number of turns so far that count towards limits.
  long turns() {
    return carrier.steps() - grantedTurns;
  }

  /// Allows for turns that the simulator has added, so that a turn limit holds in any seed.
  void grantTurns(long turns) {
    grantedTurns += turns;
  }

  SimThread runningThread() {
    return Objects.requireNonNull(carrier.running());
  }

  public Preemption preemption() {
    return preemption;
  }

  /// Sets how long all threads of `main` may wait without a timeout while nodes run.
  public void waitLimit(Duration limit) {
    waitLimit = limit;
  }

  public Duration waitLimit() {
    return waitLimit;
  }

  public void allowCaughtAssertions() {
    carrier.allowCaughtAssertions();
  }

  /// Returns a thread dump of all processes.
  public String stacks() {
    return Stacks.withHolders(
        carrier.threads().stream()
            .filter(each -> !each.isFrozen() && each.home().jvm() != null)
            .toList());
  }

  /// Counts a machine that stands in for a container of Docker, and returns its number.
  public int addContainer() {
    return ++containers;
  }

  public boolean hasContainer() {
    return containers > 0;
  }

  /// Sets the maximum total number of thread turns in the run.
  public void turnLimit(long limit) {
    turnLimit = limit;
  }

  /// Runs the program until the run fails, or its `main` returns and the [LeftoverThreads] are
  /// done.
  public void run(Callable<?> program) {
    SimThread mainThread = main.spawn("main", () -> runMain(program));
    carrier.runEvents(
        () -> carrier.failure() == null && !leftovers.areDone() && runNextEvent(mainThread));
  }

  private boolean runNextEvent(SimThread mainThread) {
    String description = whyStuck();
    if (!description.isEmpty()) {
      // The run's first thread only waits for that of a test.
      failAsStuck(Objects.requireNonNullElse(carrier.testThread, mainThread), description);
      return false;
    }
    try {
      boolean _ = queue.runNext(Long.MAX_VALUE);
    } catch (AssertionError violation) {
      carrier.fail(violation);
    }
    programFaults.onEvent();
    return true;
  }

  /// Returns why the run cannot continue, as the second half of an error message, or an empty
  /// string if it can continue.
  private String whyStuck() {
    if (queue.isEmpty()) {
      return " waits forever: the program is deadlocked";
    }
    if (!machines.isEmpty()
        && main.timers.isEmpty()
        && main.processor.idleNanos() >= TimeUnit.NANOSECONDS.convert(waitLimit)) {
      return " has waited for "
          + TypedSpan.text(waitLimit.toMillis())
          + " of virtual time without a timeout: if it is not deadlocked,"
          + " raise Simulated.waitLimit";
    }
    if (turns() >= turnLimit) {
      carrier.onGivingUp();
      return " has not ended after "
          + turnLimit
          + " thread turns: if it is not in an infinite loop, raise"
          + " Simulated.turnLimit";
    }
    return "";
  }

  private void runMain(Callable<?> program) {
    try {
      var _ = program.call();
      leftovers.onMainReturned(!machines.isEmpty());
    } catch (Exception e) {
      carrier.fail(e);
    }
  }

  private void failAsStuck(SimThread mainThread, String description) {
    List<SimThread> waiting =
        carrier.threads().stream().filter(each -> !each.isFrozen() && each.isUsers()).toList();
    String why =
        carrier
            .spinners
            .firstLine()
            .filter(_ -> queue.isEmpty())
            .map(line -> line + " spins forever: no thread is left that could end its loop")
            .orElse(Stacks.line(mainThread.stack()) + description);
    stuck = true;
    boolean hangs = queue.isEmpty() && carrier.spinners.firstLine().isEmpty();
    carrier.fail(hangs ? Ending.HANG : Ending.VIOLATION, why, Stacks.withHolders(waiting));
  }

  Carrier carrier() {
    return carrier;
  }

  SimFileSystem files() {
    return files;
  }

  IpNetwork network() {
    return network;
  }

  long memoryBytes() {
    return memoryBytes;
  }

  /// Returns this run's value for `key`, creating it on first use. Keys are compared by identity.
  /// This gives each run its own copy of state that real nodes share within a JVM.
  @SuppressWarnings({"unchecked", "ReferenceEquality"}) // The key determines the type.
  public <T> T shared(Object key, Supplier<T> factory) {
    for (Map.Entry<Object, Object> each : shared) {
      if (each.getKey() == key) {
        return (T) each.getValue();
      }
    }
    T value = factory.get();
    shared.add(Map.entry(key, value));
    return value;
  }

  /// Writes the files that the operating system provides to a process.
  void loadSystemFiles(Overlay tree, Incarnation process) {
    tree.load("/etc/hosts", network.hostsFile(process.name()).getBytes(StandardCharsets.UTF_8));
    tree.load("/etc/hostname", (process.name() + "\n").getBytes(StandardCharsets.UTF_8));
    tree.load("/etc/resolv.conf", "nameserver 127.0.0.1\n".getBytes(StandardCharsets.UTF_8));
    tree.seedDevices(process.nextRandom());
  }

  /// Creates a disk that belongs to no machine.
  SimDisk spareDisk() {
    return new SimDisk(queue, simulation.choices("spare").of("disk"));
  }

  NodeMachine machine(String name, Path directory) {
    NodeMachine machine = nodes.get(directory);
    if (machine == null) {
      machine = new NodeMachine(this, name);
      nodes.put(directory, machine);
      machines.add(machine);
      files.mount(directory, machine.process.disk());
    }
    return machine;
  }

  /// Binds a node's port. All nodes share one port range, as they would in a real JVM.
  SimSockets bind(SimProcess process, Loop loop, InetSocketAddress where) throws IOException {
    int port = where.getPort();
    if (port == 0) {
      port = FIRST_PORT;
      while (ports.containsKey(port)) {
        port++;
      }
    }
    SimSockets previous = ports.get(port);
    if (previous != null && previous.alive()) {
      throw new IOException("port " + port + " is in use: choose another port");
    }
    Address address = new Address(where.getAddress().getHostAddress(), port);
    SimSockets sockets = new SimSockets(simulation.network(), process, loop, address);
    ports.put(port, sockets);
    return sockets;
  }

  void onTurn(SimThread thread) {
    // Include the thread schedule in the run's trace hash.
    simulation.fact(thread.number());
    diary.turn(thread);
  }

  private void onPacket(
      int from, int to, long sentNanos, boolean lost, String description, boolean isRequest) {
    // Trace a delivered packet at its receiver, and a lost packet at its sender. A negative index
    // stands for the test itself, so the other end is used in that case.
    SimProcess process = simulation.processes().get(to < 0 || (lost && from >= 0) ? from : to);
    Level level = isRequest ? Level.NOTABLE : Level.DETAIL;
    simulation
        .observer()
        .traced(process, new Traffic(from, to, sentNanos, lost, description, level));
  }

  void onContent(String machine, String verb, Supplier<String> text) {
    simulation
        .observer()
        .noted(
            new Content(
                machine, verb, () -> SharedState.emitsForJvm() ? "" : maskIdentities(text.get())));
  }

  /// Masks the parts of a text that differ between equal runs.
  public static String maskIdentities(String text) {
    return IDENTITY.matcher(text).replaceAll("@…");
  }

  /// Reports a line of output.
  ///
  /// @param process the process that printed the line, or null for `main`
  /// @param includeInHash whether to include the line in the trace hash. Log lines are excluded,
  ///   because they contain thread names that vary between runs
  void onLine(@Nullable SimProcess process, String line, boolean includeInHash) {
    if (includeInHash) {
      String normalized = maskIdentities(line);
      simulation.fact(normalized.hashCode());
      diary.output(normalized);
    }
    if (process == null) {
      simulation.observer().printed(line);
    } else {
      simulation.observer().traced(process, new Remark(line));
    }
  }
}
