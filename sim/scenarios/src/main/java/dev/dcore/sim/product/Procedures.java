package dev.dcore.sim.product;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Dcore;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.node.Security;
import dev.dcore.node.TextKeyValues;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Cluster;
import dev.dcore.sim.scenario.Faults;
import dev.dcore.sim.scenario.Operator;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Simulates the human operator in [ProductScenario]. It performs the maintenance procedures from
/// the operations manual, one at a time, while faults are injected. Every procedure must complete
/// once the faults have ended, or the run fails.
///
/// *Agents* are the servers that the operator manages and restores from backups. *Embedded members*
/// are application processes that hold a replica of their own. They keep running during a restore.
final class Procedures {
  private static final Operator.Pace PACE =
      new Operator.Pace(Duration.ofSeconds(2), 0.6, "slot-", "kind");

  /// The possible lengths of an outage. The first outlasts a session's lease, and the second a
  /// topic reader's lease.
  private static final List<Duration> OUTAGES =
      List.of(Duration.ofSeconds(13), Duration.ofSeconds(44));

  private static final Duration TICK = Duration.ofMillis(250);

  /// The maximum number of ticks by which an outage is delayed, so that it can hit a node that is
  /// in the middle of slow work.
  private static final int OUTAGE_DELAY_TICKS_MAX = 20;

  private static final int FILLER_BYTES_MAX = 64 << 10;

  enum Procedure {
    CLOSE,
    DRAIN,
    RESTART_IN_TURN,
    REPLACE_DISK,
    DELETE_MESSAGES,
    GROW_OR_SHRINK,
    RESTORE,
    FILL_STORE,
    ROTATE_KEYS,
    /// Partitions a node until its leases expire. The other faults are too short for that.
    LONG_OUTAGE,
    /// Replaces every agent with a new machine, one by one or all at once.
    REPLACE_MACHINES
  }

  private final Simulation simulation;
  private final RunState runState;
  private final Deployment deployment;
  private final Faults faults;
  private final Operator<Procedure> operator;
  private final int initialNodeCount;
  private @Nullable Path backup;

  Procedures(
      Simulation simulation,
      Faults faults,
      RunState runState,
      Deployment deployment,
      List<Procedure> procedures) {
    this.simulation = simulation;
    this.runState = runState;
    this.deployment = deployment;
    this.faults = faults;
    this.operator = new Operator<>(faults, PACE, procedures);
    this.initialNodeCount = deployment.replicas().size();
  }

  /// Performs random procedures for this long, and finishes the last one.
  void work(Duration time) throws IOException, InterruptedException {
    long end = Simulated.nanos() + time.toNanos();
    for (int slot = 0; Simulated.nanos() < end; slot++) {
      Operator.Step<Procedure> step = operator.step(slot).orElse(null);
      if (step != null) {
        faults.count(Faults.label(step.action()), 1);
        perform(step.action(), step.choices().choice("how"));
      }
      Thread.sleep(PACE.slot());
    }
  }

  private void perform(Procedure procedure, Choice random)
      throws IOException, InterruptedException {
    String anyNode =
        deployment.incarnations().get(random.below(deployment.incarnations().size())).name;
    String replica = deployment.replicas().get(random.below(deployment.replicas().size()));
    Duration delay = Duration.ofMillis(random.between(0, 4_000));
    switch (procedure) {
      case CLOSE -> restart(anyNode, delay);
      case DRAIN -> drain(anyNode, delay);
      case RESTART_IN_TURN -> {
        for (String each : deployment.replicas()) {
          restart(each, Duration.ZERO);
          Eventually.await(
              each + " does not rejoin after its restart", deployment::findDisagreement);
        }
      }
      case REPLACE_DISK -> {
        report(replica, "gets an empty disk");
        deployment.kill(replica);
        deployment.wipe(replica);
        deployment.start(replica);
        makeAgentsVoters(); // This races with the inherited vote.
      }
      case DELETE_MESSAGES -> {
        report(anyNode, "is closed, and loses the files of its reliable channels");
        deployment.close(anyNode);
        deployment.delete(anyNode, "messages-");
        deployment.start(anyNode);
      }
      case GROW_OR_SHRINK -> resize(replica);
      case RESTORE -> restore(random, delay);
      case FILL_STORE -> fill(replica, delay);
      case ROTATE_KEYS -> rotateKeys(anyNode);
      case LONG_OUTAGE -> outage(anyNode, random);
      case REPLACE_MACHINES -> {
        List<String> old = deployment.replicas();
        int batch = random.chance(0.5) ? 1 : old.size();
        for (int i = 0; i < old.size(); i += batch) {
          replace(old.subList(i, i + batch), delay);
        }
      }
    }
  }

