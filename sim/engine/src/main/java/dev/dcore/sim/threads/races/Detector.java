package dev.dcore.sim.threads.races;

import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks the accesses of one run for data races, as FastTrack does (Flanagan and Freund, PLDI
/// 2009): a [Variable] remembers the epochs of its last accesses, and the next access must follow
/// them. Only one thread of a run executes at a time, so nothing here is locked.
public final class Detector {
  /// The length of a clock at most. Further threads share the slots, and so seem to be ordered.
  private static final int SLOTS = 128;

  /// The number of values that are checked in one list or map, apart from its structure.
  private static final int VALUES_MAX = 16;

  /// The JDK compiles the method handles of a stack walk by their 128th call.
  private static final int WALKS_TO_LINK = 130;

  private static final String STRUCTURE = "structure";

  /// A call in progress on an object that [counts its changes][JdkType#hasVersion].
  private record Call(Object receiver, Object target, JdkType type, int version, Access access) {}

  final Shadows shadows = new Shadows();

  private final Consumer<Race> onRace;
  private @Nullable ThreadClock running;
  private int lastSlot = -1;
  private long lastTime;
  private boolean walksStack;

  /// The optimistic reads that have raced, and are not validated so far.
  private final List<OptimisticRead> unvalidated = new ArrayList<>();

  private List<String> watchedSites = List.of();
  private @Nullable Supplier<String> callers;

  public Detector(Consumer<Race> onRace) {
    this.onRace = onRace;
  }

  /// Loads and links the code that will run inside the JDK's concurrent classes.
  public static void link() {
    var detector = new Detector(_ -> {});
    var thread = new ThreadClock(detector, Thread.currentThread(), "", () -> "");
    Object table = new ConcurrentLinkedQueue<>();
    thread.enter(table, table);
    Access _ = thread.access("", 0);
    thread.releaseLeftMonitors();
    thread.release(table, "field");
    Offsets.declare(Detector.class.getName(), List.of(new Offsets.Field("lastSlot", false, false)));
    thread.setCaller("", 0);
    detector.onOffset(thread, detector, Offsets.UNKNOWN, Mode.READS, false);
    thread.beginOptimisticRead();
    thread.endOptimisticRead();
    for (int i = 0; i < WALKS_TO_LINK; i++) {
      boolean _ = Housekeeping.isUsing(table);
    }
  }

  /// Declares a program's subclass of a JDK class; see [JdkType].
  public static void addSubclass(String name, boolean isPlain) {
    JdkType.addSubclass(name, isPlain);
  }

  /// Records the callers of each access at these sites. A stack walk is too slow for all others.
  public void watch(List<String> sites, Supplier<String> currentCallers) {
    watchedSites = sites;
    callers = currentCallers;
  }

  String callersOf(String site) {
    return callers != null && watchedSites.contains(site) ? callers.get() : "";
  }

  void onValidated(OptimisticRead read) {
    read.isValidated = true;
    if (read.race != null) {
      unvalidated.remove(read);
    }
  }

  /// Reports the races of optimistic reads that were never validated.
  public void onTestEnded() {
    for (OptimisticRead each : List.copyOf(unvalidated)) {
      if (each.race != null && each.isAbandoned()) {
        onRace.accept(each.race);
      }
    }
  }

  private void report(Race race) {
    OptimisticRead read = race.earlier().optimistic();
    read = read != null ? read : race.later().optimistic();
    if (read == null) {
      onRace.accept(race);
    } else if (!read.isValidated && read.race == null) {
      read.race = race;
      unvalidated.add(read);
    }
  }

  /// Called whenever a thread starts or continues to run.
  public void switchTo(ThreadClock thread) {
    if (running != null) {
      running.suspend();
    }
    running = thread;
    thread.resume();
  }

  /// @param owner the object, or the class that declares a static field
  public void onField(ThreadClock thread, Object owner, String name, String site, int flags) {
    Shadow shadow = shadows.forAccess(owner);
    thread.learn(shadow.initializer);
    if (!isChecked(thread, owner, shadow, name, flags)) {
      return;
    }
    thread.releaseLeftMonitors();
    Access access = thread.access(site, flags);
    Variable field = shadow.field(name);
    Access rival = record(thread, field, access, access.has(Access.WRITE));
    if (rival != null) {
      report(new Race(owner, name, true, rival, access));
      if (rival.publishes() && !access.has(Access.WRITE) && access.optimistic() == null) {
        // An unsafe publication is one race, not another for each field of the published object.
        Access.Epoch epoch = rival.epoch();
        thread.learn(Clocks.advance(epoch.known(), epoch.slot(), epoch.time()));
      }
    }
  }

  public void onElement(ThreadClock thread, Object array, int index, String site, int flags) {
    int length = array instanceof Object[] objects ? objects.length : Array.getLength(array);
    if (index >= 0 && index < length) {
      Shadow shadow = shadows.forAccess(array);
      int kind = array instanceof Object[] ? flags | Access.REFERENCE : flags;
      Variable element =
          isChecked(thread, array, shadow, Shadow.nameOfElement(index), kind)
              ? shadow.element(index, length)
              : null;
      if (element != null) {
        thread.releaseLeftMonitors();
        Access access = thread.access(site, flags);
        check(thread, array, element, access, access.has(Access.WRITE));
      }
    }
  }

  /// Applies what order a plain access has, and returns whether it must not race.
  private static boolean isChecked(
      ThreadClock thread, Object owner, Shadow shadow, String variable, int flags) {
    boolean writes = (flags & Access.WRITE) != 0;
    boolean isReference = (flags & Access.REFERENCE) != 0;
    if ((flags & Access.OPAQUE) != 0) {
      int mode = (writes ? Mode.WRITES : Mode.READS) | (isReference ? Mode.REFERENCE : 0);
      thread.synchronize(owner, variable, mode);
      return false;
    } else if (!writes && shadow.volatiles.length > 0) {
      thread.observe(shadow.ownClockOf(variable), isReference);
    }
    return true;
  }

  /// Handles an access to the variable at an offset. Only the user's code is held to a weak mode.
  /// For a library it counts as volatile, since a user cannot mend what a library relies on.
  ///
  /// @param canRace whether the access is plain, and the thread's accesses are being checked
  public void onOffset(ThreadClock thread, Object owner, long offset, int mode, boolean canRace) {
    Offsets.Placed field = Offsets.field(owner, offset);
    int index = Offsets.index(owner, offset);
    String variable =
        field != null ? field.name() : index >= 0 ? Shadow.nameOfElement(index) : Shadow.ANY_FIELD;
    String site = Mode.isWeak(mode) ? thread.callerSite : null;
    if (site == null) {
      thread.synchronize(owner, variable, Mode.strongest(mode));
      return;
    }
    thread.callerSite = null;
    int flags = thread.callerFlags | (Mode.has(mode, Mode.WRITES) ? Access.WRITE : 0);
    if (canRace && index >= 0) {
      onElement(thread, owner, index, site, flags);
    } else if (canRace && field != null && !field.field().isVolatile()) {
      int kind = Mode.has(mode, Mode.REFERENCE) ? flags | Access.REFERENCE : flags;
      onField(thread, owner, variable, site, kind);
    } else {
      thread.synchronize(owner, variable, mode);
    }
  }

  /// Treats a call as an access to the receiver, if that is a JDK object that is not thread-safe.
  ///
  /// @param key the index or key of the value that the call gets or replaces, if any
  /// @return the argument for [#afterCall], or null if that is not needed
  @SuppressWarnings("ReferenceEquality")
  public @Nullable Object beforeCall(
      ThreadClock thread, Object receiver, @Nullable Object key, String site, int flags) {
    Object target = reach(thread, receiver);
    if (target == null) {
      return null;
    }
    JdkType type = JdkType.of(target);
    Shadow shadow = shadows.forAccess(target);
    Access access = thread.access(site, flags);
    boolean writes = access.has(Access.WRITE);
    check(
        thread,
        shown(receiver, target),
        shadow.field(STRUCTURE),
        access,
        writes && !type.hasVersion());
    if (!type.hasVersion()) {
      return null;
    }
    // Other keys could run the program's `hashCode`, and a view may shift the indexes.
    Object plainKey = key instanceof Enum<?> constant ? constant.name() : key;
    boolean isPlain =
        target == receiver
            && (plainKey instanceof String
                || plainKey instanceof Integer
                || plainKey instanceof Long);
    Variable value = plainKey != null && isPlain ? shadow.element(plainKey, VALUES_MAX) : null;
    if (value != null) {
      check(thread, target, value, access, writes);
    }
    return new Call(receiver, target, type, type.version(target), access);
  }

  /// Records a write if the call has changed the structure of its target.
  public void afterCall(ThreadClock thread, Object begun) {
    Call call = (Call) begun;
    if (call.type.version(call.target) != call.version) {
      Object _ = reach(thread, call.receiver);
      Access write = thread.access(call.access.site(), call.access.flags() | Access.WRITE);
      check(
          thread,
          shown(call.receiver, call.target),
          shadows.forAccess(call.target).field(STRUCTURE),
          write,
          true);
    }
  }

  /// Follows views to an object that is not thread-safe, or returns null if there is none. For the
  /// next access, the thread holds the monitor of the innermost synchronized wrapper on the way.
  private static @Nullable Object reach(ThreadClock thread, Object receiver) {
    thread.releaseLeftMonitors();
    for (Object each = receiver; each != null; ) {
      JdkType type = JdkType.of(each);
      if (type.isUnsafe) {
        return each;
      }
      Object mutex = type.mutex(each);
      if (mutex != null) {
        thread.enter(mutex, mutex);
      }
      each = type.backing(each);
    }
    return null;
  }

  /// Returns the object to name in a report: a `HashSet`, and not the map inside it.
  private static Object shown(Object receiver, Object target) {
    return Modifier.isPublic(receiver.getClass().getModifiers()) ? receiver : target;
  }

  private void check(
      ThreadClock thread, Object owner, Variable variable, Access access, boolean writes) {
    Access rival = record(thread, variable, access, writes);
    if (rival != null && (writes || !rival.has(Access.FREEZES))) {
      report(new Race(owner, owner.getClass().getTypeName(), false, rival, access));
    }
  }

  private static @Nullable Access record(
      ThreadClock thread, Variable variable, Access access, boolean writes) {
    return writes ? variable.write(thread, access) : variable.read(thread, access);
  }

  boolean isHousekeeping(Object object, Shadow shadow) {
    if (shadow.isHousekeeping == null && !walksStack) {
      walksStack = true;
      try {
        shadow.isHousekeeping = Housekeeping.isUsing(object);
      } finally {
        walksStack = false;
      }
    }
    return shadow.isHousekeeping == null || shadow.isHousekeeping;
  }

  int nextSlot() {
    lastSlot = (lastSlot + 1) % SLOTS;
    return lastSlot;
  }

  long nextTime() {
    return ++lastTime;
  }
}
