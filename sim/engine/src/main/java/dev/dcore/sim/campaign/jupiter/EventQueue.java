package dev.dcore.sim.campaign.jupiter;

import java.lang.reflect.Method;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.EngineExecutionListener;

/// Delivers an engine's events on the thread that has created the queue. An event of another thread
/// waits for the next one of this. A simulation on that thread would overlap other tests, and count
/// against a timeout such as that of JUnit 4's `@ClassRule`.
final class EventQueue {
  private final Thread owner = Thread.currentThread();
  private final Queue<Runnable> late = new ConcurrentLinkedQueue<>();
  private boolean isLate;

  /// Returns the listener for an engine.
  EngineExecutionListener to(EngineExecutionListener listener) {
    return Engines.proxy(
        EngineExecutionListener.class,
        (_, method, arguments) -> onEvent(listener, method, arguments));
  }

  private @Nullable Object onEvent(
      EngineExecutionListener listener, Method method, Object @Nullable [] arguments) {
    if (Thread.currentThread().equals(owner)) {
      flush();
    } else if (method.getReturnType() == void.class) {
      late.add(() -> Engines.call(method, listener, arguments));
      return null;
    }
    return Engines.call(method, listener, arguments);
  }

  /// Whether the event that is being delivered has come from another thread.
  boolean isLate() {
    return isLate;
  }

  void flush() {
    isLate = true;
    for (Runnable event = late.poll(); event != null; event = late.poll()) {
      event.run();
    }
    isLate = false;
  }
}
