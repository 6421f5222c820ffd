package dev.dcore.io.internal.platform;

import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.net.Loop;
import dev.dcore.io.internal.net.LoopThread;
import dev.dcore.io.internal.net.NodeTransport;
import dev.dcore.kernel.internal.base.limits.MemoryBudget;
import dev.dcore.kernel.internal.ports.Outlet;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The services that a process gets from its machine: a clock, an event loop, a network and a disk.
/// This class provides the real ones. The simulator subclasses it, with one instance for each
/// simulated process, so the same code assembles real and simulated nodes. Thread-safe.
public class Platform {
  public static final Platform REAL = new Platform();

  /// The system property that caps the heap size from which memory limits are derived. It lets an
  /// operator enlarge the heap to load an oversized state, without also raising the limits.
  public static final String BUDGETED_HEAP = "dcore.heap";

  private static final long ORIGIN_NANOS = System.nanoTime();
  private static final Tcp SYSTEM_TCP = new SystemTcp();
  private static volatile @Nullable Supplier<Platform> simulator;

  private @Nullable ClientMemory clientMemory;
  private @Nullable Upkeep upkeep;

  /// Starts a node.
  @FunctionalInterface
  public interface Launch<T, X extends Exception> {
    T start() throws X, InterruptedException;
  }

  protected Platform() {}

  /// Returns the calling thread's platform.
  public static Platform current() {
    Supplier<Platform> finder = simulator;
    return finder == null ? REAL : finder.get();
  }

  /// Whether the caller runs in a simulation. That includes a simulated process with its own copy
  /// of this class, which uses [#REAL] on a simulated JDK.
  ///
  /// Simulated nodes use no loopback key, and simulated event buses no TLS. Each handshake would
  /// cost real processor time in every run, and its extra packets would change what a seed replays.
  public static boolean isSimulated() {
    for (ClassLoader loader = Platform.class.getClassLoader();
        loader != null;
        loader = loader.getParent()) {
      if (loader.getClass().getName().startsWith("dev.dcore.sim.")) {
        return true;
      }
    }
    return !current().equals(REAL);
  }

  /// Installs the simulator's implementation of [#current].
  ///
  /// @param finder returns the calling thread's platform, which is [#REAL] outside a simulation
  protected static void findWith(Supplier<Platform> finder) {
    simulator = finder;
  }

  /// Returns this process's `System.nanoTime`, even if the caller is in another simulated process.
  public long nanoTime() {
    return System.nanoTime();
  }

  /// Like [#nanoTime], but never negative.
  public long uptimeNanos() {
    return System.nanoTime() - ORIGIN_NANOS;
  }

  /// Runs non-blocking work as part of this process: it reads this process's clock, and the threads
  /// that it creates belong to this process.
  public <T extends @Nullable Object> T within(Supplier<T> work) {
    return work.get();
  }

  /// Returns this program's instance of a [PerProgram] value.
  ///
  /// @param real the value to return on a real machine. The simulator uses this object's identity
  ///   to look up the simulated program's own instance.
  protected <T> T shared(T real, Supplier<T> factory) {
    return real;
  }

  /// The heap size, in bytes, from which all memory limits are derived.
  public long memoryMax() {
    return Math.min(Runtime.getRuntime().maxMemory(), Long.getLong(BUDGETED_HEAP, Long.MAX_VALUE));
  }

  public final MemoryBudget memoryBudget() {
    return new MemoryBudget(memoryMax());
  }

  /// Returns the memory accounting for clients, which all nodes and ports of this process share.
  public final synchronized ClientMemory clientMemory() {
    if (clientMemory == null) {
      clientMemory = new ClientMemory(memoryBudget());
    }
    return clientMemory;
  }

  /// Returns the upkeep threads, which all nodes and clients of this process share.
  public final synchronized Upkeep upkeep() {
    if (upkeep == null) {
      upkeep = new Upkeep(this);
    }
    return upkeep;
  }

  /// Translates a directory path from the program into a path on this process's file system. On a
  /// real machine they are the same.
  public Path directory(Path path) {
    return path;
  }

  public Tcp tcp() {
    return SYSTEM_TCP;
  }

  /// Returns the handle of the OS process, or empty for a simulated process.
  public Optional<ProcessHandle> process() {
    return Optional.of(ProcessHandle.current());
  }

  /// Returns when this process started, or the current time if the OS does not report it.
  public final Instant startedAt() {
    return process().flatMap(handle -> handle.info().startInstant()).orElseGet(Instant::now);
  }

  public Loop loop(String name) {
    return LoopThread.start(name);
  }

  /// Binds a node's transport.
  ///
  /// @param real the binder to use on a real machine
  /// @param loop a loop that this platform has created
  public NodeTransport bind(NodeTransport.Binder real, Loop loop, InetSocketAddress address)
      throws IOException {
    return real.bind((LoopThread) loop, address);
  }

  /// Opens a node's data directory as a disk.
  ///
  /// @param state the store's backend, which is flushed and closed with the disk
  public NodeDisk disk(String name, Path directory, OrderedBytes state, Consumer<DiskEvent> sink) {
    FileDisk files = new FileDisk(name, directory, sink);
    files.keep(state);
    return new RealDisk(files);
  }

  // ------------------------------------------------------------------------ hooks for the
  // simulator

  /// Starts a node. The simulator runs it in a new process, on the simulated machine that has its
  /// data directory.
  public <T, X extends Exception> T launch(String name, Path directory, Launch<T, X> node)
      throws X, InterruptedException {
    return node.start();
  }

  /// Tells the simulator how to stop the node: `halt` stops it abruptly, and `close` gracefully.
  /// Called during [#launch].
  public void launched(Runnable halt, Runnable close) {}

  /// Returns the node's tracer, combined with the simulator's observers.
  public Tracer observed(Tracer tracer) {
    return tracer;
  }

  public Outlet observed(Outlet outlet) {
    return outlet;
  }

  /// Registers how to restart the node, which allows the simulator to inject crashes into this
  /// process.
  ///
  /// @param start restarts the node; called on a thread of the new process
  public void onReboot(Callable<?> start) {}

  /// Kills this process's threads immediately. The machine stays down until its node is restarted.
  public void crash() {}

  /// Called before a node calls user code. If the simulated process has crashed, this method never
  /// returns, so the user code does not run.
  public void enterProgram() {}

  /// Reports that an application on this process's node has thrown, and will be restarted.
  ///
  /// @param description a description, such as `the application shop failed`
  public void applicationFailed(String description, Throwable cause) {}

  /// Starts injecting faults into the nodes that have been started.
  public void beginFaults() {}

  public void endFaults() {}

  /// Returns how much longer faults may be injected.
  public Duration faultsLeft() {
    return Duration.ZERO;
  }

  private record RealDisk(FileDisk files) implements NodeDisk {
    @Override
    public Disk port() {
      return files;
    }

    @Override
    public boolean syncFollows() {
      return files.syncFollows();
    }

    @Override
    public void close(Runnable onClosed) {
      files.close(onClosed);
    }

    @Override
    public boolean awaitClosed(Duration timeout) throws InterruptedException {
      return files.awaitClosed(timeout);
    }
  }
}
