package dev.dcore.kernel.internal.store.queue;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.AppliedMachine;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.UnknownQuery;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A test fixture that runs the queue state machine on its own state.
public final class Jobs {
  private static final long SECOND = 1_000_000_000;

  private final AppliedMachine<QueueCommand, QueueQuestion, QueueAnswer> machine =
      new AppliedMachine<>(
          QueueMachine.NAME,
          new QueueMachine(),
          QueueMessages.COMMANDS,
          QueueMessages.QUESTIONS,
          QueueMessages.ANSWERS);

  public QueueAnswer apply(double seconds, QueueCommand command) {
    return machine.apply(seconds, command);
  }

  long put(double seconds, String body, int attempts) {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    QueueCommand put = new QueueCommand.Put("q", "", bytes, 0, attempts);
    return ((QueueAnswer.Added) apply(seconds, put)).number();
  }

  /// @param time the visibility timeout, in seconds
  List<QueuedJob> take(double seconds, int max, long time) {
    QueueCommand take = new QueueCommand.Take("q", max, time * SECOND);
    return ((QueueAnswer.Taken) apply(seconds, take)).jobs();
  }

  boolean ack(double seconds, QueuedJob job) {
    return changed(seconds, new QueueCommand.Ack("q", job.number(), job.taken())) > 0;
  }

  int changed(double seconds, QueueCommand command) {
    return ((QueueAnswer.Changed) apply(seconds, command)).jobs();
  }

  Applied.Executed execute(double seconds, byte[] command) throws Exception {
    Operation execute = Operation.Execute.once(NamedMachines.request(QueueMachine.NAME, command));
    byte[] entry = new ReplicatedEntry((long) (seconds * SECOND), execute).encode();
    return (Applied.Executed) machine.state().apply(machine.state().position() + 1, entry);
  }

  public void allow(int storeVersion) {
    machine.allow(storeVersion);
  }

  Companion leader() {
    return machine.leader();
  }

  /// Returns how many records the state machine has stored.
  int storedKeys() {
    KeyRange own = KeyRange.ofPrefix(Bytes.utf8("m" + QueueMachine.NAME + "/"));
    return machine.state().reader().list(own, Integer.MAX_VALUE, Order.ASCENDING).size();
  }

  long heldBytes() {
    return machine.state().reader().heldBytes();
  }

  /// @param storeVersion the store version that the leader enables before the command is checked
  Refusal refusalAt(int storeVersion, QueueCommand command) throws Exception {
    return refusalAt(storeVersion, QueueMessages.COMMANDS.encode(command));
  }

  Refusal refusalAt(int storeVersion, byte[] command) throws Exception {
    allow(storeVersion);
    return new QueueMachine().codedRefusal(command, machine.state().reader());
  }

  List<String> failures(long job) throws Exception {
    return ask(new QueueQuestion.Failures("q", List.of(job)), QueueAnswer.Failures.class)
        .failures()
        .stream()
        .map(QueueAnswer.Failures.Failure::text)
        .toList();
  }

  /// Puts a job and returns the time in the notice that a waiting worker receives.
  long noticeOfPut(long nowNanos, long delayNanos) throws Exception {
    Companion companion =
        new NamedMachines(
                new KvMachine(StoreLimits.DEFAULT),
                new TreeMap<>(Map.of(QueueMachine.NAME, new QueueMachine())))
            .companion();
    byte[] watch = NamedMachines.request(QueueMachine.NAME, Bytes.utf8("q"));
    var _ = companion.watch(1, watch, machine.state().reader());
    byte[] put = QueueMessages.COMMANDS.encode(new QueueCommand.Put("q", "", watch, delayNanos, 1));
    Operation execute = Operation.Execute.once(NamedMachines.request(QueueMachine.NAME, put));
    byte[] entry = new ReplicatedEntry(nowNanos, execute).encode();
    companion.applied(0, machine.state().apply(machine.state().position() + 1, entry));
    return Bytes.getLong(companion.take(1).getFirst(), 0);
  }

  void beginEra(long position) {
    machine.state().beginEra(position, new TreeMap<>());
  }

  <A extends QueueAnswer> A ask(QueueQuestion question, Class<A> type) {
    return machine.ask(question, type);
  }

  byte[] query(byte[] question) throws UnknownQuery {
    return machine.state().query(NamedMachines.request(QueueMachine.NAME, question));
  }

  String refusal(QueueCommand command, long heldBytesMax) {
    return machine.refusal(command, heldBytesMax);
  }
}
