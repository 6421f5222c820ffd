package dev.dcore.kernel.base;

import dev.dcore.kernel.annotations.Internal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Queues the actions (*effects*) that a protocol's state machine requests while it processes an
/// input (a *step*). The effects are handled in order after the step has returned, so a handler
/// never reenters a protocol in the middle of a step.
@Internal
public final class EffectQueue<E> implements Effects<E> {
  private final Consumer<E> handler;
  private final BooleanSupplier followUp;
  private final Deque<E> waiting = new ArrayDeque<>();
  private boolean draining;

  /// Creates a queue without follow-up work.
  ///
  /// @param handler the code that carries out each effect. It may run further protocol steps, whose
  ///   effects are added to the end of the queue.
  public EffectQueue(Consumer<E> handler) {
    this(handler, () -> false);
  }

  /// Creates a queue that checks for follow-up work whenever it becomes empty.
  ///
  /// @param followUp a callback that does that work. If it returns true, the queue is drained
  ///   again.
  public EffectQueue(Consumer<E> handler, BooleanSupplier followUp) {
    this.handler = handler;
    this.followUp = followUp;
  }

  @Override
  public void add(E effect) {
    waiting.add(effect);
  }

  /// Handles an effect now, or queues it if effects are already being handled.
  public void handle(E effect) {
    add(effect);
    handleAll();
  }

  /// Drains the queue. A reentrant call does nothing.
  public void handleAll() {
    if (draining) {
      return;
    }
    draining = true;
    try {
      do {
        for (E next = waiting.poll(); next != null; next = waiting.poll()) {
          handler.accept(next);
        }
      } while (followUp.getAsBoolean());
    } finally {
      draining = false;
    }
  }
}
