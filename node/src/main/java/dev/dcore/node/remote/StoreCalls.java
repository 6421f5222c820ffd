package dev.dcore.node.remote;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.cluster.MemberName;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.queue.QueueMachine;
import dev.dcore.kernel.store.KvAddition;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMessages;
import dev.dcore.kernel.topic.TopicMachine;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.node.admin.Role;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.remote.CallFrames.Call;
import dev.dcore.node.remote.CallFrames.Kind;
import dev.dcore.node.store.StoreFeature;
import dev.dcore.node.store.StorePort;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/// Decides what a client's call may reach, and hands it to this node's ports. Never blocks.
///
/// Commands to keys are decoded first, so a client cannot submit those that only a leader proposes.
record StoreCalls(StoreFeature store, Scheduler scheduler) {
  /// A companion may change what the leader remembers, as a keep-alive does. That of the queues
  /// only lists.
  static Role roleFor(Call call) {
    boolean mayChange = call.kind() == Kind.ASK_LEADER && !call.machine().equals(QueueMachine.NAME);
    return call.kind().writes() || mayChange ? Role.OPERATE : Role.READ;
  }

  /// Returns whether the answer shows that a write changed nothing, as when a compare-and-set
  /// fails.
  static boolean onlyRead(Call write, byte[] answer) {
    try {
      return write.kind() == Kind.EXECUTE
          && KvMessages.ANSWERS.decode(answer) instanceof KvAnswer.Decided decided
          && decided.answers().stream().allMatch(KvAnswer.Found.class::isInstance);
    } catch (MalformedFrame _) {
      return false;
    }
  }

  CompletableFuture<byte[]> submit(Call call) {
    byte[] body = call.body();
    try {
      return switch (call.kind()) {
        case EXECUTE ->
            keys().execute(KvMessages.MUTATIONS.decode(body)).thenApply(KvMessages.ANSWERS::encode);
        case ADD -> add(KvMessages.ADDITIONS.decode(body));
        case QUERY ->
            keys()
                .ask(KvMessages.QUERIES.decode(body), call.level())
                .thenApply(KvMessages.ANSWERS::encode);
        case SUBMIT ->
            call.machine().equals(StorePort.KEYS)
                ? transact(body)
                : store.port().submit(machine(call), body);
        case ASK -> store.port().ask(machine(call), body, call.level());
        case ASK_LEADER -> store.port().askLeader(machine(call), body);
        case NOTICE -> BriefWatch.answer(keys(), body, scheduler);
        case UNKNOWN -> refuse(ErrorCode.UNSUPPORTED, "the agent is older than this client");
      };
    } catch (MalformedFrame e) {
      return refuse(ErrorCode.INVALID_ARGUMENT, "the request cannot be read: " + e.reason());
    } catch (IllegalArgumentException e) {
      return refuse(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// In the store, or at etcd or ZooKeeper.
  KvStore keys() {
    return store.sharedKeyValues().store();
  }

  /// The answer is the sum, or empty when the store did not add.
  private CompletableFuture<byte[]> add(KvAddition addition) {
    return keys()
        .add(addition.key(), addition.amount())
        .thenApply(
            sum ->
                sum.isEmpty()
                    ? new byte[0]
                    : ByteBuffer.allocate(Long.BYTES).putLong(sum.getAsLong()).array());
  }

  private CompletableFuture<byte[]> transact(byte[] command) throws MalformedFrame {
    var _ = KvMessages.TRANSACTIONS.decode(command);
    return store.port().submit(StorePort.KEYS, command);
  }

  private static String machine(Call call) {
    String name = call.machine();
    return name.equals(QueueMachine.NAME) || name.equals(TopicMachine.NAME)
        ? name
        : MemberName.require("the name of a state machine", name);
  }

  private static CompletableFuture<byte[]> refuse(ErrorCode code, String sentence) {
    return CompletableFuture.failedFuture(new DcoreException(code, sentence));
  }
}
