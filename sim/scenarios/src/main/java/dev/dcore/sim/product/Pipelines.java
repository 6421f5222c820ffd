package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Dcore;
import dev.dcore.node.JobQueue;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.KeyValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Checks the order of pipelined writes. One thread on each node issues writes without waiting for
/// their results. The acknowledged writes must take effect in the order of the calls, so the
/// revisions, job numbers and message numbers that they return must increase.
final class Pipelines implements FeatureWorkload {
  /// The maximum number of calls in one round. It is chosen so that a round, including its pauses,
  /// can last about as long as a leader election.
  private static final int CALLS_MAX = 16;

  /// An oversized key. The leader rejects it, which leaves a gap among the writes in flight.
  private static final byte[] LONG_KEY = new byte[StoreLimits.DEFAULT.keyBytesMax() + 1];

  /// A write in flight.
  ///
  /// @param numberKind the kind of number that the write returns, such as a revision. Only numbers
  ///   of the same kind are compared
  private record Call(String numberKind, CompletableFuture<Long> number) {}

  private record Handles(KeyValues keys, JobQueue<Integer> queue, KeptTopic<Integer> topic) {}

  @Override
  public ApplicationRun start(Load load) {
    String name = "pipeline-" + load.incarnation.name;
    Handles handles =
        new Handles(
            load.node().keyValues().bytes(),
            load.node().queue(name, Integer.class),
            load.node().durableTopic(name, Integer.class));
    load.repeat("pipeline writes", 600, () -> round(load, handles));
    return () -> {};
  }

  private static boolean round(Load load, Handles handles)
      throws DcoreException, InterruptedException {
    List<Call> calls = new ArrayList<>();
    for (long left = load.random.between(2, CALLS_MAX); left > 0; left--) {
      if (load.sometimes(0.05)) {
        var _ = handles.keys.put(LONG_KEY, new byte[0]);
      }
      calls.add(call(load, handles, calls.size()));
      if (load.random.chance(0.5)) {
        Thread.sleep(load.millis(0, 400));
      }
    }
    checkOrder(load.incarnation, calls);
    long _ = Dcore.await(handles.queue.deleteAll()); // This queue has no worker to drain it.
    return true;
  }

  private static Call call(Load load, Handles handles, int index) {
    byte[] key = Bytes.utf8("pipeline/" + load.incarnation.name);
    byte[] value = Bytes.ofLong(index);
    var transaction = new KvMutation.Txn(List.of(), List.of(new KvOp.Put(key, value)), List.of());
    return switch (load.random.below(5)) {
      case 0 -> new Call("job number", handles.queue.put(index));
      case 1 -> new Call("message number", handles.topic.publish(index));
      case 2 ->
          new Call("revision", handles.keys.transact(transaction).thenApply(KvAnswer::revision));
      case 3 -> {
        var swap = handles.keys.compareAndSet(key, Bytes.ofLong(index - 1L), value);
        yield new Call("revision", swap.thenApply(KvAnswer::revision));
      }
      default -> new Call("revision", handles.keys.put(key, value).thenApply(KvAnswer::revision));
    };
  }

  /// Waits for all calls, and checks that the successful calls got increasing numbers.
  ///
  /// @throws DcoreException the last failure, if any call failed
  private static void checkOrder(Incarnation incarnation, List<Call> calls)
      throws DcoreException, InterruptedException {
    Map<String, Long> latest = new TreeMap<>();
    DcoreException failure = null;
    for (Call call : calls) {
      try {
        long number = Dcore.await(call.number);
        long previousNumber = latest.getOrDefault(call.numberKind, Long.MIN_VALUE);
        check(
            number > previousNumber,
            "a write of %s got %s %d, so it overtakes an earlier write, which got %d",
            incarnation,
            call.numberKind,
            number,
            previousNumber);
        latest.put(call.numberKind, number);
      } catch (DcoreException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}
