package dev.dcore.sim.threads;

import java.util.concurrent.locks.AbstractOwnableSynchronizer;

/// The lock that a thread holds while it initializes a class in place of the JVM. Waiters park on
/// it, so that [Deadlocks] can find its owner.
@SuppressWarnings("serial") // Never serialized.
public abstract class InitializationLock extends AbstractOwnableSynchronizer {
  public final Class<?> type;

  protected InitializationLock(Class<?> type) {
    this.type = type;
  }
}
