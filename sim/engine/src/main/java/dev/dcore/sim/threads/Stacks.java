package dev.dcore.sim.threads;

import dev.dcore.sim.threads.patching.Bridge;
import dev.dcore.sim.threads.patching.Exemption;
import dev.dcore.sim.threads.patching.Prefixes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Classifies stack frames as the user's program, a library or dcore itself, and formats stack
/// traces for failure reports.
public final class Stacks {
  private static final List<String> DCORE =
      List.of(
          "dev.dcore.kernel.",
          "dev.dcore.io.",
          "dev.dcore.node.",
          "dev.dcore.cli.",
          "dev.dcore.postgres.relay.",
          "dev.dcore.postgres.SimulatedPostgres",
          "dev.dcore.sim.threads.",
          "dev.dcore.sim.machines.",
          "dev.dcore.sim.aim.",
          "dev.dcore.sim.files.",
          "dev.dcore.sim.sockets.",
          "dev.dcore.sim.loading.",
          "dev.dcore.sim.persistence.DirectFiles",
          "dev.dcore.sim.explain.tracing.",
          "dev.dcore.sim.campaign.runner.ProgramTarget",
          "dev.dcore.sim.program.Simulated",
          "dev.dcore.sim.program.ProgramRun",
          "dev.dcore.sim.program.Replay");

  private static final String THREADS_PACKAGE = Stacks.class.getPackageName();
  private static final List<String> SIMULATOR =
      List.of(
          THREADS_PACKAGE,
          "dev.dcore.sim.files.",
          "dev.dcore.sim.sockets.",
          "dev.dcore.sim.machines.",
          "dev.dcore.sim.aim.",
          "dev.dcore.sim.loading.",
          "dev.dcore.sim.persistence.DirectFiles");

  /// The simulator's packages in which a thread may block on behalf of a JDK call.
  private static final List<String> WAITS = List.of(THREADS_PACKAGE, "dev.dcore.sim.files.");

  /// These call the user's method for each seed, on a real thread.
  private static final List<String> CALLERS =
      List.of("dev.dcore.sim.junit.SeedsExtension", "dev.dcore.sim.service.TrialScope");

  private static final int CAUSES_MAX = 8;

  private Stacks() {}

  private static boolean isLibrary(StackTraceElement frame) {
    return Exemption.NOT_USER_CODE.covers(frame.getClassName());
  }

  /// Whether the current call into the JDK comes from the user's program, rather than from dcore.
  public static boolean isCalledByUser() {
    return isCalledByUser(List.of(THREADS_PACKAGE));
  }

  /// Whether the current operation on a simulated file or socket comes from the user's program,
  /// rather than from a dcore node.
  public static boolean isUsedByUser() {
    return isCalledByUser(SIMULATOR);
  }

  private static boolean isCalledByUser(List<String> skipped) {
    return StackWalker.getInstance(StackWalker.Option.DROP_METHOD_INFO)
        .walk(
            frames ->
                frames
                    .map(StackWalker.StackFrame::getClassName)
                    .filter(
                        type ->
                            !Exemption.NOT_USER_CODE.covers(type) && !Prefixes.match(skipped, type))
                    .findFirst()
                    .map(type -> !Prefixes.match(DCORE, type))
                    .orElse(true));
  }

  /// Returns the innermost frame outside `java.base` and the hooks, or null if there is none.
  static StackWalker.@Nullable StackFrame callerOfJdk() {
    Module base = Object.class.getModule();
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(
            frames ->
                frames
                    .filter(
                        frame ->
                            !frame.getDeclaringClass().getModule().equals(base)
                                && !isOfHook(frame.getClassName()))
                    .findFirst())
        .orElse(null);
  }

  /// Whether the frame belongs to a hook, through which the simulator intercepts the program's
  /// calls.
  public static boolean isOfHook(StackTraceElement frame) {
    return isOfHook(frame.getClassName());
  }

  public static boolean isOfHook(String type) {
    return type.startsWith(THREADS_PACKAGE) || type.equals(Bridge.TYPE_NAME);
  }

  static boolean isLogging(StackTraceElement... stack) {
    return Stream.of(stack).anyMatch(frame -> Exemption.NODE_LOGGER.covers(frame.getClassName()));
  }

  /// If dcore's own code is calling a logger on this thread, returns the name of the calling class.
  /// Otherwise returns an empty string.
  public static String loggingNode() {
    boolean insideLogger = false;
    for (StackTraceElement frame : Thread.currentThread().getStackTrace()) {
      String type = frame.getClassName();
      if (Exemption.NODE_LOGGER.covers(type)) {
        insideLogger = true;
      } else if (isUsers(frame)) {
        break;
      } else if (insideLogger && !isLibrary(frame)) {
        return type;
      }
    }
    return "";
  }

  /// Whether the frame belongs to the user's program.
  public static boolean isUsers(StackTraceElement frame) {
    return isUsers(frame.getClassName());
  }

  public static boolean isUsers(String type) {
    return !Exemption.NOT_USER_CODE.covers(type) && !Prefixes.match(DCORE, type);
  }

