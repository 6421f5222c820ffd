package dev.dcore.sim.threads;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Decides whether the calling thread may be preempted at its current point. A thread that holds a
/// lock that outlives its process is never preempted: a crash would leave the lock held for good.
final class Preemptibility {
  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  /// Classes that call the program while they hold a JVM-wide lock, or only in a JVM's first run.
  private static final List<String> JVM_WIDE =
      List.of(
          "java.lang.ClassLoader",
          "java.lang.ClassValue",
          "java.io.PrintStream",
          "java.util.ResourceBundle",
          "java.util.logging.");

  private static final String TABLE = ConcurrentHashMap.class.getName();

  /// It calls the program's `equals` under a read lock, for which writers wait in real time.
  private static final String CROWDED_BUCKET = TABLE + "$TreeBin";

  private Preemptibility() {}

  /// The line of the caller's preemption point; empty if the thread must not be preempted.
  static String inOwnClass() {
    return line(false);
  }

  /// As [#inOwnClass], for a class that outlives a run, and may be filling a static cache.
  static String inSharedClass() {
    return line(true);
  }

  private static String line(boolean shared) {
    Carrier carrier = Objects.requireNonNull(Carrier.current());
    List<StackWalker.StackFrame> frames =
        STACK.walk(
            all ->
                all.dropWhile(frame -> !frame.getClassName().equals(Bridge.TYPE_NAME))
                    .skip(1)
                    .toList());
    Jvm jvm = carrier.home().jvm();
    for (StackWalker.StackFrame frame : frames) {
      String type = frame.getClassName();
      if (frame.isNativeMethod()
          || frame.getMethodName().equals("<clinit>")
          || Stacks.isAmong(JVM_WIDE, type)
          || type.equals(CROWDED_BUCKET)
          || (shared && type.startsWith(TABLE))
          || (jvm != null && isOfTest(frame.getDeclaringClass(), jvm))) {
        return "";
      }
    }
    for (Object monitor : Locking.of(Thread.currentThread()).held()) {
      if (isJvmWide(monitor)
          || (jvm != null && isOfTest(monitor, carrier.home().sharedObjects()))) {
        return "";
      }
    }
    return Stacks.lineOf(frames.getFirst().toStackTraceElement());
  }

  /// Whether the class belongs to a checker that the test shares with the process.
  private static boolean isOfTest(Class<?> type, Jvm jvm) {
    ClassLoader loader = type.getClassLoader();
    if (loader == null || loader.equals(ClassLoader.getPlatformClassLoader())) {
      return false;
    }
    while (loader != null && !loader.equals(jvm.command.loader())) {
      loader = loader.getParent();
    }
    return loader == null && Stacks.isUsers(type.getName());
  }

  /// Whether the monitor is a shared object, or may be a bucket of a shared table.
  @SuppressWarnings("ReferenceEquality")
  private static boolean isOfTest(@Nullable Object monitor, List<Object> shared) {
    boolean isBucket = monitor != null && monitor.getClass().getName().startsWith(TABLE + "$");
    return shared.stream()
        .anyMatch(each -> each == monitor || (isBucket && each instanceof ConcurrentHashMap));
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean isJvmWide(@Nullable Object monitor) {
    return switch (monitor) {
      case String _, Boolean _, Character _, Byte _, Short _, Integer _, Long _ -> true;
      case Class<?> type -> SharedState.isShared(type);
      case Enum<?> constant -> SharedState.isShared(constant.getDeclaringClass());
      case null, default -> monitor == System.out || monitor == System.err;
    };
  }
}
