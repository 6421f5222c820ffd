package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.kernel.annotations.Api;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Function;

/// Gives a running [Application] access to its node. Each start of the application is a *run*, and
/// has its own context. An application can be split into partitions, called *shares*, each of which
/// is owned by one node at a time. Thread-safe.
@Api
public abstract class ApplicationContext {
  /// A task that may throw.
  @FunctionalInterface
  public interface Work {
    /// Does the work, and may block. An exception fails the run.
    void run() throws Exception;
  }

  /// Handles HTTP requests, each on its own virtual thread.
  @FunctionalInterface
  public interface Answers {
    /// Answers one request, and may block. Throw `RequestRefused` to answer with an error status.
    Answer answer(Request request) throws Exception;
  }

  /// Constructor for the implementation and for test fakes.
  protected ApplicationContext() {}

  /// Returns the node that runs the application. The application must not close it.
  public abstract Node node();

  /// Returns the zero-based index of this run's share (partition), or 0 if the application is not
  /// partitioned [by key][dev.dcore.kernel.applications.ApplicationSpec#byKey].
  public abstract int share();

  /// Runs a task on its own thread. If the task throws, the run fails. The thread is interrupted
  /// after [ApplicationRun#stop], and the next run does not start until the thread has ended.
  public abstract void thread(Work work);

  /// Fails this run. The node starts another after a backoff.
  public abstract void fail(Throwable cause);

  /// Returns an address for this run to listen on. `dcore app list` shows this address. The host is
  /// the one that the node listens on. The port is the one that the application last used on this
  /// node, or the first free port from `firstPort` upward.
  ///
  /// @throws IOException if 100 ports were tried and none was free
  public abstract InetSocketAddress listenAddress(int firstPort) throws IOException;

  /// Serves HTTP on [#listenAddress] until this run ends. Cross-site requests from browsers are
  /// rejected.
  ///
  /// An exception from the handler becomes the response `{"error": MESSAGE}`. A
  /// [dev.dcore.io.http.RequestRefused] specifies its own status. The status is 400 for an
  /// `IllegalArgumentException`, and 404 for a [java.util.NoSuchElementException]. For a failed
  /// call to the cluster it is 503, and the response includes the failure's `code`.
  public abstract void serve(int firstPort, Answers handler) throws IOException;

  /// Returns the application's settings, which `dcore config set NAME VALUE` changes on all nodes
  /// at run time. See [Configuration#setting(String, Class, Object)].
  public <T> Setting<T> settings(Class<T> type, T initial) {
    return settings(type, initial, _ -> "");
  }

  /// Like [#settings(Class, Object)], but a value takes effect only if the validator accepts it.
  ///
  /// @param validator a function that returns one sentence explaining why a value is invalid, or an
  ///   empty string if it is valid
  public abstract <T> Setting<T> settings(Class<T> type, T initial, Function<T, String> validator);

  // ------------------------------------------------------ partitioned and singleton applications

  /// Returns the state last passed to [#save], by this node or a previous owner. It is empty before
  /// the first save, and for an application that runs on every node.
  public abstract byte[] state();

  /// Saves state for the next run, which may be on another node.
  ///
  /// @param newState the state, at most 512 KiB
  /// @throws KvStoreFailed if another node now owns the share, or the write to the store fails
  /// @throws IllegalStateException if this run has ended
  public abstract void save(byte[] newState) throws KvStoreFailed, InterruptedException;

  /// Returns the fencing token of this run's share. See [OwnedResource#fencingToken].
  public abstract long fencingToken();

  /// Returns whether this node still owns the share. See [OwnedResource#held].
  public abstract boolean held();
}
