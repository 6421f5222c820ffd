package dev.dcore.sim.program;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.base.TypedSpan;
import dev.dcore.sim.loading.ClassPath;
import dev.dcore.sim.loading.ExecutableJar;
import dev.dcore.sim.machines.ProcessMachine;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Order;
import dev.dcore.sim.threads.jvm.Jvm;
import dev.dcore.sim.threads.jvm.JvmHome;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A machine of a simulated run, with its own name, address, ports, disk and clocks. It runs one
/// process at a time, which can be any unmodified Java program. Get a machine from
/// [Simulated#machine].
///
/// Each start loads the program's classes afresh, so static state is lost in a crash. The machine
/// restarts its process if a fault kills it, or if it exits with a status other than 0.
///
/// Use a machine only inside its run. All waiting is in virtual time.
@Api
public final class SimulatedMachine {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /// The timeout of [#awaitPort], chosen to outlast a period of faults.
  private static final Duration PORT_WAIT = Duration.ofMinutes(5);

  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  private final String name;
  private final ProcessMachine machine;
  private final Map<String, String> properties = new TreeMap<>();
  private final Map<String, String> environment = new TreeMap<>();
  private @Nullable ClassPath classPath;

  SimulatedMachine(String name, ProcessMachine machine) {
    this.name = name;
    this.machine = machine;
  }

  /// Returns the machine's host name.
  public String name() {
    return name;
  }

  /// Returns the machine's current IPv4 address.
  public InetAddress address() {
    return machine.address();
  }

  /// Gives the machine a new address whenever its process starts again, as a replaced pod gets one.
  /// The machine keeps its name and its disk. Packets to an old address are lost, and other
  /// processes resolve the name to that address until their caches expire, by default within 30
  /// seconds.
  ///
  /// @throws IllegalStateException if any process has begun to run since the machine was created
  public SimulatedMachine newAddressOnRestart() {
    machine.newAddressOnRestart();
    return this;
  }

  /// Sets a system property for the next [#start]. A process inherits only the JVM's standard
  /// properties.
  public SimulatedMachine property(String key, String value) {
    properties.put(key, Objects.requireNonNull(value));
    return this;
  }

  /// Sets an environment variable for the next [#start]. By default a process has only `HOSTNAME`.
  /// In `JAVA_TOOL_OPTIONS`, only `-ea` has an effect: it enables the assertions of jars.
  public SimulatedMachine environment(String variable, String value) {
    environment.put(variable, Objects.requireNonNull(value));
    return this;
  }

  /// Sets the class path for the next [#start]. The default is the test's class path.
  ///
  /// @param entries as for `java --class-path`, such as `shop.jar:lib/*`; that form works on
  ///   Windows too
  /// @throws IllegalArgumentException if an entry does not exist
  public SimulatedMachine classPath(String entries) {
    classPath = Carrier.outside(() -> ClassPath.of(ClassPath.parse(entries)));
    return this;
  }

  /// Writes a text file to the machine's disk, creating its directories. The file is immediately
  /// durable.
  public SimulatedMachine write(String path, String text) {
    return write(path, text.getBytes(StandardCharsets.UTF_8));
  }

  /// Like [#write(String, String)], for any content.
  public SimulatedMachine write(String path, byte[] content) {
    machine.write(path, content);
    return this;
  }

  /// Returns a file's content, as a process on this machine would read it now.
  public byte[] read(String path) throws IOException {
    return machine.read(path);
  }

  /// Starts a process, and returns at once. Fault injection begins when a run's first process
  /// starts.
  ///
  /// @param main a class with a `main` method, in any form that the `java` launcher accepts
  /// @throws IllegalStateException if the machine has a process that has not been stopped
  public SimulatedMachine start(Class<?> main, String... arguments) {
    return start(main.getName(), main, arguments);
  }

  /// Like [#start(Class, String...)], but by name, so the class need only be on the [#classPath].
  ///
  /// @throws IllegalArgumentException if the class path has no such class
  public SimulatedMachine start(String mainClass, String... arguments) {
    return start(mainClass, STACK.getCallerClass(), arguments);
  }

  private SimulatedMachine start(String mainClass, Class<?> classPathSource, String... arguments) {
    ClassPath path =
        classPath != null ? classPath : Carrier.outside(() -> ClassPath.of(classPathSource));
    if (!Carrier.outside(() -> path.has(mainClass))) {
      throw new IllegalArgumentException(
          name + " cannot start " + mainClass + ": its class path has no such class");
    }
    return launch(path, mainClass, arguments);
  }

