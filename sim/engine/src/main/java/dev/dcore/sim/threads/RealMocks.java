package dev.dcore.sim.threads;

import dev.dcore.sim.threads.patching.MockLookups;
import java.lang.StackWalker.Option;
import java.lang.StackWalker.StackFrame;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps the real JVM's mocks away from the simulator. To mock one object, Mockito and MockK
/// rewrite its class and all supertypes, so that each method begins with a *lookup*: is this call
/// mocked? The simulator uses the same JDK classes, and a lookup calls its hooks. [MockLookups]
/// therefore has each lookup obey three rules:
///
/// 1. Code that a lookup calls finds no mock. Otherwise lookups and hooks would recurse forever.
/// 2. A simulated JVM finds none, and does not look. A lookup gives its subject an identity hash,
///    so a seed would depend on earlier tests.
/// 3. The simulator's own calls to the JDK find none, on any thread.
///
/// Any method of the JDK may contain a lookup, so this class calls none before it has applied the
/// first rule.
@SuppressWarnings({"ReferenceEquality", "UnusedVariable"}) // A hook must declare the thread.
public final class RealMocks {
  /// A thread has a mark for each lookup that it is in.
  private static final ThreadMarks LOOKUPS = new ThreadMarks();

  private static final ClassLoader PLATFORM = ClassLoader.getPlatformClassLoader();
  private static final StackWalker WALKER =
      StackWalker.getInstance(EnumSet.of(Option.RETAIN_CLASS_REFERENCE, Option.SHOW_HIDDEN_FRAMES));
  private static final CallerCheck IS_SIMULATORS_CALL = new CallerCheck();

  static {
    // These calls load the classes that they need.
    boolean _ = WALKER.walk(IS_SIMULATORS_CALL);
    LOOKUPS.change(true);
    LOOKUPS.change(false);
  }

  private RealMocks() {}

  /// Returns whether a lookup must find nothing, by the first two rules.
  ///
  /// @param subject the receiver of the call, or the class of a static method or a constructor
  static boolean hidesMocks(Thread real, @Nullable Object subject) {
    Carrier run = Carrier.of(real);
    if (subject == null || isLookingUp()) {
      return true;
    } else if (run == null) {
      return false;
    } else if (run.steps() == 0 || run.mainHome().jvm() != null) {
      return true;
    }
    LOOKUPS.change(true);
    try {
      // The main of `Simulated.run` shares its libraries with the real JVM, and so its mocks. It
      // can pass one to a process, whose class loader then tells that mock from its own objects.
      ClassLoader loader =
          (subject instanceof Class<?> type ? type : subject.getClass()).getClassLoader();
      return !run.where().isInProcess()
          || (run.home().jvm() != null && (isJdk(loader) || OwnLoader.covers(loader)));
    } finally {
      LOOKUPS.change(false);
    }
  }

  /// Whether the calling thread is in a lookup.
  public static boolean isLookingUp() {
    return LOOKUPS.isMarked();
  }

  /// Called when a lookup begins, and when it ends.
  static void onMockLookup(Thread real, boolean begins) {
    LOOKUPS.change(begins);
  }

  /// Applies the third rule to a lookup's answer. Only a mocked call costs a stack walk.
  static boolean filterMock(Thread real, boolean isMocked) {
    return isMocked && !WALKER.walk(IS_SIMULATORS_CALL);
  }

  /// Like [#filterMock], for a lookup that returns null or what it has found.
  static @Nullable Object filterFound(Thread real, @Nullable Object found) {
    boolean mayConcernJdk = found instanceof Map<?, ?> ofThread ? hasJdk(ofThread) : found != null;
    return mayConcernJdk && WALKER.walk(IS_SIMULATORS_CALL) ? null : found;
  }

  /// Whether one of a thread's mocks may be found from a method of the JDK. Mockito asks for them
  /// in each static method and constructor, which is too often for a stack walk.
  private static boolean hasJdk(Map<?, ?> mocks) {
    for (Object subject : mocks.keySet()) {
      if (!(subject instanceof Class<?> type) || isJdk(type.getClassLoader())) {
        return true;
      }
    }
    return false;
  }

  private static boolean isJdk(@Nullable ClassLoader loader) {
    return loader == null || loader == PLATFORM;
  }

  /// Whether the lookup is in a method of the JDK that the simulator has called, directly or not.
  private static final class CallerCheck implements Function<Stream<StackFrame>, Boolean> {
    @Override
    public Boolean apply(Stream<StackFrame> stack) {
      Iterator<StackFrame> frames = stack.iterator();
      StackFrame frame = frames.next();
      while (frames.hasNext() && !MockLookups.isOfLibrary(frame.getClassName())) {
        frame = frames.next();
      }
      while (frames.hasNext() && MockLookups.isOfLibrary(frame.getClassName())) {
        frame = frames.next();
      }
      // A hook calls `hashCode` for any collection, and a mock has no fields for the real method.
      if (!isJdk(frame.getDeclaringClass().getClassLoader())
          || frame.getMethodName().equals("hashCode")
          || frame.getMethodName().equals("equals")) {
        return false;
      }
      while (frames.hasNext()
          && (isJdk(frame.getDeclaringClass().getClassLoader())
              || frame.getClassName().startsWith("dev.dcore.kernel."))) {
        frame = frames.next();
      }
      return frame.getClassName().startsWith("dev.dcore.sim.");
    }
  }
}
