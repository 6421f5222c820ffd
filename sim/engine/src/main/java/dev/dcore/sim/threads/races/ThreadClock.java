package dev.dcore.sim.threads.races;

import dev.dcore.sim.threads.agent.Locking;
import dev.dcore.sim.threads.races.Access.Epoch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tracks which accesses happen before a thread's next one. To *release* an object adds the
/// thread's clock to the object's, and to *acquire* it does the reverse.
///
/// A write in a weaker [Mode] releases only what preceded the thread's last release fence, and a
/// read acquires only at its next acquire fence (C11, 7.17.4). A read of a reference always
/// acquires: processors keep the loads that depend on it in order, and the JDK relies on that.
///
/// Leaving a monitor has no hook, because HotSpot does not compile a method with a call there.
/// Instead, the thread looks for the monitors that it has left before its clock changes. It also
/// releases its monitors whenever it stops running, and acquires them when it continues. That
/// covers a blocked `monitorenter`, and `Object.wait`.
@SuppressWarnings("ReferenceEquality")
public final class ThreadClock {
  /// Maximum number of `Lock`s to list in a report, in case other threads unlock them.
  private static final int LOCKS_MAX = 8;

  /// @param monitor the object that is really locked, which may be a substitute for `object`
  private record Held(Object monitor, Object object, @Nullable Held outer) {}

  private final Detector detector;
  private final Shadows shadows;
  private final Thread thread;
  private final String machine;
  private final Supplier<String> name;

  /// The clock. Its own slot may lag behind `time` until the next release.
  private long[] known = Clocks.ZERO;

  /// The clock at the last release fence.
  private long[] fenced = Clocks.ZERO;

  /// What the next acquire fence adds to the clock.
  private long[] observed = Clocks.ZERO;

  private int slot;

  /// The time of the latest access; 0 if there was none, and the thread has no slot.
  private long time;

  /// The latest access, or null if the next one begins an epoch.
  private @Nullable Access latest;

  private @Nullable Held held;
  private final List<Object> locks = new ArrayList<>();
  private @Nullable Object medium;

  private @Nullable OptimisticRead optimistic;

  /// The site in the user's code that is making a weak access through the JDK, if any.
  @Nullable String callerSite;

  int callerFlags;

  /// The method handle of the field that the thread has accessed last in that way.
  public @Nullable Object accessor;

  /// @param thread the thread that really runs, and holds the monitors
  public ThreadClock(Detector detector, Thread thread, String machine, Supplier<String> name) {
    this.detector = detector;
    this.shadows = detector.shadows;
    this.thread = thread;
    this.machine = machine;
    this.name = name;
  }

  public void acquire(Object object) {
    Shadow shadow = find(object);
    if (shadow != null) {
      acquire(object, shadow, shadow.volatiles);
    }
  }

  private void acquire(Object object, Shadow shadow, long[] clock) {
    if (!Clocks.covers(known, clock) && !detector.isHousekeeping(object, shadow)) {
      learn(clock);
    }
  }

  /// Acquires one volatile field of the object.
  public void acquire(Object object, String field) {
    Shadow shadow = find(object);
    if (shadow != null) {
      learn(shadow.clockOf(field));
    }
  }

  /// Releases whichever volatile field or element of the object the thread has written.
  public void release(Object object) {
    release(object, Shadow.ANY_FIELD);
  }

  public void release(Object object, String field) {
    if (publish().length > 0) {
      shadows.of(object).release(field, known);
    }
  }

  /// Applies the order of an access that cannot race.
  void synchronize(Object object, String variable, int mode) {
    Shadow shadow = Mode.has(mode, Mode.READS) ? find(object) : null;
    if (shadow != null) {
      long[] clock = variable.isEmpty() ? shadow.volatiles : shadow.clockOf(variable);
      if (!Clocks.covers(known, clock) && !detector.isHousekeeping(object, shadow)) {
        observe(clock, Mode.has(mode, Mode.ACQUIRES | Mode.REFERENCE));
      }
    }
    if (Mode.has(mode, Mode.RELEASES)) {
      release(object, variable);
    } else if (Mode.has(mode, Mode.WRITES) && fenced.length > 0) {
      shadows.of(object).release(variable, fenced);
    }
  }

  /// Notes that the thread has read a variable with this clock.
  void observe(long[] clock, boolean acquires) {
    if (acquires) {
      learn(clock);
    } else {
      observed = Clocks.join(clock, observed);
    }
  }

  public void fence(int mode) {
    if (Mode.has(mode, Mode.ACQUIRES)) {
      learn(observed);
    }
    if (Mode.has(mode, Mode.RELEASES)) {
      fenced = publish();
    }
  }

  /// @param flags the constants of [Access] that apply at the site
  public void setCaller(@Nullable String site, int flags) {
    callerSite = site;
    callerFlags = flags;
  }

  public boolean hasCaller() {
    return callerSite != null;
  }

