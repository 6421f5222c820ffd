package dev.dcore.node.internal.coordination.applications;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.http.HttpLimits;
import dev.dcore.io.http.HttpPort;
import dev.dcore.io.internal.platform.OrderedSet;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.internal.recipes.Supervisor.Run;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.Node;
import dev.dcore.node.Setting;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.coordination.resources.HeldResource;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The context of one run of an application. It tracks the run's threads and ports, and releases
/// them when the run ends. If the application is sharded, it also gives access to the shard
/// (*share*) that this run serves. Thread-safe.
public final class RunScope extends ApplicationContext {
  /// How many consecutive ports to try, so that many nodes can share one machine.
  private static final int PORTS_MAX = 100;

  private final NodeContext node;
  private final Run run;
  private final ApplicationRuns runs;
  private final @Nullable OwnedShare ownedShare;
  private final Set<Thread> threads = new OrderedSet<>();
  private final List<HttpPort> ports = new CopyOnWriteArrayList<>();

  /// Notified when a thread ends. It is not `this`, which the application can lock.
  private final Object monitor = new Object();

  private volatile boolean ended;
  private volatile @Nullable String address;

  /// @param ownedShare the shard that this run serves, or null for an application that runs on
  ///   every node
  RunScope(NodeContext node, ApplicationRuns runs, Run run, @Nullable OwnedShare ownedShare) {
    this.node = node;
    this.run = run;
    this.runs = runs;
    this.ownedShare = ownedShare;
  }

  Run run() {
    return run;
  }

  @Override
  public Node node() {
    return runs.node();
  }

  @Override
  public int share() {
    return run.share();
  }

  @Override
  public void thread(Work work) {
    Thread thread =
        node.scheduler()
            .thread(
                "dcore-application",
                () -> {
                  Platform.current().enterProgram();
                  try {
                    boolean _ =
                        asOwner(
                            () -> {
                              work.run();
                              return true;
                            });
                  } catch (Throwable e) {
                    fail(e);
                  } finally {
                    onThreadEnd();
                  }
                });
    requireRunning();
    threads.add(thread);
    thread.start();
    cleanUpIfEnded();
  }

  /// Calls application code on the current thread. Stopping the run interrupts the call and waits
  /// for it.
  <T> T call(Callable<T> application) throws Exception {
    Platform.current().enterProgram();
    threads.add(Thread.currentThread());
    try {
      return asOwner(application);
    } finally {
      onThreadEnd();
      boolean _ = Thread.interrupted();
    }
  }

  private <T> T asOwner(Callable<T> application) throws Exception {
    return ownedShare != null && ownedShare.resource() instanceof HeldResource share
        ? share.asOwner(application)
        : application.call();
  }

  /// Waits for the threads of a run that has ended.
  ///
  /// @return false if a thread is still running after the timeout
  boolean awaitThreads(long nanos) throws InterruptedException {
    return node.scheduler().await(monitor, nanos, threads::isEmpty);
  }

  private void onThreadEnd() {
    synchronized (monitor) {
      threads.remove(Thread.currentThread());
      monitor.notifyAll();
    }
  }

  @Override
  public void fail(Throwable cause) {
    if (!ended) {
      runs.onFailure(this, cause);
    }
  }

  @Override
  public InetSocketAddress listenAddress(int firstPort) throws IOException {
    String owner = run.application() + " " + firstPort;
    DurablePorts ports = new DurablePorts(node.dataDirectory().resolve("ports"));
    IOException lastFailure = new IOException("all ports are reserved for other applications");
    for (int port : ports.candidates(owner, firstPort, PORTS_MAX)) {
      InetSocketAddress candidate = new InetSocketAddress(runs.bindHost(), port);
      try {
        Platform.current().tcp().requireFree(candidate);
      } catch (IOException e) {
        lastFailure = e;
        continue;
      }
      ports.save(owner, port);
      address = node.address().host() + ":" + port;
      return candidate;
    }
    throw new IOException(
        "no port from " + firstPort + " upward is free on " + runs.bindHost(), lastFailure);
  }

  @Nullable String address() {
    return address;
  }

  @Override
  public void serve(int firstPort, Answers handler) throws IOException {
    for (int attempt = 1; ; attempt++) {
      InetSocketAddress free = listenAddress(firstPort);
      try {
        HttpPort port = HttpPort.take(run.application(), free, HttpLimits.DEFAULT);
        ports.add(port);
        port.serve(
            new ServedRequests(whileRunning(handler), free.getAddress().isLoopbackAddress()));
        cleanUpIfEnded();
        return;
      } catch (IOException e) {
        if (attempt == PORTS_MAX) {
          throw e; // Another node may take the port first, but not this many times in a row.
        }
      }
    }
  }

  /// Wraps a request handler so that its calls count as threads of this run. The next run then
  /// starts only after those calls have returned.
  private Answers whileRunning(Answers handler) {
    return request ->
        call(
            () -> {
              requireRunning();
              return handler.answer(request);
            });
  }

  @Override
  public <T> Setting<T> settings(Class<T> type, T initial, Function<T, String> validator) {
    return runs.setting(run.application(), type, initial, validator);
  }

  private OwnedShare requireShare() {
    OwnedShare share = ownedShare;
    if (share == null) {
      throw new IllegalStateException("an application that runs on every node has no share");
    }
    return share;
  }

  @Override
  public byte[] state() {
    return ownedShare == null ? new byte[0] : ownedShare.state();
  }

  @Override
  public void save(byte[] newState) throws KvStoreFailed, InterruptedException {
    requireShare().save(this, newState);
  }

  @Override
  public long fencingToken() {
    return requireShare().resource().fencingToken();
  }

  @Override
  public boolean held() {
    return requireShare().resource().held();
  }

  boolean ended() {
    return ended;
  }

  private void requireRunning() {
    if (ended) {
      throw new IllegalStateException("this run of the application has ended");
    }
  }

  void end() {
    ended = true;
    cleanUpIfEnded();
  }

  /// If the run has ended, closes its ports and interrupts its threads. This is also called after
  /// adding a port or a thread, in case the run ended concurrently.
  private void cleanUpIfEnded() {
    if (ended) {
      // Close the ports before interrupting. Otherwise an interrupted handler could send an error
      // response, and the client would wrongly conclude that its request had no effect.
      ports.forEach(HttpPort::close);
      synchronized (monitor) {
        threads.forEach(Thread::interrupt);
      }
    }
  }
}
