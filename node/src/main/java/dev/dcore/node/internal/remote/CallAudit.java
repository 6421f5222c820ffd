package dev.dcore.node.internal.remote;

import dev.dcore.io.coordinators.FenceComparisons;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.StoreTransaction;
import dev.dcore.kernel.internal.store.limiter.LimiterMachine;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.kernel.internal.store.queue.QueueMessages;
import dev.dcore.kernel.internal.store.queue.QueueQuestion;
import dev.dcore.kernel.internal.store.topic.TopicCommand;
import dev.dcore.kernel.internal.store.topic.TopicMachine;
import dev.dcore.kernel.internal.store.topic.TopicMessages;
import dev.dcore.kernel.internal.store.topic.TopicQuestion;
import dev.dcore.kernel.internal.store.watch.WatchMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.node.internal.audit.Actor;
import dev.dcore.node.internal.audit.AuditEntry;
import dev.dcore.node.internal.audit.AuditLog;
import dev.dcore.node.internal.remote.CallFrames.Call;
import dev.dcore.node.internal.remote.CallFrames.Reply;
import dev.dcore.node.internal.store.StorePort;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Writes the audit log entries for one [CallStream]. It decodes each binary call to find its
/// operation and the keys, queues or topics that it touches. Never blocks.
final class CallAudit {
  private final AuditLog log;
  private final Actor actor;

  /// Maps each lease revocation in flight to its unfinished audit entry. Two calls never collide as
  /// keys, because `Call.equals` compares the body arrays by identity.
  private final Map<Call, AuditEntry> pendingRevocations = new ConcurrentHashMap<>();

  CallAudit(AuditLog log, Actor actor) {
    this.log = log;
    this.actor = actor;
  }

  /// Remembers which keys a lease revocation is about to delete; see [AuditEntry#revokes].
  void onRevoking(Call call, @Nullable List<byte[]> keys) {
    pendingRevocations.put(call, new AuditEntry("write", true).revokes(keys));
  }

  /// Records a finished call if it was a write, or if it was a read that was denied.
  void onEnded(Call call, Reply reply) {
    AuditEntry revocationEntry =
        pendingRevocations.isEmpty() ? null : pendingRevocations.remove(call);
    ErrorCode failure = reply.code();
    boolean writes = call.kind().writes();
    // Skip reads unless they were denied. Also skip a successful write if the log is configured to
    // count such writes instead of recording them. `countsClientWrite` does that counting.
    if (writes ? failure == null && log.countsClientWrite() : !AuditEntry.isDenial(failure)) {
      return;
    }
    AuditEntry entry =
        revocationEntry != null
            ? revocationEntry
            : new AuditEntry(writes ? "write" : "read", writes);
    if (failure != null) {
      entry.failed(failure);
    }
    try {
      if (writes && call.machine().equals(QueueMachine.NAME) && QueueMessages.isTake(call.body())) {
        var take = (QueueCommand.Take) QueueMessages.COMMANDS.decode(call.body());
        take.ack().ifPresent(ack -> recordAck(ack, failure));
      }
      describe(entry, call, failure == null ? reply.body() : null);
    } catch (MalformedFrame | IllegalArgumentException _) {
      // Log whatever was decoded before the error.
    }
    if (entry.isNotable()) {
      log.record(actor, entry);
    }
  }

  /// Records a job acknowledgement that was piggybacked on a request for the next job. It gets its
  /// own audit entry, as if it were a separate call.
  private void recordAck(QueueCommand.Ack ack, @Nullable ErrorCode failure) {
    AuditEntry entry = new AuditEntry(operation("queue.", ack), true).name(ack.queue());
    log.record(actor, failure == null ? entry : entry.failed(failure));
  }

  /// Records that the stream has ended because its token is no longer valid.
  void onRefused(ErrorCode code) {
    log.record(actor, new AuditEntry("call", false).failed(code));
  }

