package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.node.applications.RunScope;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Function;

/// The context of one run of an [Application]. Thread-safe.
public final class ApplicationContext {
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
  private final RunScope scope;

  ApplicationContext(Node node, RunScope scope) {
    this.node = node;
    this.scope = scope;
  }

  /// The node that runs it. The application does not close it.
  public Node node() {
    return node;
  }

  /// Which share of an application [by key][dev.dcore.kernel.applications.ApplicationSpec#byKey]
  /// this is, from 0 on; else 0.
  public int share() {
    return scope.run().share();
  }

  /// Runs something on a thread of its own. When it throws, this run has failed. The thread is
  /// interrupted after [ApplicationRun#stop], and the next run begins when it has ended.
  public void thread(Work work) {
    scope.thread(work);
  }

  /// Ends this run, and starts another after a backoff.
  public void fail(Throwable why) {
    scope.fail(why);
  }

  /// An address at which this run can listen: that at which the node listens, with the first free
  /// port from this one on, or the one that the application had here last. `dcore app list` shows
  /// it.
  ///
  /// @throws IOException when none of a hundred ports is free
  public InetSocketAddress listenAddress(int firstPort) throws IOException {
    return scope.listenAddress(firstPort);
  }

  /// Serves HTTP at [#listenAddress] until this run ends. A client is told of exceptions as
  /// `{"error": SENTENCE}`: of a [dev.dcore.io.http.RequestRefused] with its status, of an
  /// `IllegalArgumentException` with 400, of a [java.util.NoSuchElementException] with 404, and of
  /// what the cluster has not done with 503 and its `code`. Pages of other sites are refused.
  public void serve(int firstPort, Answers answers) throws IOException {
    scope.serve(firstPort, answers);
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
    return scope.settings(type, initial, validator);
  }

  // ------------------------------------------------------------------------ shares and one place

  /// What was given to [#save] last, by this node or an earlier owner; empty at first, and for an
  /// application on each node.
  public byte[] state() {
    return scope.state();
  }

  /// Keeps a state for the next run, on whatever node.
  ///
  /// @param next up to 512 KiB
  /// @throws KvStoreFailed when another node owns the share now, and when the store does not take
  ///   it
  /// @throws IllegalStateException when this run is over
  public void save(byte[] next) throws KvStoreFailed, InterruptedException {
    scope.save(next);
  }

  /// As [OwnedResource#fencingToken].
  public long fencingToken() {
    return scope.resource().fencingToken();
  }

  /// As [OwnedResource#held].
  public boolean held() {
    return scope.resource().held();
  }
}
