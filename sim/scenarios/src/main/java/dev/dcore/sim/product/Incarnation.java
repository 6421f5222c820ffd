package dev.dcore.sim.product;

import dev.dcore.node.Node;
import dev.dcore.sim.program.Simulated;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// One lifetime of a node's process in [ProductScenario], from a start to the next crash or stop.
final class Incarnation {
  final String name;

  /// The sequence number of this incarnation. All nodes share one sequence, so the number is unique
  /// within the simulated run.
  final int number;

  final long begunNanos = Simulated.nanos();

  /// The names of the tasks that this node must still complete for the run to pass. Each
  /// application must start, and each workload operation must succeed once after the faults end.
  final SortedSet<String> unfinished = new TreeSet<>();

  /// Whether the cluster writes this member off once it has gone.
  boolean temporary;

  private @Nullable Node node;
  private @Nullable Future<?> down;

  Incarnation(String name, int number) {
    this.name = name;
    this.number = number;
  }

  /// Records the node once it has started.
  void started(Node started) {
    node = started;
    down = started.whenDown();
  }

  /// Lets a stopped node be garbage collected, although checkers remember this incarnation.
  void forgetNode() {
    node = null;
    down = null;
  }

  boolean isRunning() {
    return down != null && !down.isDone();
  }

  /// Returns whether this node can watch the store. All nodes but one can.
  boolean canWatch() {
    return !name.equals(Deployment.PROGRAM);
  }

  boolean isEmbedded() {
    return Deployment.EMBEDDED.contains(name);
  }

  /// Whether the operator leaves this node running during every restore.
  boolean outlivesRestores() {
    return isEmbedded() || name.startsWith(Deployment.THIN_PREFIX);
  }

  Node node() {
    return Objects.requireNonNull(node, "the node has not started");
  }

  @Override
  public String toString() {
    return name;
  }
}
