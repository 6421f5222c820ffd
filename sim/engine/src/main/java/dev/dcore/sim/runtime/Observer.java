package dev.dcore.sim.runtime;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.transport.MessageTable;
import org.jspecify.annotations.Nullable;

/// Receives the events of a simulated run. Checkers, golden traces and metrics implement it.
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public interface Observer {
  /// Ignores all events.
  Observer NONE = new Observer() {};

  default void started(SimProcess process) {}

  /// Called when the process has crashed, been killed, or exited.
  default void stopped(SimProcess process) {}

  /// Called when a node passes an event or a result to its application.
  default void delivered(SimProcess process, Delivery delivery) {}

  default void traced(SimProcess process, TraceEvent event) {}

  /// Called when a simulated program's `main` prints a line. The output of its nodes goes to
  /// [#traced] instead.
  default void printed(String line) {}

  /// Receives a diagnostic event. Unlike an event passed to [#traced], it does not affect the run's
  /// trace hash, and need not belong to a process.
  default void noted(TraceEvent event) {}

  /// Called when an injected fault begins.
  default void struck(Fault fault) {}

  /// Called when a fault that [#struck] has already reported hits the same victim again. The
  /// repetition appears in timelines, but does not count as another fault.
  default void struckAgain(Fault fault) {}

  /// Called when a thread of a simulated program is preempted.
  ///
  /// @param process the thread's process, or null for `main`
  /// @param description a description to print after the process's name, such as `preempts "a" at
  ///   Stock.java:41 for …`
  default void preempted(@Nullable SimProcess process, String description) {}

  /// Called when a thread is preempted between two reads of the clock, until the clock ticks.
  default void preemptedUntilTick(@Nullable SimProcess process, String description) {
    preempted(process, description);
  }

  /// Called when a thread in a long loop yields to other threads. By default, this is reported like
  /// a preemption.
  default void interruptedLoop(@Nullable SimProcess process, String description) {
    preempted(process, description);
  }

  /// Called when a waiting thread wakes up spuriously. By default, this is reported like a
  /// preemption.
  default void wokeSpuriously(@Nullable SimProcess process, String description) {
    preempted(process, description);
  }

  /// Called when an invariant or a property is violated.
  default void violated(String description) {}

  /// Called with the message types of a custom service, so that the observer can decode its frames.
  default void speaks(MessageTable<?> messages) {}

  /// Returns whether this observer needs trace events of the given level.
  default boolean wants(TraceEvent.Level level) {
    return level != TraceEvent.Level.STEP;
  }

  /// Returns an observer that calls `first` and then `second`.
  static Observer both(Observer first, Observer second) {
    return new Observer() {
      @Override
      public void started(SimProcess process) {
        first.started(process);
        second.started(process);
      }

      @Override
      public void stopped(SimProcess process) {
        first.stopped(process);
        second.stopped(process);
      }

      @Override
      public void delivered(SimProcess process, Delivery delivery) {
        first.delivered(process, delivery);
        second.delivered(process, delivery);
      }

      @Override
      public void traced(SimProcess process, TraceEvent event) {
        first.traced(process, event);
        second.traced(process, event);
      }

      @Override
      public void printed(String line) {
        first.printed(line);
        second.printed(line);
      }

      @Override
      public void noted(TraceEvent event) {
        first.noted(event);
        second.noted(event);
      }

      @Override
      public void struck(Fault fault) {
        first.struck(fault);
        second.struck(fault);
      }

      @Override
      public void struckAgain(Fault fault) {
        first.struckAgain(fault);
        second.struckAgain(fault);
      }

      @Override
      public void preempted(@Nullable SimProcess process, String description) {
        first.preempted(process, description);
        second.preempted(process, description);
      }

      @Override
      public void preemptedUntilTick(@Nullable SimProcess process, String description) {
        first.preemptedUntilTick(process, description);
        second.preemptedUntilTick(process, description);
      }

      @Override
      public void interruptedLoop(@Nullable SimProcess process, String description) {
        first.interruptedLoop(process, description);
        second.interruptedLoop(process, description);
      }

      @Override
      public void wokeSpuriously(@Nullable SimProcess process, String description) {
        first.wokeSpuriously(process, description);
        second.wokeSpuriously(process, description);
      }

      @Override
      public void violated(String description) {
        first.violated(description);
        second.violated(description);
      }

      @Override
      public void speaks(MessageTable<?> messages) {
        first.speaks(messages);
        second.speaks(messages);
      }

      @Override
      public boolean wants(TraceEvent.Level level) {
        return first.wants(level) || second.wants(level);
      }
    };
  }
}
