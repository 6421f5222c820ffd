package dev.dcore.node.members;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.Group;
import dev.dcore.node.Messages;
import dev.dcore.node.context.Feature;
import dev.dcore.node.context.NodeContext;
import dev.dcore.node.context.OrderlyStop;
import dev.dcore.node.store.StoreFeature;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Keeps a voter in the cluster while other members are in their orderly stop. When all nodes stop
/// at once, idle voters would otherwise take the majority away from a node that has yet to
/// acknowledge a job or to store a resource's state. Thread-safe.
///
/// It must be the last feature to [#release].
public final class StoppingMembers implements Feature {
  /// The request whether a member's stop has begun and still needs the store: one byte if so.
  public static final String NAME = "dcore-stopping";

  /// A member that does not answer in this time delays the stop no longer.
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final Duration POLL = Duration.ofMillis(100);

  private final NodeContext context;
  private final StoreFeature store;
  private final Messages messages;
  private final OrderlyStop stop;
  private volatile boolean announced;
  private volatile boolean finished;

  public StoppingMembers(NodeContext context, StoreFeature store, Messages messages) {
    this.context = context;
    this.store = store;
    this.messages = messages;
    this.stop = context.orderlyStop();
    messages.onUnordered(
        NAME, (_, _) -> new byte[(announced || stop.hasBegun()) && !finished ? 1 : 0]);
  }

  /// From now on this node counts as stopping, although it still takes new work.
  public void announce() {
    announced = true;
  }

  /// This node needs the store no more. A voter waits until the others can say the same, at most
  /// until the time for all stages of its own stop is over.
  @Override
  public void release(boolean workEnded) throws InterruptedException {
    Group group = store.group().orElse(null);
    finished = true;
    try {
      if (group == null || stop.isOverdue() || !votes(group)) {
        return;
      }
      // Further members may begin to stop during the wait.
      for (List<NodeId> busy = stopping(others()); !busy.isEmpty(); busy = stopping(others())) {
        for (; !busy.isEmpty(); busy = stopping(busy)) {
          if (stop.isOverdue()) {
            return;
          }
          context.scheduler().sleep(POLL);
        }
      }
    } catch (ExecutionException | TimeoutException | IllegalStateException _) {
      // The node has no replica that works, so it is of no use to the others.
    }
  }

  private boolean votes(Group group)
      throws InterruptedException, ExecutionException, TimeoutException {
    var raft = group.status().get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS).raft();
    return context.members().stream()
        .limit(1)
        .anyMatch(self -> raft.configuration().all().contains(self.id()));
  }

  private List<NodeId> others() {
    return context.members().stream().skip(1).filter(Member::alive).map(Member::id).toList();
  }

  private List<NodeId> stopping(List<NodeId> members) throws InterruptedException {
    Map<NodeId, CompletableFuture<byte[]>> answers = new LinkedHashMap<>();
    for (NodeId id : members) {
      answers.put(id, messages.request(id.toString(), NAME, new byte[0], byte[].class, TIMEOUT));
    }
    List<NodeId> stopping = new ArrayList<>();
    for (var answer : answers.entrySet()) {
      try {
        if (answer.getValue().get().length > 0) {
          stopping.add(answer.getKey());
        }
      } catch (ExecutionException _) {
        // It is gone, or of a release without this request.
      }
    }
    return stopping;
  }
}
