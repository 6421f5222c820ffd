package dev.dcore.sim.machines;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.monitoring.events.Unexplored;
import dev.dcore.sim.monitoring.evidence.Count;
import dev.dcore.sim.sockets.Connection;
import dev.dcore.sim.threads.Order;
import dev.dcore.sim.threads.RealThread;
import dev.dcore.sim.threads.ThreadObserver;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/// Lets another module run a real server, such as PostgreSQL, in lock step with the simulation. A
/// simulated process relays the server's connections. Confined to the *carrier*, the real thread
/// that executes all simulated threads of a run.
public final class RealServer {
  private final World world;
  private final ProcessMachine machine;
  private final RealThread thread;

  private RealServer(World world, ProcessMachine machine) {
    this.world = world;
    this.machine = machine;
    this.thread = new RealThread(world.carrier());
    ThreadObserver.current().onRealServer(name());
    world.programFaults().aimed().addDatabase(machine.process);
  }

  /// Returns the state that the calling module keeps for the named machine. There is one instance
  /// of `type` per machine and run, which the first call creates with `factory`.
  public static <T> T on(String machine, Class<T> type, Function<RealServer, T> factory) {
    World world = World.current();
    Map<String, T> stateByMachine = world.shared(type, TreeMap::new);
    return stateByMachine.computeIfAbsent(
        machine, _ -> factory.apply(new RealServer(world, world.machine(machine))));
  }

  /// The name of the server's machine.
  public String name() {
    return machine.process.name();
  }

  /// Runs `work` on a real thread while the simulation is paused.
  ///
  /// If the test itself is the caller, unchecked exceptions propagate to it. Any other failure ends
  /// the whole run. Crashing only the relay process would hide the failure, because that process is
  /// restarted automatically.
  public <T> T call(Callable<T> work) {
    Order.acquire(this);
    Order.release(this);
    try {
      return thread.call(work);
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNull(e.getCause());
      if (cause instanceof RuntimeException unchecked
          && world.carrier().home().machineJvm() == null) {
        unchecked.setStackTrace(e.getStackTrace());
        throw unchecked;
      }
      world
          .carrier()
          .fail(
              "the real server of " + machine.process + " has failed: " + cause.getMessage(),
              cause);
      world.carrier().freezeCaller();
      throw new IllegalStateException(cause);
    }
  }

  /// Ends the run with a failure.
  public void fail(String message) {
    world.carrier().fail(machine.process + ": " + ShownText.of(message));
    world.carrier().freezeCaller();
  }

  /// Whether random faults are being injected.
  public boolean faultsAreActive() {
    return world.programFaults().areActive();
  }

  /// Registers a resource to be closed when the run ends; see [RealThread#atEnd].
  public void atEnd(AutoCloseable resource) {
    thread.atEnd(resource);
  }

  public Choices choices() {
    return world.simulation().choices("world").of(machine.process.name()).of("server");
  }

  /// Adds a line to the run's report and to the recent events that a failure shows.
  public void show(String line) {
    world.onLine(machine.process, line, false);
  }

  /// Records a warning about something that could hide a bug from this run; see [World#warn].
  public void warn(String message) {
    world.warn(message);
  }

  /// Counts a transaction that has ended, for the campaign's summary.
  ///
  /// @param overlapped whether another session had a transaction open at the same time
  public void countTransaction(boolean committed, boolean overlapped) {
    world.evidence().count(committed ? Count.COMMITS : Count.ROLLBACKS, 1);
    world.evidence().count(Count.OVERLAPPING, overlapped ? 1 : 0);
  }

  /// Lists a gap of the server's simulation under `not explored`.
  public void unexplored(String gap) {
    world.simulation().observer().noted(new Unexplored(gap));
  }

  /// Returns the client's host name. This bypasses DNS, so DNS faults cannot affect it.
  public String hostOf(InetSocketAddress client) {
    return client.getAddress().isLoopbackAddress()
        ? machine.process.name()
        : world.network().nameOf(client.getAddress()).orElse("a client");
  }

  /// Adds a reply to the run's trace hash, so that a nondeterministic server is detected.
  ///
  /// @param commits whether the reply acknowledges a commit, at which faults are aimed
  public void beforeReply(SocketAddress client, byte[] reply, boolean commits) {
    world.simulation().fact(Arrays.hashCode(reply));
    if (commits) {
      connectionOf(client).ifPresent(world.programFaults()::onCommit);
    }
  }

  private Optional<Connection> connectionOf(SocketAddress client) {
    return world.network().connections().stream()
        .filter(each -> each.serverMachine() == machine.process.index() && each.isFrom(client))
        .findFirst();
  }
}
