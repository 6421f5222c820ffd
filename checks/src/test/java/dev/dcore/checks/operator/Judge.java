package dev.dcore.checks.operator;

import dev.dcore.checks.operator.Complaint.Kind;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.node.Node;
import dev.dcore.node.internal.base.metrics.Health;
import dev.dcore.sim.program.Simulated;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/// Requires that the store is back once its voters are, that it has all that was acknowledged, and
/// that its voters are those that the operator named. [Users] notice two stores and two holders.
final class Judge {
  /// How long users wait for a store whose voters run.
  private static final Duration WAIT_MAX = Duration.ofMinutes(2);

  /// Short, so that the next step follows at once if a member is ready too early.
  private static final Duration POLL = Duration.ofMillis(100);

  private final Inventory inventory;
  private final Members members;
  private final Users users;
  private final BiConsumer<Kind, String> complain;

  Judge(Inventory inventory, Members members, Users users, BiConsumer<Kind, String> complain) {
    this.inventory = inventory;
    this.members = members;
    this.users = users;
    this.complain = complain;
  }

  void check() throws Exception {
    List<String> names = inventory.served();
    List<Node> nodes = names.stream().map(members::node).toList();
    for (Node node : nodes) {
      eventually(Kind.NO_STORE, node, () -> await(users.write(node)));
    }
    learnVoters(nodes);
    List<String> written = users.written();
    List<String> added = users.added();
    for (Node node : nodes) {
      awaitReady(node);
      eventually(Kind.NO_STORE, node, () -> await(Users.catchUp(node)));
      eventually(Kind.LOST_WRITE, node, () -> requireNone(Users.missingWrites(node, written)));
      eventually(Kind.NO_QUORUM, node, () -> await(users.update(node)));
      eventually(Kind.LOST_UPDATE, node, () -> requireNone(Users.missingUpdates(node, added)));
    }
    users.onChecked(written, added);
    inventory.onChecked(names);
    checkVoters(names);
  }

  void awaitReady(Node node) throws InterruptedException {
    eventually(Kind.NO_STORE, node, () -> requireNone(Health.ready(node).reasons()));
  }

  /// Requires that these ready members see each vote under its name, and with the disk of that
  /// name.
  void checkVoters(List<String> names) throws Exception {
    for (Node node : withReplica(names.stream().map(members::node).toList())) {
      Configuration seen = configuration(node);
      for (List<NodeId> ids : List.of(seen.voters(), seen.joint() ? seen.incoming() : seen.all())) {
        boolean fits =
            names(ids).equals(inventory.voters())
                && ids.stream().allMatch(id -> members.machine(id).mayVote())
                && (!inventory.hasDisk(node.name())
                    || !inventory.voters().contains(node.name())
                    || ids.contains(members.id(node.name())));
        if (!fits) {
          fail(
              Kind.WRONG_VOTERS,
              "%s is ready with the id %s, and sees the voters %s %s instead of %s"
                  .formatted(
                      node.name(), members.id(node.name()), names(ids), ids, inventory.voters()));
        }
      }
    }
  }

  /// Returns the names of the voters, once no change is in progress.
  List<String> votersSeenBy(Node node) throws Exception {
    eventually(Kind.NO_STORE, node, () -> await(Users.catchUp(node)));
    eventually(Kind.WRONG_VOTERS, node, () -> requireNone(configuration(node).incoming()));
    return names(configuration(node).voters());
  }

  /// Finds out whom `expect` has chosen, or whether an interrupted command has taken effect.
  private void learnVoters(List<Node> nodes) throws Exception {
    if (!inventory.proposed().equals(inventory.voters())) {
      Thread.sleep(Duration.ofSeconds(15)); // The leader may still be working on the change.
    }
    List<String> seen = votersSeenBy(withReplica(nodes).getFirst());
    if (seen.equals(inventory.proposed())
        || (inventory.leavesChoice() && seen.size() == inventory.voters().size())) {
      inventory.onVoters(seen);
    } else {
      inventory.onVoters(inventory.voters());
    }
  }

  /// Repeats an attempt until it throws no exception. If that takes too long, it ends the run.
  void eventually(Kind kind, Node node, Callable<?> attempt) throws InterruptedException {
    long deadlineNanos = Simulated.nanos() + WAIT_MAX.toNanos();
    while (true) {
      try {
        attempt.call();
        return;
      } catch (Exception e) {
        if (Simulated.nanos() >= deadlineNanos) {
          fail(kind, node.name() + ": " + e.getMessage());
        }
      }
      Thread.sleep(POLL);
    }
  }

  static <T> T await(CompletableFuture<T> future) throws Exception {
    return future.get(WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
  }

  private void fail(Kind kind, String text) {
    complain.accept(kind, text);
    throw new AssertionError(text);
  }

  private List<Node> withReplica(List<Node> nodes) {
    return nodes.stream()
        .filter(node -> inventory.machine(node.name()).kind() != Machine.Kind.WITHOUT_REPLICA)
        .toList();
  }

  private static Configuration configuration(Node node) throws Exception {
    return await(node.group().orElseThrow().status()).raft().configuration();
  }

  private List<String> names(List<NodeId> ids) {
    return ids.stream().map(id -> members.machine(id).name()).sorted().toList();
  }

  private static List<?> requireNone(List<?> found) {
    if (!found.isEmpty()) {
      throw new IllegalStateException(found.getFirst() + ", and " + (found.size() - 1) + " more");
    }
    return found;
  }
}
