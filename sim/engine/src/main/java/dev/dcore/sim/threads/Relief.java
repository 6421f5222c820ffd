package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Privates;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A substitute for a simulation's [Carrier], the real thread that processes the events and runs
/// the program's virtual threads. A virtual thread that blocks in a static initializer is pinned,
/// and blocks its real thread too. A relief thread then takes over the processing of events. Only
/// one real thread of a simulation is active at a time.
final class Relief extends Thread {
  final Carrier carrier;

  private Relief(Carrier carrier, Runnable work) {
    super(null, work, carrier.getName(), 0, false);
    this.carrier = carrier;
    setDaemon(true);
  }

  /// A blocked virtual thread that is pinned to a real thread.
  static final class Pin {
    private final Thread real = Internals.carrier();
    boolean woken;
  }

  /// Thrown when the run ends, to unwind an idle relief thread.
  private static final class Dismissed extends Error {
    private static final long serialVersionUID = 1;
  }

  /// Hands control of the simulation from one real thread to another, so that only one runs at a
  /// time.
  @SuppressWarnings("ReferenceEquality")
  static final class Shifts {
    private final Carrier carrier;
    private final Deque<Thread> idle = new ArrayDeque<>();
    private final Deque<Pin> pins = new ArrayDeque<>();
    private volatile Thread active;
    private volatile boolean dismissed;
    private BooleanSupplier processEvent = () -> false;
    private Runnable takeoverAction = () -> {};
    private @Nullable Throwable thrown;

    Shifts(Carrier carrier) {
      this.carrier = carrier;
      this.active = carrier;
    }

    /// Processes events by calling `next` until it returns false or the run is over, and then waits
    /// until no thread is pinned. Must be called on the carrier.
    void run(BooleanSupplier next) {
      processEvent = next;
      processEvents();
      while (!pins.isEmpty()) {
        passControl(pins.remove().real);
        awaitControl();
      }
      dismissed = true;
      idle.forEach(Internals::unparkCarrier);
      if (thrown != null) {
        throw Privates.unchecked(thrown);
      }
    }

    private void processEvents() {
      try {
        takeOver();
        while (!carrier.isOver() && processEvent.getAsBoolean()) {
          // The body is empty, because evaluating the loop condition processes one event.
        }
      } catch (Dismissed e) {
        throw e;
      } catch (RuntimeException | Error e) {
        thrown = thrown == null ? e : thrown;
      }
      carrier.end();
    }

    private void relieve() {
      try {
        processEvents();
        passControl(pins.isEmpty() ? carrier : pins.remove().real);
      } catch (Dismissed _) {
        // The run is over.
      }
    }

    private void takeOver() {
      Runnable action = takeoverAction;
      takeoverAction = () -> {};
      action.run();
    }

    /// Returns the CPU time of the active real thread.
    long processorNanos() {
      return ManagementFactory.getThreadMXBean().getThreadCpuTime(active.threadId());
    }

    boolean hasPins() {
      return !pins.isEmpty();
    }

    /// Hands control to another real thread, because the calling thread is pinned and has to block.
    /// Returns after [#resume] is called for this pin, or when the run is over.
    ///
    /// @param then the action that the other thread runs first
    void handOver(Pin pin, Runnable then) {
      pins.add(pin);
      takeoverAction = then;
      if (idle.isEmpty()) {
        Relief relief = new Relief(carrier, this::relieve);
        active = relief;
        relief.start();
      } else {
        passControl(idle.pop());
      }
      awaitControl();
    }

    /// Lets a pinned thread continue. Returns when this real thread is needed again.
    void resume(Pin pin) {
      pins.remove(pin);
      idle.push(Internals.carrier());
      passControl(pin.real);
      awaitControl();
      takeOver();
    }

    private void passControl(Thread next) {
      active = next;
      Internals.unparkCarrier(next);
    }

    private void awaitControl() {
      while (active != Internals.carrier()) {
        if (dismissed) {
          throw new Dismissed();
        }
        Internals.parkCarrier(0);
      }
    }
  }
}
