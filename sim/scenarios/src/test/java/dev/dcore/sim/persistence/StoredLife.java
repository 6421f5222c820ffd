package dev.dcore.sim.persistence;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.ports.StoreAnswer;
import dev.dcore.kernel.internal.raft.RaftConfig;
import dev.dcore.kernel.internal.raft.RaftEffect;
import dev.dcore.kernel.internal.raft.RaftMessage;
import dev.dcore.kernel.internal.replica.GroupReplica;
import dev.dcore.kernel.internal.replica.Steps;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointConfig;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.SyncPolicy;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.time.EventQueue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// One incarnation of a node's standalone store on a simulated disk.
final class StoredLife implements GroupReplica.Outputs {
  private static final GroupConfig SMALL =
      new GroupConfig(
          List.of(),
          true,
          new KvMachine(StoreLimits.DEFAULT),
          RaftConfig.DEFAULT,
          new LogConfig("wal", 32 << 10, 4 << 10, 8 << 10, SyncPolicy.EVERY_APPEND),
          new CheckpointConfig(CheckpointConfig.KEPT_MIN, 1_000, 4_000, 1),
          ReplicatedState.Config.DEFAULT,
          10_000);

  private static final long HOUR_NANOS = 3_600_000_000_000L;

  /// An answer that may still be pending.
  static final class Asked<T> {
    private final List<T> answers = new ArrayList<>();

    boolean answered() {
      return !answers.isEmpty();
    }
  }

  private final EventQueue queue;
  private final GroupReplica replica;

  StoredLife(EventQueue queue, SimDisk disk) {
    this.queue = queue;
    GroupReplica[] made = new GroupReplica[1];
    Disk port = disk.open(event -> turn(() -> made[0].onDisk(queue.nowNanos(), event), made[0]));
    replica =
        new GroupReplica(
            port,
            new MemoryBytes(),
            SMALL.machine(),
            new NodeId(1, 2),
            "test",
            SMALL,
            Choices.seeded(1, "replica"),
            this,
            new Steps(false, _ -> {}));
    made[0] = replica;
    replica.open(queue.nowNanos());
  }

  private void turn(Runnable input, GroupReplica stepped) {
    input.run();
    stepped.onTurnEnded(queue.nowNanos());
  }

  Asked<GroupAnswer> put(String key, String value) {
    return write(new KvOp.Put(bytes(key), bytes(value)));
  }

  Asked<GroupAnswer> delete(String key) {
    return write(KvOp.Delete.of(bytes(key)));
  }

  private Asked<GroupAnswer> write(KvMutation mutation) {
    byte[] command = KvMessages.MUTATIONS.encode(mutation);
    return ask(new GroupRequest.Call(new ClientCall.Write(Operation.Execute.once(command))));
  }

  Asked<GroupAnswer> ask(GroupRequest request) {
    Asked<GroupAnswer> asked = new Asked<>();
    turn(() -> replica.request(queue.nowNanos(), request, asked.answers::add), replica);
    return asked;
  }

  /// Runs the simulation until the answer arrives.
  <T> T await(Asked<T> asked) {
    for (int i = 0; i < 100_000 && !asked.answered(); i++) {
      runNext();
    }
    return asked.answers.getFirst();
  }

  /// Waits for a write to succeed and returns its result.
  KvAnswer written(Asked<GroupAnswer> write) {
    GroupAnswer.Replied replied = assertInstanceOf(GroupAnswer.Replied.class, await(write));
    ClientReply.Written done = assertInstanceOf(ClientReply.Written.class, replied.reply());
    return answer(assertInstanceOf(Applied.Executed.class, done.applied()).result());
  }

  /// Advances to the next disk completion or the replica's next alarm.
  void runNext() {
    long deadline = replica.deadlineNanos();
    if (!queue.runNext(
            Math.min(queue.nowNanos() + HOUR_NANOS, Math.max(deadline, queue.nowNanos())))
        && deadline <= queue.nowNanos()) {
      turn(() -> replica.onWoken(queue.nowNanos()), replica);
    }
  }

  StoreAnswer.Status status() {
    Asked<StoreAnswer> asked = new Asked<>();
    replica.askFiles(asked.answers::add);
    return assertInstanceOf(StoreAnswer.Status.class, await(asked));
  }

  /// All keys and values.
  SortedMap<String, String> content() {
    byte[] all = KvMessages.QUERIES.encode(new KvQuery.Scan(KeyRange.ALL, 1_000, false, 0));
    SortedMap<String, String> content = new TreeMap<>();
    GroupAnswer answer = await(ask(new GroupRequest.Call(new ClientCall.Query(all, true))));
    while (((GroupAnswer.Replied) answer).reply() instanceof ClientReply.NotLeader) {
      runNext();
      answer = await(ask(new GroupRequest.Call(new ClientCall.Query(all, true))));
    }
    ClientReply.Answered found =
        assertInstanceOf(ClientReply.Answered.class, ((GroupAnswer.Replied) answer).reply());
    assertInstanceOf(KvAnswer.Found.class, answer(found.result()))
        .items()
        .forEach(item -> content.put(text(item.key()), text(item.value())));
    return content;
  }

  private static KvAnswer answer(byte[] result) {
    try {
      return KvMessages.ANSWERS.decode(result);
    } catch (MalformedFrame e) {
      throw new AssertionError("an answer of the store can be read", e);
    }
  }

  @Override
  public void send(NodeId to, RaftMessage message) {
    throw new AssertionError("there is no other node");
  }

  @Override
  public void trace(TraceEvent event) {}

  @Override
  public void roleChanged(RaftEffect.RoleChanged role) {}

  @Override
  public void failed(String reason) {
    throw new AssertionError(reason);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
