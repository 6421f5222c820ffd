package dev.dcore.sim.experiment;

import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.RaftConfig;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Runs the replicated store as the system under a load test. The store is configured as in a real
/// agent, and the first node, n1, is made its leader. The first `voters` nodes are Raft voters, and
/// the others have no replica. Keys and values are eight bytes long, and reads are linearizable.
record StoreSubject(int voters, RaftConfig raft) implements Subject {
  private static final int DEFAULT_VOTERS_MAX = 7;
  private static final Duration ELECTION_MIN = Duration.ofMillis(10);
  private static final Duration ELECTION_MAX = Duration.ofMinutes(1);

  /// Maximum number of attempts to make n1 the leader. Each takes an election timeout plus one
  /// second.
  private static final int TRANSFERS_MAX = 30;

  private static final long TRANSFER_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long CALL_NANOS = Duration.ofSeconds(5).toNanos();

  static StoreSubject of(Experiment experiment) {
    long voters = experiment.parameter("voters", Math.min(experiment.nodes(), DEFAULT_VOTERS_MAX));
    int maxVoters = Math.min(experiment.nodes(), Configuration.VOTERS_MAX);
    if (voters < 1 || voters > maxVoters) {
      throw new IllegalArgumentException(
          "voters must be between 1 and " + maxVoters + ", not " + voters);
    }
    Duration election =
        experiment.parameter(
            "election-timeout", Duration.ofNanos(RaftConfig.DEFAULT.electionNanos()));
    if (election.compareTo(ELECTION_MIN) < 0 || election.compareTo(ELECTION_MAX) > 0) {
      throw new IllegalArgumentException("election-timeout must be between 10ms and 1m");
    }
    return new StoreSubject(
        (int) voters,
        RaftConfig.DEFAULT.withNotice(RaftConfig.NOTICE_NANOS).withElection(election.toNanos()));
  }

  @Override
  public void run(
      long seed, int nodes, Consumer<Simulation> prepare, Consumer<RunningSystem> body) {
    GroupConfig group =
        GroupConfig.of(IntStream.range(0, voters).mapToObj(BareNodes::id).toList()).withRaft(raft);
    Simulation simulation =
        BareNodes.start(
            seed,
            nodes,
            prepare,
            node ->
                node.configure(
                    node.config()
                        .withGroup(node.index() < voters ? group : group.withoutReplica())));
    transferLeadershipToFirstNode(simulation);
    body.accept(BareNodes.asRunningSystem(simulation, StoreSubject::ask));
  }

  private void transferLeadershipToFirstNode(Simulation simulation) {
    GroupRequest transfer = new GroupRequest.TransferLeadership(BareNodes.id(0));
    List<SimProcess> processes = simulation.processes();
    AtomicBoolean isLeader = new AtomicBoolean();
    for (int attempt = 0; attempt < TRANSFERS_MAX && !isLeader.get(); attempt++) {
      for (SimProcess other : processes.subList(1, voters)) {
        other.ask(requestId -> new Command.UseGroup(requestId, transfer), _ -> {});
      }
      simulation.runFor(raft.electionNanos());
      processes
          .getFirst()
          .ask(
              requestId -> new Command.UseGroup(requestId, new GroupRequest.AskStatus()),
              answer ->
                  isLeader.set(
                      answer instanceof Delivery.GroupAnswered(long _, GroupAnswer.Status status)
                          && status.raft().role() == Role.LEADER));
      simulation.runFor(TRANSFER_NANOS);
    }
    if (!isLeader.get()) {
      throw new AssertionError(
          "n1 did not become the leader: choose an election-timeout well above the round trips");
    }
  }

  private static void ask(SimProcess node, Request request, Reply reply) {
    byte[] key = bytes(request.key());
    node.ask(
        requestId ->
            request.isRead()
                ? new Command.Ask(requestId, get(key), ReadLevel.LINEARIZABLE, CALL_NANOS)
                : new Command.Submit(requestId, put(key, bytes(request.value())), CALL_NANOS),
        completion -> {
          switch (((Delivery.Completed) completion).outcome()) {
            case Outcome.Ok(byte[] body) -> onAnswer(body, reply);
            case Outcome.Rejected refused -> reply.rejected(refused.reason());
            case Outcome.Indeterminate unknown -> reply.failed(unknown.reason());
          }
        });
  }

  private static byte[] get(byte[] key) {
    return KvMessages.QUERIES.encode(new KvQuery.Get(key, 0));
  }

  private static byte[] put(byte[] key, byte[] value) {
    return KvMessages.MUTATIONS.encode(
        new KvMutation.Txn(List.of(), List.of(new KvOp.Put(key, value)), List.of()));
  }

  private static void onAnswer(byte[] body, Reply reply) {
    try {
      KvAnswer answer = KvMessages.ANSWERS.decode(body);
      if (answer instanceof KvAnswer.Found(long _, List<KvItem> items, boolean _)) {
        reply.answered(items.isEmpty() ? 0 : ByteBuffer.wrap(items.getFirst().value()).getLong());
      } else if (answer instanceof KvAnswer.Decided) {
        reply.answered(0);
      } else {
        reply.failed(answer.toString());
      }
    } catch (MalformedFrame e) {
      throw new IllegalStateException("cannot decode the store's answer", e);
    }
  }

  private static byte[] bytes(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }
}
