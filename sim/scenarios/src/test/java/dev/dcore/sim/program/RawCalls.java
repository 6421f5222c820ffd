package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;

import dev.dcore.kernel.internal.store.KvAddition;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.LargePut;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.StoreTransaction;
import dev.dcore.kernel.internal.store.limiter.LimiterMachine;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages;
import dev.dcore.kernel.internal.store.limiter.Rate;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.kernel.internal.store.queue.QueueMessages;
import dev.dcore.kernel.internal.store.queue.QueueQuestion;
import dev.dcore.kernel.internal.store.topic.TopicCommand;
import dev.dcore.kernel.internal.store.topic.TopicMachine;
import dev.dcore.kernel.internal.store.topic.TopicMessages;
import dev.dcore.kernel.internal.store.topic.TopicQuestion;
import dev.dcore.kernel.internal.store.watch.WatchMessages;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.remote.CallFrames.Call;
import dev.dcore.node.internal.remote.CallFrames.Kind;
import dev.dcore.node.internal.store.StorePort;
import java.util.ArrayList;
import java.util.List;

/// Samples of every call that a Java client can send, all using the same name and lease.
final class RawCalls {
  private static final long SECOND = 1_000_000_000L;
  private static final byte[] VALUE = utf8("value");
  private static final KvMutation.Txn NO_KEYS = new KvMutation.Txn(List.of(), List.of(), List.of());

  /// @param request the decoded payload of the call
  record Sample(Object request, Call call) {
    boolean reads() {
      return switch (call.kind()) {
        case QUERY, ASK, NOTICE -> true;
        case ASK_LEADER -> List.of(QueueMachine.NAME, LimiterMachine.NAME).contains(call.machine());
        case EXECUTE, ADD, SUBMIT, FENCE, UNKNOWN -> false;
      };
    }

    /// Whether the call refers to no name, so that only a role can authorize it.
    boolean needsRole() {
      return request instanceof KvMutation.Compact
          || request instanceof KvMutation.ExpireLease
          || request instanceof QueueQuestion.Queues
          || request instanceof TopicQuestion.Topics;
    }

    @Override
    public String toString() {
      return call.kind() + " " + request;
    }
  }

  private final List<Sample> all = new ArrayList<>();

  private RawCalls() {}

  static List<Sample> of(String name, long lease) {
    RawCalls calls = new RawCalls();
    calls.keys(utf8(name), lease);
    calls.queues(name);
    calls.topics(name);
    calls.limiters(name);
    calls.command(name, name, VALUE);
    calls.add(name, Kind.ASK, name, VALUE);
    calls.add(name, Kind.ASK_LEADER, name, VALUE);
    return calls.all;
  }

  private void keys(byte[] key, long lease) {
    KeyRange range = KeyRange.ofPrefix(key);
    for (KvOp step :
        List.of(
            new KvOp.Put(key, VALUE),
            new KvOp.Get(key),
            new KvOp.Scan(range, 1, false),
            new KvOp.Delete(range))) {
      transaction(step, new KvMutation.Txn(List.of(), List.of(step), List.of()));
      transaction(step, new KvMutation.Txn(List.of(), List.of(), List.of(step)));
    }
    KvCompare compare = KvCompare.exists(key);
    transaction(compare, new KvMutation.Txn(List.of(compare), List.of(), List.of()));
    for (KvMutation each :
        List.of(
            new KvOp.Put(key, VALUE, lease),
            LargePut.of(key, VALUE, true),
            new KvMutation.PutForTime(key, VALUE, SECOND),
            KvOp.Delete.of(key),
            new KvMutation.DeletePart(range, 1),
            new KvMutation.GrantLease(lease, SECOND),
            new KvMutation.EndLeasePart(lease, 0, 1),
            new KvMutation.RevokeLease(lease),
            new KvMutation.ExpireLease(lease, 1),
            new KvMutation.Compact(1))) {
      add(each, Kind.EXECUTE, "", KvMessages.MUTATIONS.encode(each));
    }
    KvAddition addition = new KvAddition(key, 1);
    add(addition, Kind.ADD, "", KvMessages.ADDITIONS.encode(addition));
    for (KvQuery each :
        List.of(
            new KvQuery.Get(key, 0),
            new KvQuery.Scan(range, 1, false, 0),
            new KvQuery.Predecessor(range, Long.MAX_VALUE),
            new KvQuery.Leases(0, 1_000))) {
      add(each, Kind.QUERY, "", KvMessages.QUERIES.encode(each));
    }
    KvWatch watch = new KvWatch(range, 1);
    add(watch, Kind.NOTICE, "", WatchMessages.WATCHES.encode(watch));
  }