  /// Fills in the entry's operation and the names that the call touches.
  ///
  /// @param answer the encoded response, or null if the call failed
  private static void describe(AuditEntry entry, Call call, byte @Nullable [] answer)
      throws MalformedFrame {
    byte[] body = call.body();
    switch (call.kind()) {
      case EXECUTE ->
          mutation(
              entry,
              FenceComparisons.original(KvMessages.MUTATIONS.decode(body), call.fence()),
              decodeKvAnswer(answer));
      case ADD -> {
        entry.operation("kv.add").name(KvMessages.ADDITIONS.decode(body).key());
        if (answer != null && answer.length == 0) {
          entry.unchanged();
        }
      }
      case QUERY -> query(entry, KvMessages.QUERIES.decode(body));
      case NOTICE -> entry.operation("kv.watch").name(WatchMessages.WATCHES.decode(body).range());
      case SUBMIT -> describeCommand(entry, call.machine(), body, answer);
      case ASK, ASK_LEADER -> describeMachineQuery(entry, call.machine(), body);
      case FENCE, UNKNOWN -> {}
    }
  }

  private static @Nullable KvAnswer decodeKvAnswer(byte @Nullable [] answer) throws MalformedFrame {
    return answer == null ? null : KvMessages.ANSWERS.decode(answer);
  }

  /// Describes a key-value write in the entry.
  ///
  /// @param answer the store's response, or null if there is none
  static void mutation(AuditEntry entry, KvMutation mutation, @Nullable KvAnswer answer) {
    if (answer instanceof KvAnswer.Failed failed) {
      entry.failed(failed.failure().code());
    } else if (answer instanceof KvAnswer.Revoked revoked) {
      entry.revoked(revoked.keys());
    }
    switch (mutation) {
      case KvOp.Put put -> entry.operation("kv.put").name(put.key()).lease(put.lease());
      case KvMutation.PutForTime put -> entry.operation("kv.put").name(put.key());
      case KvOp.Delete delete -> entry.operation("kv.delete").name(delete.range());
      case KvMutation.DeletePart part -> entry.operation("kv.delete").name(part.range());
      case KvMutation.Txn txn -> describeTransaction(entry, txn, answer, false);
      case KvMutation.GrantLease grant ->
          describeLease(
              entry,
              "grant",
              answer instanceof KvAnswer.Granted granted ? granted.lease() : grant.lease());
      case KvMutation.RevokeLease revoke -> describeLease(entry, "revoke", revoke.lease());
      case KvMutation.ExpireLease expire -> describeLease(entry, "revoke", expire.lease());
      case KvMutation.EndLeasePart part -> describeLease(entry, "revoke", part.lease());
      case KvMutation.Compact _ -> entry.operation("kv.compact");
    }
  }

  private static void describeLease(AuditEntry entry, String verb, long lease) {
    entry.operation("lease." + verb).name(Long.toString(lease));
  }

  /// Records the keys that a transaction wrote. If there is no result, records all keys that the
  /// transaction mentions.
  ///
  /// @param hasSteps whether the transaction includes commands for other state machines, such as
  ///   queues. These run only if its comparisons hold.
  private static void describeTransaction(
      AuditEntry entry, KvMutation.Txn txn, @Nullable KvAnswer answer, boolean hasSteps) {
    entry.operation("kv.txn");
    if (answer instanceof KvAnswer.Decided decided) {
      List<KvOp> writes =
          (decided.succeeded() ? txn.then() : txn.otherwise())
              .stream().filter(KvMutation.class::isInstance).toList();
      writes.forEach(step -> describeStep(entry, step));
      if (writes.isEmpty() && !(hasSteps && decided.succeeded())) {
        entry.unchanged();
      }
    } else {
      txn.then().forEach(step -> describeStep(entry, step));
      txn.otherwise().forEach(step -> describeStep(entry, step));
      txn.compares().forEach(compare -> entry.name(compare.key()));
    }
  }

  private static void describeStep(AuditEntry entry, KvOp step) {
    switch (step) {
      case KvOp.Put put -> entry.name(put.key()).lease(put.lease());
      case KvOp.Delete delete -> entry.name(delete.range());
      case KvOp.Get get -> entry.name(get.key());
      case KvOp.Scan scan -> entry.name(scan.range());
    }
  }

  static void query(AuditEntry entry, KvQuery query) {
    switch (query) {
      case KvQuery.Get get -> entry.operation("kv.get").name(get.key());
      case KvQuery.Scan scan -> entry.operation("kv.list").name(scan.range());
      case KvQuery.Predecessor predecessor -> entry.operation("kv.list").name(predecessor.range());
      case KvQuery.Leases _ -> entry.operation("lease.list");
    }
  }

