package dev.dcore.node.context;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Runs tasks one at a time and in order, without a thread or a lock of its own: a caller that
/// finds it idle runs all tasks that come meanwhile. A task may add further tasks. Its owner bounds
/// their number. Thread-safe.
public final class Mailbox implements Executor {
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean running = new AtomicBoolean();
  private final Consumer<RuntimeException> onFailure;

  /// @param onFailure gets what a task throws, before the next task runs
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