  private void queues(String name) {
    for (QueueCommand each :
        List.of(
            new QueueCommand.Put(name, "", VALUE, 0, 1),
            new QueueCommand.KeyedPut(new QueueCommand.Put(name, "", VALUE, 0, 1), "key", 0),
            new QueueCommand.PutAll(name, List.of(VALUE, VALUE), 0, 1, ""),
            new QueueCommand.Take(name, 1, SECOND),
            new QueueCommand.Ack(name, 1, 1),
            new QueueCommand.Release(name, 1, 1, 0),
            new QueueCommand.Fail(name, 1, 1, 0, "why"),
            new QueueCommand.Extend(name, 1, 1, SECOND),
            new QueueCommand.Retry(name, 0),
            new QueueCommand.Delete(name, 1),
            new QueueCommand.GiveBack(name, 1, 1, 0),
            new QueueCommand.Clear(name, Long.MAX_VALUE))) {
      command(each, QueueMachine.NAME, QueueMessages.COMMANDS.encode(each));
    }
    for (QueueQuestion each :
        List.of(
            new QueueQuestion.Jobs(name, false, new byte[0], 1),
            new QueueQuestion.Failures(name, List.of(1L)),
            new QueueQuestion.Queues("", 1, false))) {
      add(each, Kind.ASK, QueueMachine.NAME, QueueMessages.QUESTIONS.encode(each));
      add(each, Kind.ASK_LEADER, QueueMachine.NAME, QueueMessages.QUESTIONS.encode(each));
    }
  }

  private void topics(String name) {
    for (TopicCommand each :
        List.of(
            new TopicCommand.Publish(name, 1, List.of(VALUE)),
            new TopicCommand.Follow(name, "reader", 0, 0, 0),
            new TopicCommand.Ack(name, "reader", 1, 1),
            new TopicCommand.Move(name, "reader", 1),
            new TopicCommand.Skip(name, "reader", 1),
            new TopicCommand.Keep(name, 0, 0),
            new TopicCommand.Trim(name),
            new TopicCommand.Delete(name, ""))) {
      command(each, TopicMachine.NAME, TopicMessages.COMMANDS.encode(each));
    }
    for (TopicQuestion each :
        List.of(
            new TopicQuestion.Messages(name, 1),
            new TopicQuestion.Find(name, 0),
            new TopicQuestion.Topics(""))) {
      add(each, Kind.ASK, TopicMachine.NAME, TopicMessages.QUESTIONS.encode(each));
    }
  }

  private void limiters(String name) {
    Rate rate = new Rate(1, 1);
    for (LimiterMessages.Command each :
        List.of(
            new LimiterMessages.Take(name, rate, 1, 0),
            new LimiterMessages.Charge(name, rate),
            new LimiterMessages.SetRate(name, rate),
            new LimiterMessages.Reset(name))) {
      command(each, LimiterMachine.NAME, LimiterMessages.COMMANDS.encode(each));
    }
    var peek = new LimiterMessages.Peek(name, rate);
    add(peek, Kind.ASK_LEADER, LimiterMachine.NAME, LimiterMessages.QUESTIONS.encode(peek));
  }

  /// Adds the key transaction both on its own and wrapped in a `StoreTransaction`.
  private void transaction(Object request, KvMutation.Txn keys) {
    add(request, Kind.EXECUTE, "", KvMessages.MUTATIONS.encode(keys));
    submit(request, new StoreTransaction(keys, List.of()));
  }

  /// Adds the command both on its own and as a step of a transaction.
  private void command(Object request, String machine, byte[] body) {
    add(request, Kind.SUBMIT, machine, body);
    var step = new StoreTransaction.Step(NamedMachines.request(machine, body), new byte[0]);
    submit(request, new StoreTransaction(NO_KEYS, List.of(step)));
  }

  private void submit(Object request, StoreTransaction transaction) {
    add(request, Kind.SUBMIT, StorePort.KEYS, KvMessages.TRANSACTIONS.encode(transaction));
  }

  private void add(Object request, Kind kind, String machine, byte[] body) {
    all.add(new Sample(request, new Call(kind, ReadLevel.LINEARIZABLE, machine, body)));
  }
}
