package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.http.Answer;
import dev.dcore.io.http.HttpLimits;
import dev.dcore.io.http.HttpPort;
import dev.dcore.io.http.Request;
import dev.dcore.kernel.applications.Supervisor.Run;
import dev.dcore.node.context.Scheduler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Surroundings of one run of an [Application]. Thread-safe.
public final class ApplicationContext {
  /// So many nodes of one machine find a port each.
  private static final int PORTS_MAX = 100;

  /// Work that may fail.
  @FunctionalInterface
  public interface Work {
    void run() throws Exception;
  }

  /// Answers requests over HTTP, each on a virtual thread of its own.
  @FunctionalInterface
  public interface Answers {
    Answer answer(Request request) throws Exception;
  }

  private final Node node;
  private final Run run;
  private final ApplicationRuns runs;
  private final @Nullable OwnedShare owned;
  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final List<HttpPort> ports = new CopyOnWriteArrayList<>();
  private volatile boolean ended;
  private volatile String address = "";

  /// @param owned null for an application on each node
  ApplicationContext(Node node, ApplicationRuns runs, Run run, @Nullable OwnedShare owned) {
    this.node = node;
    this.run = run;
    this.runs = runs;
    this.owned = owned;
  }

  /// The node that runs it. The application does not close it.
  public Node node() {
    return node;
  }

  /// Which share of an application [by key][dev.dcore.kernel.applications.ApplicationSpec#byKey]
  /// this is, from 0 on; else 0.
  public int share() {
    return run.share();
  }

  Run run() {
    return run;
  }

  /// Runs something on a thread of its own. When it throws, this run has failed. The thread is
  /// interrupted after [ApplicationRun#stop], and the next run begins when it has ended.
  public void thread(Work work) {
    Thread thread =
        Thread.ofVirtual()
            .name("dcore-application")
            .unstarted(
                () -> {
                  try {
                    work.run();
                  } catch (Throwable e) {
                    fail(e);
                  } finally {
                    onThreadEnd();
                  }
                });
    requireRunning();
    threads.add(thread);
    thread.start();
    endLate();
  }

  /// Calls the application on this thread, which the end of the run interrupts and waits for.
  <T> T call(Callable<T> application) throws Exception {
    threads.add(Thread.currentThread());
    try {
      return application.call();
    } finally {
      onThreadEnd();
      boolean _ = Thread.interrupted();
    }
  }

  /// Waits for the threads of a run that has ended.
  ///
  /// @return false when one still runs
  boolean awaitThreads(long nanos) throws InterruptedException {
    return Scheduler.SYSTEM.await(this, nanos, threads::isEmpty);
  }

  private synchronized void onThreadEnd() {
    threads.remove(Thread.currentThread());
    notifyAll();
  }

  /// Ends this run, and begins another one after a pause.
  public void fail(Throwable why) {
    if (!ended) {
      runs.onFailure(this, why);
    }
  }

  /// An address at which this run can listen: that at which the node listens, with the first free
  /// port from this one on, or the one that the application had here last. `dcore app list` shows
  /// it.
  ///
  /// @throws IOException when none of a hundred ports is free
  public InetSocketAddress listenAddress(int firstPort) throws IOException {
    String owner = run.application() + " " + firstPort;
    KeptPorts ports = new KeptPorts(node.dataDirectory().resolve("ports"));
    IOException last = new IOException("all are kept for others");
    for (int port : ports.candidates(owner, firstPort, PORTS_MAX)) {
      InetSocketAddress candidate = new InetSocketAddress(runs.bindHost, port);
      try (ServerSocket socket = new ServerSocket()) {
        socket.bind(candidate);
      } catch (IOException e) {
        last = e;
        continue;
      }
      ports.keep(owner, port);
      address = node.address().host() + ":" + port;
      return candidate;
    }
    throw new IOException("no port from " + firstPort + " on is free at " + runs.bindHost, last);
  }

  String address() {
    return address;
  }

  /// Serves HTTP at [#listenAddress] until this run ends. A client is told of exceptions as
  /// `{"error": SENTENCE}`: of a [dev.dcore.io.http.RequestRefused] with its status, of an
  /// `IllegalArgumentException` with 400, of a [java.util.NoSuchElementException] with 404, and of
  /// what the cluster has not done with 503. Pages of other sites are refused.
  public void serve(int firstPort, Answers answers) throws IOException {
    for (int attempt = 1; ; attempt++) {
      InetSocketAddress free = listenAddress(firstPort);
      try {
        HttpPort port = HttpPort.take(run.application(), free, HttpLimits.DEFAULT);
        ports.add(port);
        port.serve(
            new ServedRequests(whileRunning(answers), free.getAddress().isLoopbackAddress()));
        endLate();
        return;
      } catch (IOException e) {
        if (attempt == PORTS_MAX) {
          throw e; // Not because another node of this machine has just taken it.
        }
      }
    }
  }

  /// Makes requests a part of this run, so that the next one begins only when they have ended.
  private Answers whileRunning(Answers answers) {
    return request ->
        call(
            () -> {
              requireRunning();
              return answers.answer(request);
            });
  }

  /// Settings of the application, which `dcore config set NAME VALUE` changes on all nodes while it
  /// runs: see [Configuration#setting(String, Class, Object)].
  public <T> Setting<T> settings(Class<T> type, T initial) {
    return settings(type, initial, _ -> "");
  }

  /// As [#settings(Class, Object)], and no value takes effect that the validator refuses.
  ///
  /// @param validator returns why a value must not be used, in one sentence, or an empty text
  public <T> Setting<T> settings(Class<T> type, T initial, Function<T, String> validator) {
    return runs.setting(run.application(), type, initial, validator);
  }

  // ------------------------------------------------------------------------ shares and one place

  private OwnedShare placed() {
    OwnedShare share = owned;
    if (share == null) {
      throw new IllegalStateException("an application on each node owns nothing");
    }
    return share;
  }

  /// What was given to [#save] last, by this node or an earlier owner; empty at first, and for an
  /// application on each node.
  public byte[] state() {
    return owned == null ? new byte[0] : owned.state();
  }

  /// Keeps a state for the next run, on whatever node.
  ///
  /// @param next up to 512 KiB
  /// @throws KvStoreFailed when another node owns the share now, and when the store does not take
  ///   it
  /// @throws IllegalStateException when this run is over
  public void save(byte[] next) throws KvStoreFailed, InterruptedException {
    placed().save(this, next);
  }

  /// As [OwnedResource#fencingToken].
  public long fencingToken() {
    return placed().resource().fencingToken();
  }

  /// As [OwnedResource#held].
  public boolean held() {
    return placed().resource().held();
  }

  boolean ended() {
    return ended;
  }

  private void requireRunning() {
    if (ended) {
      throw new IllegalStateException("this run of the application is over");
    }
  }

  void end() {
    ended = true;
    endLate();
  }

  /// Also what began while the run ended.
  private void endLate() {
    if (ended) {
      // First, so that no client takes a request that was cut short for one that was refused.
      ports.forEach(HttpPort::close);
      synchronized (this) {
        threads.forEach(Thread::interrupt);
      }
    }
  }
}
