package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Privates;
import java.lang.reflect.Field;
import java.util.Objects;
import java.util.concurrent.locks.AbstractQueuedLongSynchronizer;
import java.util.concurrent.locks.AbstractQueuedSynchronizer;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// Hooks that inject spurious wake-ups, which the contracts of `Object.wait`, `Condition.await` and
/// `LockSupport.park` allow. The thread's simulated process ([Home]) decides when to inject one.
@SuppressWarnings("ReferenceEquality")
final class WakeUpHooks {
  /// The `COND` status bit of an `AbstractQueuedSynchronizer` node, set while the node awaits a
  /// signal.
  private static final int AWAITS_SIGNAL = 2;

  private WakeUpHooks() {}

  /// Called by rewritten code before each `wait`, `await` or `park`.
  static void beforeWait(Carrier carrier, int site) {
    SimThread thread = carrier.running();
    if (thread != null && carrier.where() == Where.THREAD) {
      thread.home.beforeWait(site, Preemptibility::line, line -> wake(thread, line));
    }
  }

  /// Wakes a thread spuriously. Returns false if that is not possible, for example because the
  /// thread is no longer waiting at the given source line.
  private static boolean wake(SimThread thread, String line) {
    // Skip a thread that is stopped for good, pinned by a native frame, or already runnable.
    if (thread.frozen || thread.pin != null || thread.continuation != null || !isAt(thread, line)) {
      return false;
    }
    int state = Internals.state(thread.virtual);
    if (state == Internals.WAIT || state == Internals.TIMED_WAIT) {
      // There is no need to remove the thread from the monitor's wait set. It removes itself when
      // it resumes, as it does after a timeout.
      Field field = Privates.field("java.lang.VirtualThread", "state");
      Privates.set(field, thread.virtual, Internals.BLOCKED);
      Internals.unblock(thread.virtual);
      return true;
    }
    Object blocker = LockSupport.getBlocker(thread.virtual);
    boolean atCondition =
        blocker instanceof AbstractQueuedSynchronizer.ConditionObject
            || blocker instanceof AbstractQueuedLongSynchronizer.ConditionObject;
    boolean wakes = atCondition ? signal(thread, blocker) : isParkedByProgram(thread);
    if (wakes) {
      LockSupport.unpark(thread.virtual);
    }
    return wakes;
  }

  private static boolean isAt(SimThread thread, String line) {
    return Stream.of(thread.stack())
        .dropWhile(WakeUpHooks::isWithinWait)
        .limit(1)
        .anyMatch(frame -> Stacks.lineOf(frame).equals(line));
  }

  /// Whether the program called `LockSupport.park` directly. Waking a park inside the JDK is
  /// pointless, because the JDK would park again.
  private static boolean isParkedByProgram(SimThread thread) {
    return Stream.of(thread.stack())
        .takeWhile(WakeUpHooks::isWithinWait)
        .reduce((_, outer) -> outer)
        .filter(frame -> frame.getClassName().equals(LockSupport.class.getName()))
        .isPresent();
  }

  private static boolean isWithinWait(StackTraceElement frame) {
    return "java.base".equals(frame.getModuleName()) || Stacks.isOfHook(frame);
  }

  /// Emulates `Condition.signal` for one specific waiting thread. Returns false if that thread has
  /// been signalled already.
  private static boolean signal(SimThread thread, Object condition) {
    String lockType =
        condition instanceof AbstractQueuedSynchronizer.ConditionObject
            ? AbstractQueuedSynchronizer.class.getName()
            : AbstractQueuedLongSynchronizer.class.getName();
    String conditionType = lockType + "$ConditionObject";
    Field waiter = Privates.field(lockType + "$Node", "waiter");
    Field status = Privates.field(lockType + "$Node", "status");
    Field next = Privates.field(lockType + "$ConditionNode", "nextWaiter");
    Object node = Privates.get(Privates.field(conditionType, "firstWaiter"), condition);
    for (; node != null; node = Privates.get(next, node)) {
      Object waiting = Privates.get(waiter, node);
      int bits = (int) Objects.requireNonNull(Privates.get(status, node));
      // `thread.known` is the Thread object that the program sees, which may differ from the
      // virtual thread.
      if ((waiting == thread.virtual || waiting == thread.known) && (bits & AWAITS_SIGNAL) != 0) {
        Object lock = Privates.get(Privates.field(conditionType, "this$0"), condition);
        Privates.set(status, node, bits & ~AWAITS_SIGNAL);
        Privates.call(Privates.method(conditionType, "unlinkCancelledWaiters", 1), condition, node);
        Privates.call(Privates.method(lockType, "enqueue", 1), lock, node);
        return true;
      }
    }
    return false;
  }
}
