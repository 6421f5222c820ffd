package dev.dcore.node.internal.context;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// An executor that runs tasks one at a time and in order, without a thread or lock of its own. If
/// no task is running, the submitting thread runs its task, and then all tasks submitted in the
/// meantime. A task may submit further tasks. The queue is unbounded, so callers must limit the
/// number of tasks. Thread-safe.
public final class Mailbox implements Executor {
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean running = new AtomicBoolean();
  private final Consumer<RuntimeException> onFailure;

  /// Creates a mailbox. If a task throws, `onFailure` is called with the exception before the next
  /// task runs.
  public Mailbox(Consumer<RuntimeException> onFailure) {
    this.onFailure = onFailure;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    while (!tasks.isEmpty() && running.compareAndSet(false, true)) {
      try {
        for (Runnable next = tasks.poll(); next != null; next = tasks.poll()) {
          next.run();
        }
      } catch (RuntimeException e) {
        onFailure.accept(e);
      } finally {
        running.set(false);
      }
    }
  }
}