  private void report(String node, String description) {
    faults.report(node, Operator.KIND, description, 0);
  }

  private Node node(String name) {
    return deployment.incarnation(name).node();
  }

  private void restart(String name, Duration delay) throws InterruptedException {
    report(name, "is closed, and started again");
    deployment.close(name);
    Thread.sleep(delay);
    deployment.start(name);
  }

  private void drain(String name, Duration time) throws InterruptedException {
    report(name, "drains");
    Eventually.retry(name + " does not drain", () -> Dcore.await(node(name).drain(true)));
    Thread.sleep(time);
    Eventually.retry(name + " keeps draining", () -> Dcore.await(node(name).drain(false)));
  }

  private void resize(String replica) throws IOException, InterruptedException {
    if (deployment.replicas().size() == initialNodeCount) {
      String added = deployment.add();
      deployment.start(added);
      report(added, "joins, and gets a vote");
      makeAgentsVoters();
    } else {
      report(replica, "loses its vote, and is shut down permanently");
      deployment.retire(replica);
      makeAgentsVoters();
      deployment.close(replica);
      deployment.remove(replica);
    }
  }

  /// Starts a successor for each of these agents, moves their votes in one change, and shuts them
  /// down together.
  private void replace(List<String> old, Duration overlap)
      throws IOException, InterruptedException {
    for (String name : old) {
      String successor = deployment.add();
      deployment.start(successor);
      report(successor, "joins to replace " + name);
    }
    Eventually.await("the successors do not join", deployment::findDisagreement);
    Thread.sleep(overlap);
    old.forEach(deployment::retire);
    makeAgentsVoters();
    deployment.closeTogether(old);
    old.forEach(deployment::remove);
  }

  private void makeAgentsVoters() throws InterruptedException {
    reconfigure(deployment.ids());
  }

  private void reconfigure(List<NodeId> voters) throws InterruptedException {
    Eventually.await(
        "the voters cannot be changed",
        () -> {
          Group group = node(deployment.replicas().getFirst()).group().orElseThrow();
          Dcore.await(group.reconfigure(voters));
          return Optional.empty();
        });
  }

  private void restore(Choice random, Duration delay) throws InterruptedException {
    String first = deployment.replicas().getFirst();
    Path file = backup;
    if (file == null) {
      report(first, "writes a backup");
      file = Eventually.retry("the backup fails", () -> backUp(first));
      backup = file;
    }
    Thread.sleep(delay);
    boolean newDisks = random.chance(0.3);
    boolean beforeSessionsExpire = random.chance(0.5);
    boolean separately = random.chance(0.5);
    // Sometimes cause a split brain: give the embedded members a majority of the votes, so that the
    // old store keeps running during the restore. This requires that the restored agents are the
    // ones that bootstrapped the store. Any other agents would not start the restored store until
    // the old majority was gone.
    boolean splitBrainPossible = !newDisks && (!separately || deployment.hasFounders());
    boolean splitBrain =
        !deployment.embedded().isEmpty() && splitBrainPossible && random.chance(0.5);
    if (splitBrain) {
      giveEmbeddedMembersMajority(first);
    }
    String how = (separately ? " one by one" : "") + (newDisks ? " onto empty disks" : "");
    report(first, "and the other agents are restored" + how);
    List<String> stopped = nodesToStop(newDisks);
    stopped.forEach(deployment::kill);
    if (!beforeSessionsExpire) {
      Thread.sleep(OUTAGES.getFirst());
    }
    for (String name : newDisks ? deployment.replicas() : List.<String>of()) {
      deployment.wipe(name);
      if (separately) {
        deployment.forgetAddress(name);
      }
    }
    if (separately) {
      deployment.restoreEach(file);
    } else {
      deployment.restore(file);
    }
    if (splitBrain) {
      runState.beginSplitBrain();
    } else {
      runState.restore();
    }
    for (String name : stopped) {
      deployment.start(name);
    }
    if (splitBrain) {
      Eventually.await("after the restore", this::findOldStoreVoter);
      runState.endSplitBrain();
    }
    if (separately) {
      Eventually.await("the restored store does not start", deployment::findDisagreement);
    }
    // A restore may make sessions expire. Tell the checkers, so that they allow for it.
    runState.recordDisturbance();
  }

