package dev.dcore.sim.machines;

import dev.dcore.sim.monitoring.events.ApplicationFailure;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.threads.Stacks;
import java.util.Set;
import java.util.TreeSet;

/// Handles calls that would leave the simulation: subprocesses, Unix domain sockets and unknown
/// hosts. By default such a call fails the run.
public final class OutsideCalls {
  private final Set<String> tracedCallSites = new TreeSet<>();

  /// Whether an outside call throws an exception instead of failing the whole run.
  private boolean failCallsOnly;

  private OutsideCalls() {}

  public static OutsideCalls of(World world) {
    return world.shared(OutsideCalls.class, OutsideCalls::new);
  }

  /// Makes later outside calls throw an exception, as a failed call would on a real machine,
  /// instead of failing the run.
  public void letFail() {
    failCallsOnly = true;
  }

  /// Handles an outside call, either by failing the run or by reporting the call to the observer.
  /// See [dev.dcore.sim.threads.Home#onOutsideCall].
  void onCall(Incarnation caller, String what, String advice) {
    World world = caller.world;
    if (!failCallsOnly) {
      throw world
          .carrier()
          .refuse(
              what + ", " + advice + ", or let the call fail with Simulated.failOutsideCalls()");
    }
    String line = Stacks.line(Thread.currentThread().getStackTrace());
    var failure = new ApplicationFailure("an outside call failed: " + line + " " + what);
    Observer observer = world.simulation().observer();
    // Trace only the first failure per process and source line. Retries are merely counted, so that
    // they do not crowd other failures out of the report.
    if (caller.machine != null && tracedCallSites.add(caller.name() + " " + line)) {
      observer.traced(caller.machine.process, failure);
    } else {
      observer.noted(failure);
    }
    // Yield occasionally, so that a caller that retries in a loop cannot starve other threads.
    world.carrier().onPoll();
  }
}
