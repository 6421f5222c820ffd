package dev.dcore.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.context.OrderlyStop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Keeps a voter in the cluster while other members are in their orderly stop. When all nodes stop
/// at once, idle voters would otherwise take the majority away from a node that has yet to
/// acknowledge a job or to store a resource's state. Thread-safe.
final class StoppingMembers {
  /// The request whether a member's stop has begun and still needs the store: one byte if so.
  static final String NAME = "dcore-stopping";

  /// A member that does not answer in this time delays the stop no longer.
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final Duration POLL = Duration.ofMillis(100);

  private final Messages messages;
  private final OrderlyStop stop;
  private volatile boolean finished;

  StoppingMembers(Messages messages, OrderlyStop stop) {
    this.messages = messages;
    this.stop = stop;
    messages.onBeside(NAME, (_, _) -> new byte[stop.hasBegun() && !finished ? 1 : 0]);
  }

  /// This node needs the store no more. A voter waits until the others can say the same, at most
  /// until the time for all stages of its own stop is over.
  void finishAndAwait(@Nullable Group group) throws InterruptedException {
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
          Thread.sleep(POLL);
        }
      }
    } catch (ExecutionException | TimeoutException | IllegalStateException _) {
      // The node has no replica that works, so it is of no use to the others.
    }
  }

  private boolean votes(Group group)
      throws InterruptedException, ExecutionException, TimeoutException {
    var raft = group.status().get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS).raft();
    return messages.node().members().stream()
        .limit(1)
        .anyMatch(self -> raft.configuration().all().contains(self.id()));
  }

  private List<NodeId> others() {
    return messages.node().members().stream()
        .skip(1)
        .filter(Member::alive)
        .map(Member::id)
        .toList();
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
