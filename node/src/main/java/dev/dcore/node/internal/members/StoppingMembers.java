package dev.dcore.node.internal.members;

import dev.dcore.io.internal.retry.LocalWait;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.Group;
import dev.dcore.node.Messages;
import dev.dcore.node.internal.context.FanOut;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.store.StoreFeature;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Delays a Raft voter's shutdown while other members are still shutting down gracefully. When all
/// nodes stop at once, idle voters would otherwise leave first. A node that still has to
/// acknowledge a job or save a resource's state would then find no quorum. Thread-safe.
///
/// During shutdown, the node must call [#release] on this feature last.
public final class StoppingMembers implements Feature {
  /// The name of the request that asks a member whether it is stopping and still needs the store. A
  /// non-empty reply means yes.
  public static final String NAME = "dcore-stopping";

  /// A member that does not reply within this time no longer delays the shutdown.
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

  /// Reports this node as stopping from now on, although it still accepts new work.
  public void announce() {
    announced = true;
  }

  /// Marks this node as no longer needing the store. If this node is a voter, the call then waits
  /// until no stopping member needs the store, or until the shutdown timeout expires.
  @Override
  public void release(boolean workEnded) throws InterruptedException {
    Group group = store.group().orElse(null);
    finished = true;
    try {
      if (group == null || stop.isOverdue() || !isVoter(group)) {
        return;
      }
      // More members may begin to stop during the wait.
      for (List<NodeId> busy = stopping(others()); !busy.isEmpty(); busy = stopping(others())) {
        for (; !busy.isEmpty(); busy = stopping(busy)) {
          if (stop.isOverdue()) {
            return;
          }
          context.scheduler().sleep(POLL);
        }
      }
    } catch (ExecutionException | TimeoutException | IllegalStateException _) {
      // This node has no working replica, so waiting would not help the others.
    }
  }

  private boolean isVoter(Group group)
      throws InterruptedException, ExecutionException, TimeoutException {
    var raft = LocalWait.get(group.status(), TIMEOUT).raft();
    // The first member in the list is this node.
    return context.members().stream()
        .limit(1)
        .anyMatch(self -> raft.configuration().all().contains(self.id()));
  }

  private List<NodeId> others() {
    return context.members().stream().skip(1).filter(Member::alive).map(Member::id).toList();
  }

  private List<NodeId> stopping(List<NodeId> members) throws InterruptedException {
    Map<NodeId, CompletableFuture<byte[]>> answers = new LinkedHashMap<>();
    FanOut fanOut = new FanOut(context.scheduler());
    for (NodeId id : members) {
      answers.put(id, fanOut.submit(() -> askUnlessOverdue(id)));
    }
    List<NodeId> stopping = new ArrayList<>();
    for (var answer : answers.entrySet()) {
      try {
        if (answer.getValue().get().length > 0) {
          stopping.add(answer.getKey());
        }
      } catch (ExecutionException _) {
        // The member is down.
      }
    }
    return stopping;
  }

  private CompletableFuture<byte[]> askUnlessOverdue(NodeId member) {
    return stop.isOverdue()
        ? CompletableFuture.completedFuture(new byte[0])
        : messages.request(member.toString(), NAME, new byte[0], byte[].class, TIMEOUT);
  }
}
