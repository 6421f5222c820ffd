package dev.dcore.kernel.queue;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.AppliedMachine;
import dev.dcore.kernel.store.NamedMachines;
import dev.dcore.kernel.store.Operation;
import dev.dcore.kernel.store.ReplicatedEntry;
import dev.dcore.kernel.store.UnknownQuery;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;

/// Queues in a state of its own.
final class Jobs {
  private static final long SECOND = 1_000_000_000;

  private final AppliedMachine<QueueCommand, QueueQuestion, QueueAnswer> machine =
      new AppliedMachine<>(
          QueueMachine.NAME,
          new QueueMachine(),
          QueueMessages.COMMANDS,
          QueueMessages.QUESTIONS,
          QueueMessages.ANSWERS);

  QueueAnswer apply(double seconds, QueueCommand command) {
    return machine.apply(seconds, command);
  }

  long put(double seconds, String body, int attempts) {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    QueueCommand put = new QueueCommand.Put("q", "", bytes, 0, attempts);
    return ((QueueAnswer.Added) apply(seconds, put)).number();
  }

  /// @param time for which they are taken, in seconds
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

  int changed(double seconds, QueueCancellation command) {
    byte[] request =
        NamedMachines.request(QueueMachine.NAME, QueueMessages.CANCELLATIONS.encode(command));
    byte[] entry =
        new ReplicatedEntry((long) (seconds * SECOND), Operation.Execute.once(request)).encode();
    try {
      Applied applied = machine.state().apply(machine.state().position() + 1, entry);
      byte[] answer = ((Applied.Executed) applied).result();
      return ((QueueAnswer.Changed) QueueMessages.ANSWERS.decode(answer)).jobs();
    } catch (Exception e) {
      throw new AssertionError(command.toString(), e);
    }
  }

  /// @param storeVersion what the leader allows first
  Refusal refusal(QueueCancellation command, int storeVersion) throws Exception {
    byte[] entry = new ReplicatedEntry(0, new Operation.AllowVersion(storeVersion)).encode();
    var _ = machine.state().apply(machine.state().position() + 1, entry);
    return new QueueMachine()
        .codedRefusal(QueueMessages.CANCELLATIONS.encode(command), machine.state().reader());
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
