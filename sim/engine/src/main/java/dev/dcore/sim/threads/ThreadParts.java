package dev.dcore.sim.threads;

import dev.dcore.sim.threads.races.Mode;
import dev.dcore.sim.threads.races.ThreadClock;
import java.util.List;

/// The classes of this package that the installation needs.
public final class ThreadParts {
  private ThreadParts() {}

  public static List<Class<?>> hooks() {
    return List.of(
        ThreadHooks.class,
        StandInHooks.class,
        ThreadListHooks.class,
        ForkJoinHooks.class,
        AssertionHooks.class,
        TaskHooks.class,
        PreemptionHooks.class,
        RaceHooks.class,
        VariableHooks.class,
        Spinners.class,
        JdkMonitors.class,
        ProcessMonitors.class,
        WakeUpHooks.class,
        RealMocks.class,
        Deadlocks.class);
  }

  /// The classes that must be initialized before a hook runs.
  public static List<Class<?>> preloaded() {
    return List.of(
        Internals.class,
        Carrier.class,
        Where.class,
        ThreadObserver.class,
        Order.class,
        ThreadClock.class,
        Mode.class,
        Relief.class,
        SimThread.class,
        ScheduledTask.class,
        Home.class,
        OwnJvm.class,
        OwnLoader.class,
        Lineage.class,
        SharedState.class,
        Monitors.class,
        Stacks.class,
        PreemptedThreads.class,
        PlatformThreads.class,
        Loads.class,
        Loads.Load.class,
        Loads.Wait.class);
  }
}
