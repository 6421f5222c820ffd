package dev.dcore.sim.threads;

import java.util.ConcurrentModificationException;
import java.util.IllegalFormatException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;

/// Tells programming errors from the exceptions that a correct program throws on purpose.
public final class Mistakes {
  /// How HotSpot begins the message of an exception that an instruction raises.
  private static final Pattern RAISED_BY_JVM =
      Pattern.compile(
          "Cannot (invoke|read|assign|load|store|enter|exit|throw) |class \\S+ cannot be cast to "
              + "|Index -?\\d+ out of bounds for length |/ by zero");

  /// The classes that programs call in order to have an argument rejected.
  private static final Pattern VALIDATORS =
      Pattern.compile("java\\.(util\\.(Objects|Optional\\w*)|lang\\.(Strict)?Math|math\\..*)");

  private Mistakes() {}

  /// Whether the exception says that the JVM or the JDK was misused, as by a null reference, a
  /// wrong cast or a bad index. One that the program creates itself never counts, whatever its
  /// class.
  public static boolean isProgrammingError(Throwable thrown) {
    Throwable error = unwrap(thrown);
    if (!(error instanceof NullPointerException
        || error instanceof ClassCastException
        || error instanceof IndexOutOfBoundsException
        || error instanceof ArithmeticException
        || error instanceof IllegalMonitorStateException
        || error instanceof IllegalFormatException
        || error instanceof UnsupportedOperationException
        || error instanceof ConcurrentModificationException)) {
      return false;
    }
    StackTraceElement[] stack = error.getStackTrace();
    if (stack.length == 0) {
      // Compiled code raises a shared exception without a stack, also for an exact addition.
      return error.getClass().getClassLoader() == null && !(error instanceof ArithmeticException);
    }
    int jdkFrames = 0;
    while (jdkFrames < stack.length && isOfJdk(stack[jdkFrames])) {
      jdkFrames++;
    }
    return jdkFrames > 0
        ? !VALIDATORS.matcher(stack[jdkFrames - 1].getClassName()).matches()
        : RAISED_BY_JVM.matcher(String.valueOf(error.getMessage())).lookingAt();
  }

  /// Returns the exception of a task, if this one only reports it to the thread that waited.
  public static Throwable unwrap(Throwable thrown) {
    return Stacks.causes(thrown).filter(each -> !isWrapper(each)).findFirst().orElse(thrown);
  }

  /// A `ForkJoinTask` wraps an exception in a new one of the same class.
  private static boolean isWrapper(Throwable thrown) {
    Throwable cause = thrown.getCause();
    return cause != null
        && (thrown instanceof ExecutionException
            || thrown instanceof CompletionException
            || (cause.getClass() == thrown.getClass()
                && thrown.getStackTrace().length > 0
                && isOfJdk(thrown.getStackTrace()[0])));
  }

  private static boolean isOfJdk(StackTraceElement frame) {
    String module = frame.getModuleName();
    return module != null && (module.startsWith("java.") || module.startsWith("jdk."));
  }
}
