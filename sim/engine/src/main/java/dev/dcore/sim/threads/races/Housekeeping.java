package dev.dcore.sim.threads.races;

import dev.dcore.sim.threads.patching.Bridge;
import dev.dcore.sim.threads.patching.Prefixes;
import java.lang.StackWalker.Option;
import java.lang.StackWalker.StackFrame;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// Recognizes the tables in which the JVM keeps its classes, call sites, locales and threads, and
/// the counters that it shares between unrelated objects. They promise a program no order. Most
/// tables are also filled only in a JVM's first run, so their order would hide a race exactly when
/// a user replays it.
public final class Housekeeping implements Function<Stream<StackFrame>, Boolean> {
  private static final String ATOMICS = "java.util.concurrent.atomic.";

  /// The classes from which such tables are built. Other objects need no stack walk.
  private static final List<String> PARTS =
      List.of(
          "java.util.concurrent.Concurrent",
          "[Ljava.util.concurrent.Concurrent",
          "java.util.concurrent.CopyOnWrite",
          ATOMICS,
          "java.util.concurrent.locks.Reentrant",
          "java.util.Collections$",
          "java.util.Hashtable");

  /// The owners of the tables. None may format, hash or serialize a program's objects, which would
  /// then lose their order.
  private static final List<String> KEEPERS =
      List.of(
          "dev.dcore.sim.loading.",
          "dev.dcore.sim.campaign.runner.",
          "dev.dcore.sim.threads.Lineage",
          "dev.dcore.sim.threads.agent.",
          "dev.dcore.sim.threads.classes.",
          "dev.dcore.sim.threads.patching.",
          "java.io.ObjectStreamClass$",
          "java.lang.Class",
          "java.lang.Module",
          "java.lang.invoke.ClassSpecializer",
          "java.lang.invoke.LambdaFormEditor",
          "java.lang.invoke.MethodHandleNatives",
          "java.lang.invoke.MethodHandles",
          "java.lang.reflect.Proxy",
          "java.net.URL",
          "java.security.",
          "java.text.Collator",
          "java.text.DateFormatSymbols",
          "java.text.SimpleDateFormat",
          "java.time.",
          "java.util.Calendar",
          "java.util.Currency",
          "java.util.Locale",
          "java.util.ResourceBundle",
          "javax.crypto.",
          "jdk.internal.loader.",
          "jdk.internal.util.ReferencedKey",
          "jdk.internal.vm.SharedThreadContainer",
          "jdk.internal.vm.ThreadContainers",
          "sun.util.calendar.",
          "sun.util.cldr.",
          "sun.util.locale.",
          "sun.util.resources.");

  /// The classes that use atomics only for seeds, serial numbers and totals. Unlike a keeper, they
  /// may synchronize by other means.
  private static final List<String> COUNTERS =
      List.of(
          "java.lang.ThreadLocal",
          "java.net.InetAddress",
          "java.nio.Bits",
          "java.util.SplittableRandom",
          "java.util.Timer",
          "java.util.concurrent.Executors$DefaultThreadFactory",
          "java.util.concurrent.ScheduledThreadPoolExecutor",
          "java.util.concurrent.ThreadLocalRandom",
          "java.util.logging.LogRecord",
          "jdk.internal.random.");

  private static final StackWalker STACK =
      StackWalker.getInstance(
          EnumSet.of(
              Option.RETAIN_CLASS_REFERENCE, Option.DROP_METHOD_INFO, Option.SHOW_HIDDEN_FRAMES));

  private Housekeeping() {}

  /// Whether the class, named as in a class file, owns such a table.
  public static boolean isKeeper(String internalName) {
    return Prefixes.match(KEEPERS, internalName.replace('/', '.'));
  }

  /// Whether the calling thread is using the object as a part of such a table.
  static boolean isUsing(Object object) {
    return Prefixes.match(PARTS, object.getClass().getName()) && STACK.walk(new Housekeeping());
  }

  /// Looks for a keeper or a counter between the hook and the nearest caller outside the JDK.
  @Override
  public Boolean apply(Stream<StackFrame> frames) {
    boolean inHook = true;
    boolean callsAtomic = false;
    for (Iterator<StackFrame> each = frames.iterator(); each.hasNext(); ) {
      Class<?> type = each.next().getDeclaringClass();
      if (inHook) {
        inHook = !type.getName().equals(Bridge.TYPE_NAME);
      } else if (Prefixes.match(KEEPERS, type.getName())
          || (callsAtomic && Prefixes.match(COUNTERS, type.getName()))) {
        return true;
      } else if (type.getClassLoader() != null) {
        break;
      }
      callsAtomic = type.getName().startsWith(ATOMICS);
    }
    return false;
  }
}
