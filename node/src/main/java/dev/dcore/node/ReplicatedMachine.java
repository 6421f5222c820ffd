package dev.dcore.node;

import dev.dcore.kernel.cluster.MemberName;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.store.StorePort;
import java.util.concurrent.CompletableFuture;

/// A [StateMachine] that the members replicate beside their keys and values. Thread-safe.
///
/// ```java
/// ReplicatedMachine counter = dcore.stateMachine("counter");
/// byte[] total = Dcore.await(counter.submit(increment));
/// ```
///
/// Futures fail with [GroupFailed], or with `IllegalStateException` when the node or client is
/// closed.
public final class ReplicatedMachine {
  private final StorePort store;
  private final String name;

  ReplicatedMachine(StorePort store, String name) {
    this.store = store;
    this.name = MemberName.require("the name of a state machine", name);
  }

  /// Executes a command on all replicas, at most once.
  ///
  /// @return the machine's answer; done when the command is durable on a majority
  public CompletableFuture<byte[]> submit(byte[] command) {
    return store.submit(name, command.clone());
  }

  /// Reads the machine's state, with all writes that were acknowledged before this call.
  public CompletableFuture<byte[]> query(byte[] query) {
    return query(query, ReadLevel.LINEARIZABLE);
  }

  /// As [#query(byte[])], at a level that may trade freshness for latency.
  public CompletableFuture<byte[]> query(byte[] query, ReadLevel level) {
    return store.ask(name, query.clone(), level);
  }

  /// Asks the machine's [companion][StateMachine#companion] on the leader, perhaps more than once.
  public CompletableFuture<byte[]> askLeader(byte[] question) {
    return store.askLeader(name, question.clone());
  }

  @Override
  public String toString() {
    return name;
  }
}
