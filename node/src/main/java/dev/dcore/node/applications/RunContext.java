package dev.dcore.node.applications;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.Node;
import dev.dcore.node.Setting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Function;

/// The [ApplicationContext] that an application receives each time it is started. It delegates to
/// the [RunScope] of that run.
public final class RunContext extends ApplicationContext {
  private final Node node;
  private final RunScope scope;

  public RunContext(Node node, RunScope scope) {
    this.node = node;
    this.scope = scope;
  }

  @Override
  public Node node() {
    return node;
  }

  /// Returns the index of the partition that this run serves, or 0 if the application is not
  /// partitioned.
  @Override
  public int share() {
    return scope.run().share();
  }

  @Override
  public void thread(Work work) {
    scope.thread(work);
  }

  @Override
  public void fail(Throwable cause) {
    scope.fail(cause);
  }

  @Override
  public InetSocketAddress listenAddress(int firstPort) throws IOException {
    return scope.listenAddress(firstPort);
  }

  @Override
  public void serve(int firstPort, Answers handler) throws IOException {
    scope.serve(firstPort, handler);
  }

  @Override
  public <T> Setting<T> settings(Class<T> type, T initial, Function<T, String> validator) {
    return scope.settings(type, initial, validator);
  }

  @Override
  public byte[] state() {
    return scope.state();
  }

  @Override
  public void save(byte[] newState) throws KvStoreFailed, InterruptedException {
    scope.save(newState);
  }

  @Override
  public long fencingToken() {
    return scope.resource().fencingToken();
  }

  /// Returns whether this node still owns the partition.
  @Override
  public boolean held() {
    return scope.resource().held();
  }
}