  private static void describeCommand(
      AuditEntry entry, String machine, byte[] body, byte @Nullable [] answer)
      throws MalformedFrame {
    if (machine.equals(StorePort.KEYS)) {
      StoreTransaction storeTxn = KvMessages.TRANSACTIONS.decode(body);
      KvAnswer decision = decodeKvAnswer(answer);
      if (decision instanceof KvAnswer.Failed failed) {
        entry.failed(failed.failure().code());
      }
      describeTransaction(entry, storeTxn.keys(), decision, !storeTxn.steps().isEmpty());
      if (!(decision instanceof KvAnswer.Decided)) {
        storeTxn.listed().forEach(listed -> entry.name(listed.range()));
      }
      if (!(decision instanceof KvAnswer.Decided decided) || decided.succeeded()) {
        for (StoreTransaction.Step step : storeTxn.steps()) {
          // Split the step into the target state machine's name and its command.
          var request = NamedMachines.addressee(step.command());
          if (!request.getKey().equals(StorePort.KEYS)) {
            describeCommand(entry, request.getKey(), request.getValue(), null);
          }
        }
        entry.operation("kv.txn");
      }
    } else if (machine.equals(QueueMachine.NAME)) {
      describeQueueCommand(entry, body, answer);
    } else if (machine.equals(TopicMachine.NAME)) {
      TopicCommand command = TopicMessages.COMMANDS.decode(body);
      entry.operation(operation("topic.", command)).name(command.topic());
    } else if (machine.equals(LimiterMachine.NAME)) {
      describeLimiterCommand(entry, LimiterMessages.COMMANDS.decode(body));
    } else {
      entry.operation("machine.submit").name(machine);
    }
  }

  private static void describeLimiterCommand(AuditEntry entry, LimiterMessages.Command command) {
    entry.name(command.name());
    if (command instanceof LimiterMessages.SetRate(_, var rate)) {
      entry.operation("limiter.set");
      entry.detail("rate", rate.permitsPerSecond()).detail("burst", rate.burst());
    } else {
      entry.operation(
          command instanceof LimiterMessages.Reset ? "limiter.reset" : "limiter.acquire");
    }
  }

  private static void describeQueueCommand(AuditEntry entry, byte[] body, byte @Nullable [] answer)
      throws MalformedFrame {
    QueueCommand command = QueueMessages.COMMANDS.decode(body);
    boolean adds = command instanceof QueueCommand.Addition;
    entry.operation(adds ? "queue.put" : operation("queue.", command)).name(command.queue());
    if (command instanceof QueueCommand.PutAll all) {
      entry.detail("jobs", all.bodies().size());
    }
    // Mark a `Take` command that returned no jobs as a no-op. Idle workers poll with this command
    // constantly, and would otherwise flood the log.
    if (command instanceof QueueCommand.Take
        && answer != null
        && QueueMessages.ANSWERS.decode(answer) instanceof QueueAnswer.Taken taken
        && taken.jobs().isEmpty()) {
      entry.unchanged();
    }
  }

  private static void describeMachineQuery(AuditEntry entry, String machine, byte[] body)
      throws MalformedFrame {
    if (machine.equals(QueueMachine.NAME)) {
      entry.operation("queue.read");
      switch (QueueMessages.QUESTIONS.decode(body)) {
        case QueueQuestion.Jobs jobs -> entry.name(jobs.queue());
        case QueueQuestion.Failures failures -> entry.name(failures.queue());
        case QueueQuestion.Queues _ -> {}
      }
    } else if (machine.equals(TopicMachine.NAME)) {
      entry.operation("topic.read");
      switch (TopicMessages.QUESTIONS.decode(body)) {
        case TopicQuestion.Messages messages -> entry.name(messages.topic());
        case TopicQuestion.Find find -> entry.name(find.topic());
        case TopicQuestion.Topics _ -> {}
      }
    } else if (machine.equals(LimiterMachine.NAME)) {
      entry.operation("limiter.read").name(LimiterMessages.QUESTIONS.decode(body).name());
    } else {
      entry.operation("machine.ask").name(machine);
    }
  }

  private static String operation(String subject, Object command) {
    return subject + command.getClass().getSimpleName().toLowerCase(Locale.ROOT);
  }
}