  /// Orders this thread after everything that the other has done so far.
  public void follow(ThreadClock other) {
    learn(other.publish());
  }

  /// From now on, acquires and releases the object whenever the thread continues and stops.
  public void attach(Object object) {
    medium = object;
  }

  public void onInitialized(Class<?> type) {
    if (publish().length > 0) {
      shadows.of(type).initializer = known;
    }
  }

  public void onClassUsed(Object type) {
    Shadow shadow = find(type);
    if (shadow != null) {
      learn(shadow.initializer);
    }
  }

  // ----------------------------------------------------------------------------------------- locks

  /// Called just before the thread enters a monitor, or just after.
  public void enter(Object monitor, Object object) {
    releaseLeftMonitors();
    for (Held each = held; each != null; each = each.outer) {
      if (each.monitor == monitor) {
        return;
      }
    }
    Shadow shadow = find(object);
    if (shadow != null) {
      acquire(object, shadow, shadow.monitor);
    }
    held = new Held(monitor, object, held);
    latest = null;
  }

  public void releaseLeftMonitors() {
    while (held != null
        && thread == Thread.currentThread()
        && !(Locking.mayBeHeld(held.monitor) && Thread.holdsLock(held.monitor))) {
      releaseMonitor(held.object);
      held = held.outer;
    }
  }

  private void releaseMonitor(Object object) {
    if (publish().length > 0) {
      Shadow shadow = shadows.of(object);
      shadow.monitor = Clocks.join(shadow.monitor, known);
    }
  }

  /// Notes a `Lock` for reports. Its order comes from its own volatile fields.
  public void onLocked(Object lock) {
    if (locks.size() == LOCKS_MAX) {
      locks.removeFirst();
    }
    locks.add(lock);
    latest = null;
  }

  public void onUnlocked(Object lock) {
    for (int i = locks.size() - 1; i >= 0; i--) {
      if (locks.get(i) == lock) {
        locks.remove(i);
        latest = null;
        return;
      }
    }
  }

  public void beginOptimisticRead() {
    if (optimistic == null) {
      optimistic = new OptimisticRead(thread);
      latest = null;
    }
  }

  public void endOptimisticRead() {
    if (optimistic != null) {
      detector.onValidated(optimistic);
      optimistic = null;
      latest = null;
    }
  }

  /// Releases the thread's last monitors, and forgets them. One is a node of the JDK's table of all
  /// virtual threads, which may refer to a thread of another run, and would keep that run in
  /// memory.
  public void onEnded() {
    releaseHeldMonitors();
    held = null;
  }

  private void releaseHeldMonitors() {
    for (Held each = held; each != null; each = each.outer) {
      releaseMonitor(each.object);
    }
  }

  void suspend() {
    releaseHeldMonitors();
    if (medium != null) {
      release(medium);
    }
  }

  void resume() {
    for (Held each = held; each != null; each = each.outer) {
      Shadow shadow = find(each.object);
      known = shadow == null ? known : Clocks.join(known, shadow.monitor);
    }
    if (medium != null) {
      acquire(medium);
    }
  }

  // -------------------------------------------------------------------------------------- accesses

  Access access(String site, int flags) {
    Access access = latest;
    String callers = detector.callersOf(site);
    if (access == null || access.site() != site || access.flags() != flags || !callers.isEmpty()) {
      access = new Access(access == null ? beginEpoch() : access.epoch(), site, flags, callers);
    }
    latest = access.publishes() ? null : access;
    return access;
  }

  private Epoch beginEpoch() {
    slot = time == 0 ? detector.nextSlot() : slot;
    time = detector.nextTime();
    List<String> names = held == null && locks.isEmpty() ? List.of() : new ArrayList<>();
    for (Held each = held; each != null; each = each.outer) {
      names.add((each.object instanceof Class<?> type ? type : each.object.getClass()).getName());
    }
    for (int i = 0; i < locks.size(); i++) {
      names.add(locks.get(i).getClass().getName());
    }
    return new Epoch(slot, time, known, machine, name.get(), names, optimistic);
  }

  /// Whether the access, if any, cannot race with this thread's next one. Accesses on different
  /// machines never race, because only a test lets them share memory.
  boolean follows(@Nullable Access access) {
    if (access == null) {
      return true;
    }
    Epoch epoch = access.epoch();
    return epoch.slot() == slot
        || epoch.time() <= Clocks.time(known, epoch.slot())
        || !epoch.machine().equals(machine);
  }

  void learn(long[] clock) {
    if (!Clocks.covers(known, clock)) {
      releaseLeftMonitors();
      known = Clocks.join(known, clock);
      latest = null;
    }
  }

  /// Ends the epoch, and returns the clock.
  private long[] publish() {
    latest = null;
    known = Clocks.advance(known, slot, time);
    return known;
  }

  private @Nullable Shadow find(Object object) {
    return shadows.size() == 0 ? null : shadows.find(object);
  }
}
