package dev.dcore.sim.loading;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Home;
import dev.dcore.sim.threads.OwnJvm;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.patching.Bridge;
import java.security.CodeSource;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Finds the user's own code on a stack, as opposed to libraries, generated classes and dcore; see
/// [ClassPath#isOwn]. Calling it does not change a run.
public final class OwnFrames {
  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  private static final StackWalker CLASSES =
      StackWalker.getInstance(StackWalker.Option.DROP_METHOD_INFO);

  private static final ClassValue<Boolean> IS_OWN =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          if (!Stacks.isUsers(type.getName())) {
            return false;
          } else if (type.getClassLoader() instanceof ClassPath.Source source) {
            return source.classPath().isOwn(type.getName());
          }
          String location = locationOf(type);
          return location.startsWith("file:")
              && location.endsWith("/")
              && !location.equals(locationOf(OwnFrames.class));
        }
      };

  private OwnFrames() {}

  /// Returns the calling thread's own frames, from the innermost. An event loop often has none.
  public static List<StackTraceElement> innermost(int countMax) {
    return Carrier.outside(
        () ->
            STACK.walk(
                frames ->
                    frames
                        .filter(frame -> IS_OWN.get(frame.getDeclaringClass()))
                        .limit(countMax)
                        .map(StackWalker.StackFrame::toStackTraceElement)
                        .toList()));
  }

  /// Whether the class is part of a member or a client.
  public static boolean isOfProduct(String type) {
    return type.startsWith("dev.dcore.node.") || type.startsWith("dev.dcore.io.");
  }

  /// Whether a member or a client is running, as opposed to a callback of the user's.
  public static boolean isInProduct() {
    return Carrier.outside(
        () ->
            CLASSES.walk(frames -> isInProduct(frames.map(StackWalker.StackFrame::getClassName))));
  }

  /// @param stack the classes of a stack's frames, from the innermost
  public static boolean isInProduct(Stream<String> stack) {
    return stack
        .filter(type -> !type.startsWith("dev.dcore.sim.runtime.")) // It calls the observers.
        .filter(type -> isOfProduct(type) || Stacks.isUsers(type))
        .limit(1)
        .anyMatch(OwnFrames::isOfProduct);
  }

  /// Whether the method that has called a hook was itself called from outside dcore. An election
  /// only forwards calls to its lock.
  public static boolean callsHandle() {
    return !Carrier.outside(
        () ->
            CLASSES.walk(
                frames ->
                    isInProduct(
                        frames
                            .map(StackWalker.StackFrame::getClassName)
                            .dropWhile(type -> !isOfProduct(type))
                            .skip(1)
                            .dropWhile("dev.dcore.io.coordinators.Election"::equals))));
  }

  /// Returns the frame that has called one of the simulator's hooks, if it is the user's own.
  public static Optional<StackTraceElement> callerOfHook() {
    return firstIfOwn(
        frames ->
            frames.dropWhile(frame -> !frame.getClassName().equals(Bridge.TYPE_NAME)).skip(1));
  }

  /// Returns the frame that has called into the JDK, if it is the user's own and can be preempted.
  public static Optional<StackTraceElement> callerOfJdk() {
    return firstIfOwn(frames -> frames.filter(OwnFrames::isOfRun));
  }

  private static Optional<StackTraceElement> firstIfOwn(
      UnaryOperator<Stream<StackWalker.StackFrame>> selection) {
    return Carrier.outside(
        () ->
            STACK
                .walk(frames -> selection.apply(frames).findFirst())
                .filter(frame -> IS_OWN.get(frame.getDeclaringClass()))
                .map(StackWalker.StackFrame::toStackTraceElement));
  }

  private static boolean isOfRun(StackWalker.StackFrame frame) {
    return frame.getDeclaringClass().getClassLoader() instanceof ReusableLoader;
  }

  /// Returns the own frames of a stack trace from the given process.
  ///
  /// @param program the class of the run's `main`, for a process without a class path of its own
  public static List<StackTraceElement> in(
      StackTraceElement[] stack, Home process, Class<?> program) {
    OwnJvm jvm = process.jvm();
    ClassPath classPath =
        jvm != null && jvm.loader() instanceof ClassPath.Source source
            ? source.classPath()
            : ClassPath.of(program);
    return Carrier.outside(
        () ->
            Stream.of(stack)
                .filter(frame -> Stacks.isUsers(frame) && classPath.isOwn(frame.getClassName()))
                .toList());
  }

  /// Returns the project's innermost line in a stack trace. A library's line would not tell two
  /// failures apart, so it is only the fallback.
  ///
  /// @param program any class of the program
  public static String line(StackTraceElement[] stack, Class<?> program) {
    return Carrier.outside(
        () ->
            Stream.of(stack)
                .filter(frame -> ClassPath.of(program).isOfProject(frame.getClassName()))
                .findFirst()
                .map(Stacks::lineOf)
                .orElseGet(() -> Stacks.line(stack)));
  }

  private static String locationOf(Class<?> type) {
    CodeSource source = type.getProtectionDomain().getCodeSource();
    return String.valueOf(source == null ? null : source.getLocation());
  }
}