  /// Returns the nodes that must be stopped for a restore. Normally these are the agents. If the
  /// agents get new disks, they also get new ids. The member that has no replica must then be
  /// restarted too, because it reads the voters' ids only at startup.
  private List<String> nodesToStop(boolean newDisks) {
    return newDisks
        ? deployment.incarnations().stream()
            .filter(it -> !it.outlivesRestores())
            .map(it -> it.name)
            .toList()
        : deployment.replicas();
  }

  /// Gives the embedded members a majority of the votes.
  private void giveEmbeddedMembersMajority(String agent) throws InterruptedException {
    report(agent, "and the embedded members become the only voters");
    List<NodeId> voters =
        Stream.concat(Stream.of(agent), deployment.embedded().stream())
            .map(deployment::id)
            .toList();
    reconfigure(voters);
  }

  /// Returns an error message if some embedded member still votes in the old store.
  private Optional<String> findOldStoreVoter() throws DcoreException, InterruptedException {
    for (String name : deployment.embedded()) {
      GroupAnswer.Status status = Dcore.await(node(name).group().orElseThrow().status());
      boolean hasConfiguration = !status.raft().configuration().voters().isEmpty();
      if (status.stopped().isEmpty()
          && (!hasConfiguration || status.raft().configuration().votes(deployment.id(name)))) {
        return Optional.of(name + " still votes in the old store");
      }
    }
    return Optional.empty();
  }

  private Path backUp(String name) throws DcoreException, IOException, InterruptedException {
    Path file = deployment.file("store.dcb");
    Group group = node(name).group().orElseThrow();
    runState.beginBackup();
    // Read first, as `dcore backup` does, so that the replica has caught up with the leader.
    var _ = Dcore.await(node(name).keyValues().bytes().get(new byte[1], ReadLevel.FOLLOWER));
    try (OutputStream out = Files.newOutputStream(file)) {
      long _ = group.backup(out);
    }
    return file;
  }

  /// Writes ever smaller values until none fits, and deletes them after a while.
  private void fill(String name, Duration time) throws InterruptedException {
    report(name, "fills the store");
    int keys = 0;
    for (int bytes = FILLER_BYTES_MAX; bytes > 0; ) {
      FeatureWorkload.check(keys < 1_000, "the store accepts more than its limit");
      String key = "filler/" + keys++;
      String value = "x".repeat(bytes);
      boolean fits = Eventually.retry("the store accepts no writes", () -> put(name, key, value));
      bytes = fits ? bytes : bytes / 4;
    }
    Thread.sleep(time);
    report(name, "frees space in the store");
    for (int i = 0; i < keys; i++) {
      String key = "filler/" + i;
      runState.onFillerWrite();
      Eventually.retry("cannot delete from a full store", () -> node(name).keyValues().delete(key));
    }
  }

  private boolean put(String name, String key, String value)
      throws DcoreException, InterruptedException {
    TextKeyValues store = node(name).keyValues();
    try {
      runState.onFillerWrite();
      store.put(key, value);
      return true;
    } catch (DcoreException e) {
      if (e.code() == ErrorCode.STORE_FULL) {
        return false;
      }
      throw e;
    }
  }

  /// Rotates the key that encrypts datagrams. The result needs no separate check. A member that
  /// missed the new key could not decrypt datagrams, so the check that membership converges would
  /// fail.
  private void rotateKeys(String name) throws InterruptedException {
    report(name, "rotates the datagram key");
    Eventually.await(
        "the key cannot be replaced",
        () -> {
          Security security = node(name).security();
          int number = security.installKey();
          security.useKey(number);
          for (Security.Key old : security.keys()) {
            if (old.number() != number) {
              security.removeKey(old.number());
            }
          }
          return Optional.empty();
        });
  }

  /// Partitions a node until its leases expire. It prefers a node that is doing slow work, and
  /// waits briefly for one.
  private void outage(String anyNode, Choice random) throws InterruptedException {
    Duration time = OUTAGES.get(random.below(OUTAGES.size()));
    boolean targetsSlowNode = runState.slowWorkFraction() > 0 && random.chance(0.7);
    for (int i = 0;
        targetsSlowNode && i < OUTAGE_DELAY_TICKS_MAX && runState.slowNode().isEmpty();
        i++) {
      Thread.sleep(TICK);
    }
    cutOff(targetsSlowNode ? runState.slowNode().orElse(anyNode) : anyNode, time);
  }

  private void cutOff(String name, Duration time) throws InterruptedException {
    faults.report(name, "partition", "is cut off from the others", time.toNanos());
    BitSet side = Cluster.side(List.of(deployment.process(name)));
    var partition = simulation.ledger().split(side).keep();
    Thread.sleep(time);
    partition.end();
  }
}
