package dev.dcore.node.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Submits commands that must be undone if their caller never gets the result, such as taking a job
/// from a queue. Thread-safe.
///
/// A leader that has lost its majority keeps its log entries, and may commit them at any later
/// time. The caller therefore times out as usual, but this class keeps waiting for the store's
/// answer, and undoes the command if it took effect.
///
/// A command whose caller has timed out is *overdue*. While any command is overdue, new commands
/// are held back. This keeps commands from piling up during a long outage: only those sent before
/// the first timeout are in flight.
public final class UndoableCommands {
  /// Reverts a command that took effect after its caller had timed out. For example, a job that was
  /// taken too late reaches no worker, and must be returned to its queue.
  public interface Undo {
    boolean appliesTo(byte[] command);

    /// Reverts the command, and may block. Further undoable commands are held back until this
    /// method returns.
    void undo(byte[] command, byte[] result);
  }

  private static final Duration NO_TIMEOUT = Duration.ofNanos(Long.MAX_VALUE);

  private static final String TIMED_OUT =
      "no answer in time; check that a majority of the voters is running and can vote";

  private static final class Call {
    /// Submits the command with the original caller's access rights. The rights must be captured in
    /// advance, because a different thread sends the command if it was held back.
    final ScopedValue.CallableOp<CompletableFuture<byte[]>, RuntimeException> submit;

    final Consumer<byte[]> undo;
    final long startNanos;
    final CompletableFuture<byte[]> answer = new CompletableFuture<>();
    boolean sent;

    Call(
        ScopedValue.CallableOp<CompletableFuture<byte[]>, RuntimeException> submit,
        Consumer<byte[]> undo,
        long startNanos) {
      this.submit = submit;
      this.undo = undo;
      this.startNanos = startNanos;
    }
  }

  private final ReplicaClient replica;
  private final Scheduler scheduler;
  private final Map<String, Undo> undos = new ConcurrentHashMap<>();

  // The following fields, and the state of each call, are guarded by `this`.
  /// The calls whose callers are waiting, oldest first.
  private final SequencedSet<Call> pendingCalls = new LinkedHashSet<>();

  private int overdueCount;

  /// Whether the timeout timer is scheduled. One timer serves all calls, because a timer for each
  /// would slow down a busy worker.
  private boolean timerScheduled;

  UndoableCommands(ReplicaClient replica) {
    this.replica = replica;
    this.scheduler = replica.context().scheduler();
  }

  /// Registers how to undo a command of this state machine that takes effect after its caller has
  /// timed out. This also applies to commands from remote clients.
  public void undoIfLate(String machine, Undo undo) {
    undos.put(machine, undo);
  }

  boolean applies(String machine, byte[] command) {
    Undo undo = undos.get(machine);
    return undo != null && undo.appliesTo(command);
  }

  /// Begins to revert a command whose result cannot reach its remote caller.
  ///
  /// @return false if no undo applies to the command
  public boolean undo(String machine, byte[] command, byte[] result) {
    boolean applies = applies(machine, command);
    if (applies) {
      scheduler.execute(() -> Objects.requireNonNull(undos.get(machine)).undo(command, result));
    }
    return applies;
  }

  /// Submits a command to which an undo [#applies], or holds it back while another is overdue.
  CompletableFuture<byte[]> submit(String machine, byte[] command) {
    Undo undo = Objects.requireNonNull(undos.get(machine));
    byte[] request = LocalStorePort.tagWithMachine(machine, command);
    Call call =
        new Call(
            Pass.carried(() -> replica.submit(request, NO_TIMEOUT)),
            result -> undo.undo(command, result),
            scheduler.nanoTime());
    synchronized (this) {
      pendingCalls.add(call);
      if (!timerScheduled) {
        timerScheduled = true;
        scheduler.after(replica.timeout()).execute(this::onTimer);
      }
      if (overdueCount > 0) {
        return call.answer;
      }
      call.sent = true;
    }
    send(call);
    return call.answer;
  }

  private void send(Call call) {
    var _ = call.submit.call().whenComplete((result, failure) -> onAnswer(call, result, failure));
  }

  private void onAnswer(Call call, byte @Nullable [] result, @Nullable Throwable failure) {
    boolean inTime;
    synchronized (this) {
      inTime = pendingCalls.remove(call);
    }
    if (!inTime) {
      scheduler.execute(() -> onLateAnswer(call, result));
    } else if (failure == null) {
      call.answer.complete(result);
    } else {
      call.answer.completeExceptionally(failure);
    }
  }

  private void onLateAnswer(Call call, byte @Nullable [] result) {
    try {
      if (result != null) {
        call.undo.accept(result);
      }
    } finally {
      endOverdue().forEach(this::send);
    }
  }

  /// Records that an overdue command has finished. If it was the last one, returns the held-back
  /// calls, which must now be sent.
  private synchronized List<Call> endOverdue() {
    overdueCount--;
    List<Call> heldBack =
        pendingCalls.stream().filter(each -> overdueCount == 0 && !each.sent).toList();
    heldBack.forEach(each -> each.sent = true);
    return heldBack;
  }

  private void onTimer() {
    for (Call call : expire()) {
      ErrorCode code = call.sent ? ErrorCode.INDETERMINATE : ErrorCode.UNAVAILABLE;
      scheduler.execute(() -> call.answer.completeExceptionally(new GroupFailed(code, TIMED_OUT)));
    }
  }

  private synchronized List<Call> expire() {
    List<Call> expired = new ArrayList<>();
    while (!pendingCalls.isEmpty()) {
      Duration left =
          replica.timeout().minusNanos(scheduler.nanoTime() - pendingCalls.getFirst().startNanos);
      if (left.isPositive()) {
        scheduler.after(left).execute(this::onTimer);
        return expired;
      }
      Call call = pendingCalls.removeFirst();
      overdueCount += call.sent ? 1 : 0;
      expired.add(call);
    }
    timerScheduled = false;
    return expired;
  }
}
