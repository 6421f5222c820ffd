package dev.dcore.sim.explain.tracing;

import dev.dcore.sim.explain.spans.Caller;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import dev.dcore.sim.explain.spans.Spans;
import dev.dcore.sim.loading.OwnFrames;
import dev.dcore.sim.threads.Home;
import dev.dcore.sim.threads.Stacks;
import java.io.IOException;
import java.net.MalformedURLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Records the network errors that reach the user's code, and the exceptions that end tasks and
/// threads. Their messages are read only after the run, because that may call the program.
@SuppressWarnings("ReferenceEquality") // So may equals.
final class Exceptions {
  /// Later exceptions are not recorded. Each keeps its stack trace in memory.
  private static final int KEPT_MAX = 10_000;

  private record Thrown(Span span, Home home, @Nullable Object task, Throwable exception) {}

  private final Spans spans;
  private final Callers callers;
  private final List<Thrown> errors = new ArrayList<>();
  private final List<Thrown> deaths = new ArrayList<>();

  Exceptions(Spans spans, Callers callers) {
    this.spans = spans;
    this.callers = callers;
  }

  static boolean isNetworkError(Throwable exception) {
    return exception instanceof IOException
        && !(exception instanceof MalformedURLException)
        && exception.getClass().getName().startsWith("java.net.");
  }

  /// @param server where the thread has failed to connect, if that is the error
  void onNetworkError(Throwable exception, @Nullable String server) {
    Caller caller = callers.current();
    Span last = errors.isEmpty() ? null : errors.getLast().span;
    boolean isWrapper = last != null && spans.isLatest(last) && last.caller().equals(caller);
    if (caller.line() != null && !isWrapper && errors.size() < KEPT_MAX) {
      String text = server == null ? "gets" : "connects to " + server + ", and gets";
      errors.add(start(Kind.ERROR, caller, text, null, exception));
    }
  }

  void onDeath(@Nullable Object task, Throwable exception) {
    if (deaths.size() < KEPT_MAX
        && Stream.of(exception.getStackTrace()).anyMatch(Stacks::isUsers)) {
      String text =
          switch (task) {
            case Thread _ -> "a thread dies of";
            case RunnableScheduledFuture<?> future when future.isPeriodic() ->
                "a periodic task never runs again, because it dies of";
            case null, default -> "a task dies of";
          };
      deaths.add(start(Kind.DEATH, callers.at(null), text, task, exception));
    }
  }

  private Thrown start(
      Kind kind, Caller caller, String text, @Nullable Object task, Throwable exception) {
    Span span = spans.start(kind, caller, text);
    span.fail();
    return new Thrown(span, callers.thread().home(), task, exception);
  }

  void onResultRead(Object task) {
    for (Thrown each : deaths) {
      if (each.task == task) {
        each.span.finish("its future is read", List.of(), false);
      }
    }
  }

  boolean hasJustDied() {
    return !deaths.isEmpty() && deaths.getLast().span.lane().number() == callers.thread().number();
  }

  /// Adds the messages and lines.
  ///
  /// @param failure the exception that has failed the run, which is no clue to itself
  void describe(Class<?> program, @Nullable Throwable failure) {
    for (Thrown each : Stream.concat(errors.stream(), deaths.stream()).toList()) {
      Throwable root =
          each.span.kind() == Kind.DEATH ? Stacks.rootCause(each.exception) : each.exception;
      String text = headline(each.exception);
      String cause = text.contains(headline(root)) ? "" : ", caused by " + headline(root);
      each.span.describe(each.span.text() + " " + text + cause, List.of());
      each.span.finishAt(
          Callers.lineOf(OwnFrames.in(each.exception.getStackTrace(), each.home, program)));
      if (each.exception == failure) {
        each.span.finish("the run fails", List.of(), false);
      }
    }
  }

  static String headline(Throwable exception) {
    String message = exception.getMessage();
    return exception.getClass().getSimpleName()
        + (message == null ? "" : ": " + message.lines().findFirst().orElse(""));
  }
}