  /// Whether the innermost frame that is not library code belongs to the user's program.
  static boolean beginsWithUser(StackTraceElement... stack) {
    return Stream.of(stack)
        .filter(frame -> !isLibrary(frame) && !Prefixes.match(WAITS, frame.getClassName()))
        .limit(1)
        .anyMatch(Stacks::isUsers);
  }

  static boolean isOnlyOfLibraries(StackTraceElement... stack) {
    return Stream.of(stack)
        .allMatch(frame -> isLibrary(frame) || frame.getClassName().startsWith(THREADS_PACKAGE));
  }

  /// Formats a thread dump. For each thread, it shows the machine, the name, the stack, and who
  /// holds the lock that the thread is waiting for. Threads that wait at the same place are
  /// grouped. All the threads must be suspended during this call.
  public static String withHolders(List<SimThread> threads) {
    ThreadDump dump = new ThreadDump(threads);
    Map<List<String>, List<SimThread>> groups = new LinkedHashMap<>();
    for (SimThread thread : threads) {
      SimThread holder = dump.awaitedBy(thread);
      String lock = holder == null ? "" : " for a lock that \"" + holder.name() + "\" holds";
      List<String> place = List.of(thread.home.name(), lock, frames(thread.stack()));
      groups.computeIfAbsent(place, _ -> new ArrayList<>()).add(thread);
    }
    return groups.entrySet().stream()
        .map(each -> heading(each.getValue(), each.getKey().get(1)) + each.getKey().getLast())
        .collect(Collectors.joining("\n"));
  }

  /// Maps the number of each thread that waits for a lock to the lock's holder.
  public static Map<Integer, SimThread> lockHolders(List<SimThread> threads) {
    ThreadDump dump = new ThreadDump(threads);
    Map<Integer, SimThread> holders = new TreeMap<>();
    threads.forEach(each -> holders.computeIfAbsent(each.number(), _ -> dump.awaitedBy(each)));
    return holders;
  }

  private static String heading(List<SimThread> group, String lock) {
    SimThread first = group.getFirst();
    String others = group.size() == 1 ? "" : ", with " + (group.size() - 1) + " more";
    String verb = Spinners.isSpinning(first) ? "spins" : "waits";
    return first.home.name() + ": \"" + first.name() + "\" " + verb + lock + others;
  }

  /// Whether the exception or one of its causes is a timeout. This is decided by class name,
  /// because libraries have no common type for timeouts.
  public static boolean isTimeout(Throwable thrown) {
    return causes(thrown).anyMatch(each -> each.getClass().getName().endsWith("TimeoutException"));
  }

  /// Returns the throwable, followed by its causes.
  public static Stream<Throwable> causes(Throwable thrown) {
    return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX);
  }

  public static Throwable rootCause(Throwable thrown) {
    return causes(thrown).toList().getLast();
  }

  /// Formats the stack traces of a throwable and its causes.
  public static String of(Throwable thrown) {
    return causes(thrown)
        .map(each -> each + frames(each.getStackTrace()))
        .collect(Collectors.joining("\nCaused by: "));
  }

  /// Formats a stack, trimmed at both ends. At the top, only the library method that the program
  /// called is kept, without its internals. At the bottom, everything below the program's outermost
  /// frame is dropped. A stack with only library frames is shown in full.
  static String frames(StackTraceElement... fullStack) {
    StackTraceElement[] stack =
        Stream.of(fullStack)
            .takeWhile(frame -> !Prefixes.match(CALLERS, frame.getClassName()))
            .filter(frame -> !isOfHook(frame) && !Prefixes.match(SIMULATOR, frame.getClassName()))
            .toArray(StackTraceElement[]::new);
    int first = 0;
    while (first + 1 < stack.length && isLibrary(stack[first + 1]) && isLibrary(stack[first])) {
      first++;
    }
    if (first == stack.length - 1 && isLibrary(stack[first])) {
      first = 0;
    }
    int last = stack.length - 1;
    while (last >= 0 && !isUsers(stack[last])) {
      last--;
    }
    return Arrays.stream(stack, first, last < 0 ? stack.length : last + 1)
        .map(frame -> "\n    at " + frame)
        .collect(Collectors.joining());
  }

  /// Returns the innermost source location in the user's program, such as `Shop.java:17`. Falls
  /// back to a location in dcore.
  public static String line(StackTraceElement... stack) {
    return Stream.concat(
            Stream.of(stack).filter(Stacks::isUsers),
            Stream.of(stack)
                .filter(frame -> !isLibrary(frame))
                .filter(frame -> !Prefixes.match(SIMULATOR, frame.getClassName())))
        .findFirst()
        .map(Stacks::lineOf)
        .orElse("a thread of the JDK");
  }

  /// Formats a frame as file and line, or as class and method if it has no debug information.
  public static String lineOf(StackTraceElement frame) {
    return frame.getFileName() == null || frame.getLineNumber() < 0
        ? frame.getClassName() + "." + frame.getMethodName()
        : frame.getFileName() + ":" + frame.getLineNumber();
  }
}