  /// Like [#start(Class, String...)], but as `java -jar` does: the jar's manifest gives the main
  /// class and the libraries. The process sees neither the test's class path nor the [#classPath].
  ///
  /// @param jar the path of a real file, such as Spring Boot's executable jar
  /// @throws IllegalArgumentException if the file is missing, or is not an executable jar
  public SimulatedMachine startJar(String jar, String... arguments) {
    ExecutableJar program;
    try {
      program = Carrier.outside(() -> ExecutableJar.read(jar));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          name + " cannot start " + jar + ": " + e.getMessage(), e.getCause());
    }
    return launch(program.classPath(), program.mainClass(), arguments);
  }

  private SimulatedMachine launch(ClassPath path, String mainClass, String... arguments) {
    machine.start(
        new ProcessMachine.Program(
            path,
            World.current().preemption(),
            mainClass,
            List.of(arguments),
            new TreeMap<>(properties),
            new TreeMap<>(environment)));
    return this;
  }

  /// Waits until the process accepts connections at a TCP port.
  ///
  /// @throws IllegalStateException if the process ends first, or after five minutes
  public SimulatedMachine awaitPort(int port) throws InterruptedException {
    long deadline = Simulated.nanos() + PORT_WAIT.toNanos();
    await(() -> machine.listensAt(port) || machine.hasEnded() || Simulated.nanos() > deadline);
    if (!machine.listensAt(port)) {
      String reason = machine.hasEnded() ? "no process runs there" : machine.lastFailure();
      throw new IllegalStateException(
          name + " is not listening on port " + port + (reason.isEmpty() ? "" : ": " + reason),
          machine.hasEnded() ? null : expired(PORT_WAIT));
    }
    return this;
  }

  /// Waits until the process has exited with status 0, or has been stopped.
  ///
  /// @throws IllegalStateException after the run's [wait limit][Simulated#waitLimit]
  public void awaitExit() throws InterruptedException {
    long deadline = Simulated.nanos() + World.current().waitLimit().toNanos();
    await(() -> machine.hasEnded() || Simulated.nanos() > deadline);
    if (!machine.hasEnded()) {
      throw new IllegalStateException(
          name
              + " has not exited within the wait limit: if it needs longer, raise Simulated.waitLimit",
          expired(World.current().waitLimit()));
    }
  }

  /// Creates the exception to use as the cause when a wait times out. With this cause, the failure
  /// report includes a thread dump of all processes.
  static TimeoutException expired(Duration wait) {
    var timeout = new TimeoutException("after " + TypedSpan.text(wait.toMillis()));
    timeout.setStackTrace(new StackTraceElement[0]);
    return timeout;
  }

  /// Sends TERM, and waits until the shutdown hooks have run, for at most 30 seconds. The process
  /// stays down until the next [#start].
  ///
  /// @return its exit status: 143 after TERM, and 137 if it had to be killed
  public int stop() throws InterruptedException {
    machine.terminate();
    await(machine::hasEnded);
    return machine.status().orElse(128 + 9);
  }

  /// Kills the process. It stays down until the next [#start].
  public void kill() {
    machine.kill(false);
    stopIfKilled(STACK.getCallerClass());
  }

  /// Cuts the power, so unsynced data may be lost. The machine stays down until the next [#start].
  public void losePower() {
    machine.kill(true);
    stopIfKilled(STACK.getCallerClass());
  }

  /// Stops the calling thread if it has just killed its own process. If the caller is an object
  /// that the test has shared with the process, the thread keeps running instead, so that it can
  /// release that object's locks.
  private static void stopIfKilled(Class<?> caller) {
    Carrier carrier = Carrier.current();
    Jvm jvm =
        carrier != null && carrier.where().isInProcess() ? JvmHome.of(carrier.home()).jvm() : null;
    if (carrier != null && jvm != null && jvm.defines(caller)) {
      carrier.parkIfFrozen();
    }
  }

  /// Cuts the link to another machine in both directions, for the given duration or until
  /// [Simulated#heal]. Returns at once. The test can still reach both machines.
  ///
  /// @throws IllegalArgumentException if the time is not positive or exceeds a day, or if the other
  ///   machine is this one
  public void partitionFrom(SimulatedMachine other, Duration time) {
    World.current().programFaults().chosen().partition(machine, other.machine, time);
  }

  /// Freezes the process, if there is one, for the given duration or until [Simulated#heal].
  /// Returns at once. The process's clocks keep running, as in a long garbage collection.
  ///
  /// @throws IllegalArgumentException if the time is not positive or exceeds a day
  public void pause(Duration time) {
    World.current().programFaults().chosen().pause(machine, time);
  }

  /// Resets the machine's TCP connections with other machines and the test. Data in flight is lost.
  public void resetConnections() {
    World.current().programFaults().chosen().resetConnections(machine);
  }

  /// Drops the machine's next reply to another machine or to the test, and resets that connection
  /// instead. Any write that directly follows a read on an accepted connection counts as a reply,
  /// even in a TLS handshake. [Simulated#heal] cancels this.
  public void loseNextReply() {
    World.current().programFaults().chosen().loseNextReply(machine);
  }

  /// Returns whether a process exists now. It may be paused, or still starting.
  public boolean isRunning() {
    return machine.isRunning();
  }

  @Override
  public String toString() {
    return name;
  }

  static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Thread.sleep(POLL_INTERVAL);
    }
    Order.acquire(Order.MACHINES);
    Order.acquire(Order.NETWORK);
  }
}
