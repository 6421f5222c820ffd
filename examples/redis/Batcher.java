import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.ReplicatedMachine;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;

/// Sends what all connections ask for while the last batch is under way as the next one: one
/// entry of the log for many writes, and one question for many reads. Confined to the event loop.
final class Batcher {
  /// Receiver of the answers to runs.
  interface Asker {
    /// @param executed how many calls of the run; the others have to be asked for again
    /// @param answer has their replies there
    void answered(int executed, byte[] answer, int from, int length);

    /// None of them was executed, or it is not known.
    void failed(String error);
  }

  private record Sent(Asker asker, Batch.Run run) {}

  /// Reads, or writes.
  private final class Lane {
    private final boolean writes;
    private final Deque<Sent> waiting = new ArrayDeque<>();
    private int underWay;

    Lane(boolean writes) {
      this.writes = writes;
    }

    void send() {
      // One at a time: fewer and larger batches take less of the processors and the disks.
      if (underWay == 0 && !waiting.isEmpty()) {
        List<Sent> taken = new ArrayList<>();
        Reply batch = begin(0);
        do {
          Sent next = waiting.remove();
          taken.add(next);
          next.run.write(batch);
        } while (!waiting.isEmpty() && batch.size() + waiting.peek().run.bytes() < BYTES_MAX);
        send(taken, batch.toBytes());
      }
    }

    private void send(List<Sent> taken, byte[] batch) {
      underWay++;
      CompletableFuture<byte[]> answer = writes ? machine.submit(batch) : machine.askLeader(batch);
      answer.whenComplete(
          (bytes, failure) ->
              loop.execute(
                  () -> {
                    underWay--;
                    if (failure == null) {
                      answered(taken, bytes);
                    } else {
                      failed(taken, failure);
                    }
                    schedule();
                  }));
    }

    private void failed(List<Sent> taken, Throwable failure) {
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      String why = String.valueOf(cause.getMessage());
      boolean full = ErrorCode.of(cause) == ErrorCode.STORE_FULL;
      if (full && taken.size() > 1) {
        // Some may take no memory.
        for (Sent each : taken) {
          Reply batch = begin(0);
          each.run.write(batch);
          send(List.of(each), batch.toBytes());
        }
        return;
      }
      boolean unknown = writes && (!(cause instanceof GroupFailed group) || group.indeterminate());
      String error =
          full
              ? RedisMachine.FULL
              : unknown
                  ? "UNKNOWN it is not known whether the command was executed: " + why
                  : "TRYAGAIN the command was not executed: " + why;
      taken.forEach(each -> each.asker.failed(error));
    }
  }

  /// Of an entry of the log, whose limit counts the name of the state machine as well.
  private static final int BYTES_MAX = 760 << 10;

  private final ReplicatedMachine machine;
  private final EventLoop loop;
  private final Lane reads = new Lane(false);
  private final Lane writes = new Lane(true);
  private boolean scheduled;
  private boolean removalsRecorded;

  Batcher(ReplicatedMachine machine, EventLoop loop) {
    this.machine = machine;
    this.loop = loop;
  }

  private static Reply begin(long now) {
    return Batch.begin(System.currentTimeMillis(), ThreadLocalRandom.current().nextLong(), now);
  }

  void ask(Asker asker, Batch.Run run, boolean write) {
    (write ? writes : reads).waiting.add(new Sent(asker, run));
    schedule();
  }

  /// Runs `next` once the state records removals, which WATCH needs for absent keys. If the store
  /// refuses, as while voters run an earlier version, `next` runs all the same, and the next call
  /// tries again.
  void withRemovalsRecorded(Runnable next) {
    if (removalsRecorded) {
      next.run();
      return;
    }
    machine
        .submit(RedisMachine.RECORD_REMOVALS)
        .whenCompleteAsync(
            (_, failure) -> {
              removalsRecorded |= failure == null;
              next.run();
            },
            loop);
  }

  /// After all connections that have something to read have been read.
  private void schedule() {
    if (!scheduled) {
      scheduled = true;
      loop.execute(
          () -> {
            scheduled = false;
            reads.send();
            writes.send();
          });
    }
  }

  private void answered(List<Sent> taken, byte[] answer) {
    ByteBuffer in = ByteBuffer.wrap(answer);
    long now = in.getLong();
    for (Sent each : taken) {
      int executed = in.getInt();
      int length = in.getInt();
      if (executed == Batch.TOO_LARGE) {
        askNear(each, now);
      } else {
        each.asker.answered(executed, answer, in.position(), length);
      }
      in.position(in.position() + length);
    }
  }

  /// A reply that is too large to travel comes from the replica of this node.
  private void askNear(Sent sent, long now) {
    Reply batch = begin(now);
    new Batch.Run(false, sent.run.typed(), List.of(), sent.run.calls().subList(0, 1)).write(batch);
    machine
        .query(batch.toBytes(), ReadLevel.FOLLOWER)
        .whenComplete(
            (bytes, failure) ->
                loop.execute(
                    () -> {
                      if (failure == null) {
                        answered(List.of(sent), bytes);
                      } else {
                        reads.failed(List.of(sent), failure);
                      }
                    }));
  }
}
