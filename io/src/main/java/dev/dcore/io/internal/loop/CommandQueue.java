package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.net.Loop;
import dev.dcore.kernel.internal.ports.RuntimeInput;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Passes users' commands to the event loop in order, a limited number in each iteration. A large
/// batch would otherwise delay the loop's sockets, timers and disk until its last command.
/// Thread-safe.
final class CommandQueue {
  /// This many commands take the loop a few milliseconds, and fill the store client's window.
  private static final int POSTED_MAX = 2_048;

  private final Loop loop;
  private final Consumer<RuntimeInput> step;
  private final Queue<RuntimeInput> waiting = new ConcurrentLinkedQueue<>();

  /// The loop has a task for each of these commands, up to [#POSTED_MAX].
  private final AtomicInteger size = new AtomicInteger();

  private final Runnable runNext = this::runNext;

  CommandQueue(Loop loop, Consumer<RuntimeInput> step) {
    this.loop = loop;
    this.step = step;
  }

  int size() {
    return size.get();
  }

  /// @return false if the loop has stopped
  boolean add(RuntimeInput input) {
    waiting.add(input);
    return size.incrementAndGet() > POSTED_MAX || loop.later(runNext);
  }

  private void runNext() {
    RuntimeInput next = waiting.remove();
    if (size.decrementAndGet() >= POSTED_MAX) {
      try {
        var _ = loop.schedule(0, runNext); // Unlike a task, a timer waits for the next iteration.
      } catch (RejectedExecutionException _) {
        // The node has stopped, which fails the waiting commands.
      }
    }
    step.accept(next);
  }
}
