package dev.dcore.sim.threads;

import dev.dcore.sim.threads.patching.Patch;
import org.jspecify.annotations.Nullable;

/// Hooks in JDK methods (see [Patch]) that let a [ThreadObserver] follow work from one thread to
/// another, and see the exceptions that futures swallow.
@SuppressWarnings("UnusedVariable") // A hook receives its arguments by position.
final class TaskHooks {
  private TaskHooks() {}

  @Patch(
      "java/util/concurrent/ThreadPoolExecutor.beforeExecute(Ljava/lang/Thread;Ljava/lang/Runnable;)")
  static void taskStarts(Carrier carrier, Object pool, Thread worker, Object task) {
    carrier.observer.onTaskStart(task);
  }

  @Patch("java/util/concurrent/FutureTask.setException(Ljava/lang/Throwable;)")
  static void taskDied(Carrier carrier, @Nullable Object task, @Nullable Throwable thrown) {
    AssertionHooks.errorRaised(carrier, thrown);
    forkDied(carrier, task, thrown);
  }

  @Patch("java/util/concurrent/CompletableFuture.encodeThrowable(Ljava/lang/Throwable;)")
  static void stageDied(Carrier carrier, @Nullable Throwable thrown) {
    taskDied(carrier, null, thrown);
  }

  @Patch("java/util/concurrent/ForkJoinTask.trySetException(Ljava/lang/Throwable;)")
  static void forkDied(Carrier carrier, @Nullable Object task, @Nullable Throwable thrown) {
    if (thrown != null) {
      carrier.observer.onDeath(task, thrown);
    }
  }

  @Patch("java/util/concurrent/FutureTask.report(I)")
  static void resultRead(Carrier carrier, Object task) {
    carrier.observer.onResultRead(task);
  }

  @Patch("jdk/internal/net/http/MultiExchange.responseAsync(Ljava/util/concurrent/Executor;)")
  static void httpRequested(Carrier carrier, Object exchange) {
    carrier.observer.onHttpRequest(exchange);
  }

  @Patch("jdk/internal/net/http/Http1Request.headers()")
  static void httpRequestBegins(Carrier carrier, Object writer) {
    carrier.observer.onHttpWriter(writer);
  }
}
