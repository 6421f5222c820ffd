package dev.dcore.node.internal.base;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Unwraps, converts and describes the exceptions from futures and from user code.
public final class Failures {
  private Failures() {}

  /// The node accepted a command, but stopped before it responded.
  public static final class StoppedInFlight extends IllegalStateException {
    private static final long serialVersionUID = 1;

    public StoppedInFlight(String message) {
      super(message);
    }
  }

  /// Converts the failure of a write. [StoppedInFlight] becomes an indeterminate failure, because
  /// the write may be in the log and may still commit. Other failures are returned unchanged.
  ///
  /// @param indeterminate a function that creates the indeterminate exception from a message
  public static Throwable ofWrite(Throwable cause, Function<String, Exception> indeterminate) {
    return cause instanceof StoppedInFlight
        ? indeterminate.apply(String.valueOf(cause.getMessage()))
        : cause;
  }

  /// Unwraps a `CompletionException` or `ExecutionException`.
  public static Throwable causeOf(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException || failure instanceof ExecutionException
            ? failure.getCause()
            : null;
    return cause == null ? failure : cause;
  }

  /// Waits uninterruptibly for a future, and throws its failure unwrapped.
  public static <T extends @Nullable Object> T join(CompletableFuture<T> future)
      throws DcoreException {
    try {
      return future.join();
    } catch (CompletionException e) {
      throw checked(e);
    }
  }

  /// Converts a future's failure to the checked exception that a blocking caller throws. An
  /// unchecked failure is rethrown instead.
  public static DcoreException checked(Throwable failure) {
    Throwable cause = causeOf(failure);
    return switch (cause) {
      case DcoreException failed -> failed;
      case RuntimeException unchecked -> throw unchecked;
      case Error error -> throw error;
      case TimeoutException _ ->
          new DcoreException(ErrorCode.INDETERMINATE, "there was no answer in time", cause);
      default -> new DcoreException(ErrorCode.of(cause), lineOf(cause), cause);
    };
  }

  /// Returns the first line of an exception's message, or its class name if that line is empty.
  public static String lineOf(Throwable failure) {
    String message = failure.getMessage();
    String line = message == null ? "" : message.lines().findFirst().orElse("");
    return line.isEmpty() ? failure.getClass().getSimpleName() : line;
  }

  /// Calls a user's listener, and logs what it throws. The change may be secret, so it is not
  /// logged.
  public static <T> void callLogged(Consumer<T> listener, T change) {
    try {
      listener.accept(change);
    } catch (Throwable e) {
      LoggerFactory.getLogger(Failures.class).warn("a listener failed", e);
    }
    // Clear the interrupt flag. If the listener left it set, the subscription would end.
    boolean _ = Thread.interrupted();
  }
}
