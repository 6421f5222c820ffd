package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.node.Configuration;
import dev.dcore.node.DeadLetters;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.ReliableChannel;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.sim.product.Fleet.Role;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The workloads of a [Year]. Some of them accumulate data, such as receipts. They are checked at
/// the end of each month, and then delete that data and start over, so that any growth is the
/// product's.
final class Business implements Fleet.Programs {
  private static final List<String> MONTHLY_PREFIXES =
      List.of("bank/", "done/", "raced/", "register/", "pipeline/");

  /// Asks a member to delete the values that [Channels] has saved there.
  private record Purge() {}

  private final RunState runState;
  private final Map<String, FeatureWorkload> onAllMembers = new TreeMap<>();
  private final Map<String, FeatureWorkload> onInstances = new TreeMap<>();

  /// These run on the instances too, except on a month's last day.
  private final Map<String, FeatureWorkload> monthly = new TreeMap<>();

  Business(RunState runState) {
    this.runState = runState;
    onAllMembers.put("channels", new Channels(runState));
    onAllMembers.put("tallies", new Tallies());
    onInstances.put("locks", new Locks(runState));
    onInstances.put("services", new Services(runState));
  }

  @Override
  public void install(Role role, Incarnation incarnation, NodeBuilder node) {
    ProductRun.install(runState, onAllMembers, incarnation, node);
    if (role == Role.INSTANCE) {
      ProductRun.install(runState, onInstances, incarnation, node);
      ProductRun.install(runState, monthly, incarnation, node);
    }
  }

  /// Adds the monthly workloads to the following deployments.
  void openMonth() {
    monthly.put("permits", new Permits(runState));
    monthly.put("registers", new Registers(runState));
    monthly.put("transfers", new Transfers(runState));
    monthly.put("jobs", new Jobs(runState));
    monthly.put("topics", new Topics(runState));
    monthly.put("rooms", new Rooms(runState));
    monthly.put("limits", new Limits(runState));
    monthly.put("pipelines", new Pipelines());
    monthly.put("singleton", new Singleton(runState));
  }

  /// Checks the instances' work, and leaves the monthly workloads out of the next deployment.
  void closeMonth(Fleet fleet) throws InterruptedException {
    awaitCompletion(monthly, fleet.running(Role.INSTANCE));
    awaitCompletion(onInstances, fleet.running());
    for (String activity : fleet.running(Role.INSTANCE).getFirst().unfinished) {
      check(
          runState.counts().getOrDefault(activity, 0) > 0,
          "for a month, no member could %s",
          activity);
    }
    runState.counts().clear();
    monthly.clear();
  }

  /// Deletes what the workloads have accumulated, and nothing of the product's own.
  void deleteData(Fleet fleet) throws Exception {
    awaitCompletion(onAllMembers, fleet.running());
    for (Incarnation each : fleet.running()) {
      deleteLetters(each.node());
      runState.loseFiles(each.name);
    }
    Node node = fleet.running().getFirst().node();
    for (String prefix : MONTHLY_PREFIXES) {
      node.keyValues().bytes().deleteAll(Bytes.utf8(prefix), Integer.MAX_VALUE).get();
    }
    for (var queue : MemberNode.of(node).queues("").get().queues()) {
      node.queue(queue.queue(), Integer.class).deleteAll().get();
    }
    for (var topic : MemberNode.of(node).topics("").get().topics()) {
      node.durableTopic(topic.name(), Integer.class).delete().get();
    }
    for (var resource : node.resources().list()) {
      node.resources().delete(resource.name());
    }
    for (Configuration.Version setting : node.configuration().list()) {
      node.configuration().delete(setting.key(), node.name());
      node.configuration().purge(setting.key());
    }
  }

  private static void deleteLetters(Node node) throws Exception {
    ReliableChannel channel = node.messages().reliable("letters");
    try (Subscription _ =
        channel.on(Purge.class, (_, saved) -> saved.keys("").forEach(saved::delete))) {
      channel.handled(channel.send(node.name(), new Purge()).get()).get();
    }
    DeadLetters dead = node.messages().deadLetters();
    for (var page = dead.list(0, 100).get(); !page.isEmpty(); page = dead.list(0, 100).get()) {
      for (var letter : page) {
        dead.delete(letter.number()).get();
      }
    }
  }

  private static void awaitCompletion(
      Map<String, FeatureWorkload> workloads, List<Incarnation> members)
      throws InterruptedException {
    for (var each : workloads.entrySet()) {
      Eventually.await(
          "the workload " + each.getKey() + " is stuck",
          () -> each.getValue().checkFinalState(members));
    }
  }
}
