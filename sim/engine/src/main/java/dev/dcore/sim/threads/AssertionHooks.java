package dev.dcore.sim.threads;

import dev.dcore.sim.threads.patching.Exemption;
import dev.dcore.sim.threads.patching.Patch;
import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Hooks in JDK methods (see [Patch]) that fail a simulated run as soon as an `AssertionError` is
/// thrown or completes a future. Otherwise a server or thread pool could swallow the error.
///
/// Each hook receives the *carrier*, the real thread that executes the run's simulated threads. Its
/// *home* is the simulated process that is currently running.
// Hooks are called only by generated code, which passes arguments by position. A hook must
// therefore declare unused parameters if they precede one that it needs.
@SuppressWarnings("UnusedVariable")
final class AssertionHooks {
  private static final String FUTURES = "java\\.util\\.concurrent\\.\\w*(Future|Task).*";

  private AssertionHooks() {}

  @Patch("java/lang/Throwable.fillInStackTrace()")
  static void errorCreated(Carrier carrier, Throwable error) {
    carrier.observer.onException(error);
    if (error instanceof AssertionError) {
      failRunIfNeeded(carrier, error, false);
    }
  }

  /// Called when an error completes a future. Bytecode that the simulator has instrumented also
  /// calls this before it throws an error that was created elsewhere.
  @Patch({
    "java/util/concurrent/CompletableFuture.failedFuture(Ljava/lang/Throwable;)",
    "java/util/concurrent/CompletableFuture.failedStage(Ljava/lang/Throwable;)"
  })
  static void errorRaised(Carrier carrier, @Nullable Object error) {
    if (error instanceof AssertionError assertion) {
      failRunIfNeeded(carrier, assertion, true);
    }
  }

  @Patch("java/util/concurrent/CompletableFuture.completeExceptionally(Ljava/lang/Throwable;)")
  static void futureFailed(Carrier carrier, Object future, @Nullable Throwable error) {
    errorRaised(carrier, error);
  }

  /// Fails the run with this error, unless the error is to be ignored. `raised` is false if the
  /// error is only being constructed. In that case `ErrorFlow` predicts whether it will be thrown.
  private static void failRunIfNeeded(Carrier carrier, Throwable error, boolean raised) {
    Consumer<Throwable> allowed = carrier.onAllowedAssertion;
    // `really` runs the check outside the simulation, because it reads real class files.
    if (carrier.where().isInProcess()
        && (!carrier.allowsCaughtAssertions || allowed != null)
        && !carrier.isOver()
        && carrier.failure() == null
        && carrier.really(() -> isFailure(carrier, error, raised))) {
      if (carrier.allowsCaughtAssertions) {
        Objects.requireNonNull(allowed).accept(error);
      } else {
        carrier.home().failed(error);
        carrier.mayBeCaught = error;
      }
    }
  }

  private static boolean isFailure(Carrier carrier, Throwable error, boolean raised) {
    List<StackFrame> stack =
        StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
            .walk(frames -> frames.toList());
    if (isLeftToJUnit(carrier, stack)) {
      return false;
    }
    for (StackFrame frame : stack) {
      String library = Exemption.CATCHES_ASSERTIONS.find(frame.getClassName());
      if (library != null) {
        carrier.unexplored.add("assertions caught by " + library);
        return false;
      }
    }
    return raised || ErrorFlow.isRaised(error.getClass(), stack);
  }

  /// JUnit sees what the test's own thread does not catch, and a test may catch errors on purpose.
  /// But a future that runs a callback on that thread would swallow the error.
  private static boolean isLeftToJUnit(Carrier carrier, List<StackFrame> stack) {
    return carrier.testThread != null
        && carrier.testThread.equals(carrier.running())
        && stack.stream().noneMatch(it -> it.getClassName().matches(FUTURES));
  }
}
