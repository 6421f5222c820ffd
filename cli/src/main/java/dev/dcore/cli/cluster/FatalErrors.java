package dev.dcore.cli.cluster;

import dev.dcore.cli.logging.Logging;
import dev.dcore.node.Node;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Terminates an agent's process after a fatal error, so that a supervisor such as systemd can
/// restart the agent. We cannot rely on the JVM for this. It exits by itself only when the heap or
/// metaspace runs out, and only if it was started with the launcher's flags.
final class FatalErrors implements AutoCloseable {
  /// The same exit code as with `-XX:+ExitOnOutOfMemoryError`.
  private static final int EXIT_OUT_OF_MEMORY = 3;

  private static final int EXIT_FAILURE = 1;

  /// How long the agent has to close its ports and its log after its node fails. After this time
  /// the process is halted.
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(15);

  /// The out-of-memory message, encoded in advance so that printing it needs no allocation.
  private static final byte[] OUT_OF_MEMORY_MESSAGE =
      "dcore: the agent ran out of memory and exits: give it more --memory\n"
          .getBytes(StandardCharsets.UTF_8);

  private static final Logger LOG = LoggerFactory.getLogger(FatalErrors.class);

  private final Thread.@Nullable UncaughtExceptionHandler previous =
      Thread.getDefaultUncaughtExceptionHandler();

  private FatalErrors() {}

  /// Handles the uncaught exceptions of all threads until closed. Call it before the node and its
  /// applications start their threads.
  static FatalErrors handle() {
    FatalErrors handler = new FatalErrors();
    Thread.setDefaultUncaughtExceptionHandler(FatalErrors::onUncaught);
    return handler;
  }

  @Override
  public void close() {
    Thread.setDefaultUncaughtExceptionHandler(previous);
  }

  /// Ensures that the process ends if the node fails, even if the orderly shutdown hangs.
  static void guard(Node node) {
    var _ =
        node.whenDown()
            .exceptionally(
                _ -> {
                  Thread.ofPlatform().daemon().name("dcore-exit").start(FatalErrors::haltLater);
                  return null;
                });
  }

  private static void haltLater() {
    try {
      Thread.sleep(CLOSE_WAIT);
    } catch (InterruptedException _) {
      // Halt early.
    }
    Runtime.getRuntime().halt(EXIT_FAILURE);
  }

  private static void onUncaught(Thread thread, Throwable failure) {
    boolean outOfMemory = failure instanceof OutOfMemoryError;
    if (!outOfMemory && !isFatal(thread, failure)) {
      LOG.error("The thread {} failed", thread.getName(), failure);
      return;
    }
    try {
      if (outOfMemory) {
        System.err.write(OUT_OF_MEMORY_MESSAGE, 0, OUT_OF_MEMORY_MESSAGE.length);
      } else {
        System.err.println("dcore: the agent cannot continue and exits: " + failure);
      }
      LOG.error("The agent exits, because the thread {} failed", thread.getName(), failure);
      Logging.close();
    } finally {
      Runtime.getRuntime().halt(outOfMemory ? EXIT_OUT_OF_MEMORY : EXIT_FAILURE);
    }
  }

  /// Returns whether an uncaught exception must end the process. The node cannot work without its
  /// event loop and disk threads. On other threads, only a failure of the JVM itself is fatal.
  private static boolean isFatal(Thread thread, Throwable failure) {
    return thread.getName().startsWith("dcore-loop-")
        || thread.getName().startsWith("dcore-disk-")
        || (failure instanceof VirtualMachineError && !(failure instanceof StackOverflowError));
  }
}
