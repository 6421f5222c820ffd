package dev.dcore.spring;

import dev.dcore.node.internal.coordination.schedules.Candidacy;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.context.support.AbstractApplicationContext;

/// Lets Spring's shutdown wait for the work of this instance's leaders.
final class Candidacies {
  /// The methods that block until a shutdown in progress is complete; see [#isStopping].
  private static final List<String> SHUTDOWN_METHODS =
      List.of("java.lang.Runtime.exit", AbstractApplicationContext.class.getName() + ".close");

  /// How often to check, during a shutdown, whether the application's code is blocked in one of the
  /// `SHUTDOWN_METHODS`.
  private static final Duration STOP_POLL = Duration.ofMillis(200);

  private Candidacies() {}

  /// Returns a future that completes when all the candidacies have ended.
  ///
  /// A leader's work may itself shut the application down, for example by calling `System.exit`.
  /// That call blocks until the shutdown completes. To avoid a deadlock, the future does not wait
  /// for such a candidacy.
  static CompletableFuture<Void> whenEnded(Collection<Candidacy> candidacies) {
    Thread caller = Thread.currentThread();
    return CompletableFuture.allOf(
        candidacies.stream()
            .map(each -> whenEnded(each, caller))
            .toArray(CompletableFuture<?>[]::new));
  }

  private static CompletableFuture<Void> whenEnded(Candidacy candidacy, Thread caller) {
    CompletableFuture<Void> done = candidacy.ended().copy();
    Runnable watch =
        () -> {
          while (!done.thenApply(_ -> true)
              .completeOnTimeout(false, STOP_POLL.toNanos(), TimeUnit.NANOSECONDS)
              .join()) {
            Thread worker = candidacy.applicationThread();
            if (worker != null && isStopping(worker, caller)) {
              done.complete(null);
            }
          }
        };
    Thread.ofVirtual().name("dcore-stop-" + candidacy.name()).start(watch);
    return done;
  }

  /// Whether the application's code is waiting for a shutdown in progress. Neither Spring nor the
  /// JVM reports that, so this inspects the thread's stack.
  private static boolean isStopping(Thread worker, Thread caller) {
    return worker.equals(caller)
        || Stream.of(worker.getStackTrace())
            .anyMatch(
                call ->
                    SHUTDOWN_METHODS.contains(call.getClassName() + "." + call.getMethodName()));
  }
}
