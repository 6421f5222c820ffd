package dev.dcore.sim.machines;

import dev.dcore.io.internal.net.Loop;
import dev.dcore.io.internal.net.NodeTransport;
import dev.dcore.io.internal.platform.NodeDisk;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.io.internal.platform.Tcp;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.Outlet;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.sim.monitoring.events.ApplicationFailure;
import dev.dcore.sim.persistence.SimDisk;
import dev.dcore.sim.sockets.NodeTcp;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.RunOver;
import dev.dcore.sim.threads.Stacks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The [Platform] of a simulated process. It gives an unmodified node simulated clocks, event
/// loops, sockets and disks, and reports the node's events to the run's observers.
final class SimPlatform extends Platform {
  static {
    // Give each simulated thread its process's platform, and all other threads the real one.
    findWith(
        () -> {
          Incarnation incarnation = World.caller();
          return incarnation == null ? REAL : Objects.requireNonNull(incarnation.platform);
        });
  }

  private final Incarnation incarnation;
  private final World world;

  SimPlatform(Incarnation incarnation) {
    this.incarnation = incarnation;
    this.world = incarnation.world;
  }

  private NodeMachine machine() {
    return (NodeMachine)
        Invariant.present(incarnation.machine, "a simulated node must be started by a NodeBuilder");
  }

  @Override
  public long nanoTime() {
    return incarnation.nanoTime();
  }

  @Override
  public long uptimeNanos() {
    return incarnation.uptimeNanos();
  }

  /// Runs non-blocking work as part of this simulated process, so that it reads this process's
  /// clock.
  @Override
  public <T extends @Nullable Object> T within(Supplier<T> work) {
    return world.carrier().equals(Carrier.current())
        ? world.carrier().visit(incarnation, work)
        : work.get();
  }

  /// Returns this simulation's replacement for the JVM-wide object `real`, creating it with
  /// `factory` on first use. `real` serves only as the lookup key.
  @Override
  protected <T> T shared(T real, Supplier<T> factory) {
    return world.shared(real, factory);
  }

  @Override
  public long memoryMax() {
    return world.memoryBytes();
  }

  @Override
  public Path directory(Path path) {
    return world.files().toSimulatedPath(path);
  }

  @Override
  public Tcp tcp() {
    return new NodeTcp(incarnation.tcp, this);
  }

  @Override
  public Optional<ProcessHandle> process() {
    return Optional.empty();
  }

  @Override
  public Loop loop(String name) {
    return new SimLoop(incarnation, name);
  }

  @Override
  public NodeTransport bind(NodeTransport.Binder real, Loop loop, InetSocketAddress address)
      throws IOException {
    SimSockets sockets = world.bind(machine().process, loop, address);
    incarnation.atEnd(sockets::close);
    return sockets;
  }

  @Override
  public NodeDisk disk(String name, Path directory, OrderedBytes state, Consumer<DiskEvent> sink) {
    SimDisk disk = incarnation.isAlive() ? machine().process.disk() : world.spareDisk();
    Disk port = disk.open(sink);
    return new NodeDisk() {
      @Override
      public Disk port() {
        return port;
      }

      @Override
      public boolean syncFollows() {
        return false; // Never reports that a sync is queued behind the completed operation.
      }

      @Override
      public void close(Runnable onClosed) {
        state.close();
        if (incarnation.isAlive()) {
          disk.kill();
          machine().onNodeEnded();
        }
        onClosed.run();
      }

      @Override
      public boolean awaitClosed(Duration timeout) {
        return true; // Reports the disk as closed, without waiting.
      }
    };
  }

  @Override
  public <T, X extends Exception> T launch(String name, Path directory, Launch<T, X> node)
      throws X, InterruptedException {
    if (incarnation.machineJvm() != null) {
      throw world
          .carrier()
          .refuse("starts a node through a shared object: let the process's own code start it");
    }
    return world.machine(name, directory).launch(incarnation, node);
  }

  /// Called once a node has started. `halt` stops it abruptly, and `close` stops it gracefully.
  @Override
  public void launched(Runnable halt, Runnable close) {
    incarnation.atEnd(() -> incarnation.spawn("halt", halt));
    if (incarnation.isAlive()) {
      machine().onNodeStarted(close);
    }
  }

  /// Wraps a tracer, so that the run's observers receive its events too.
  @Override
  public Tracer observed(Tracer tracer) {
    return new Tracer() {
      @Override
      public void trace(long nowNanos, TraceEvent event) {
        if (incarnation.isAlive()) {
          machine().process.traced(event);
          tracer.trace(nowNanos, event);
        }
      }

      @Override
      public boolean wants(TraceEvent.Level level) {
        return tracer.wants(level) || world.simulation().observer().wants(level);
      }
    };
  }

  @Override
  public Outlet observed(Outlet outlet) {
    return new Outlet() {
      @Override
      public void deliver(Delivery delivery) {
        if (incarnation.isAlive()) {
          machine().onDelivery(delivery);
        }
        outlet.deliver(delivery);
      }

      @Override
      public void deliver(Delivery.Failed failed, Throwable cause) {
        incarnation.failed(cause);
        outlet.deliver(failed, cause);
      }

      @Override
      public void flush() {
        outlet.flush();
      }
    };
  }

  @Override
  public void onReboot(Callable<?> start) {
    if (incarnation.isAlive()) {
      machine().onReboot(start);
    }
  }

  @Override
  public void crash() {
    machine().crash();
  }

  /// Called before a node runs user code. If the process has crashed, this method never returns.
  @Override
  public void enterProgram() {
    if (!incarnation.isAlive()) {
      world.carrier().freezeCaller();
    }
  }

  /// Reports an application's failure to the observers. The event is excluded from the trace hash,
  /// because an exception's message may differ between otherwise identical runs.
  @Override
  public void applicationFailed(String description, Throwable cause) {
    if (incarnation.isAlive() && !(cause instanceof RunOver)) {
      String thrown = cause.toString().lines().findFirst().orElse("");
      String message =
          description + ": " + thrown + " (" + Stacks.line(cause.getStackTrace()) + ")";
      world.simulation().observer().traced(machine().process, new ApplicationFailure(message));
    }
  }

  @Override
  public void beginFaults() {
    world.programFaults().begin();
  }

  @Override
  public void endFaults() {
    world.programFaults().end();
  }

  @Override
  public Duration faultsLeft() {
    return world.programFaults().left();
  }
}
