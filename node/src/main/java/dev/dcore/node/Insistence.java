package dev.dcore.node;

import dev.dcore.node.context.Failures;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Work for a store that may be away for a while.
final class Insistence {
  /// When others go on with what a node was doing that has died.
  static final Duration TIME = Duration.ofSeconds(30);

  /// Time between two tries when the store does not answer.
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(Insistence.class);

  private Insistence() {}

  /// Asks the store something, and waits for the answer.
  @FunctionalInterface
  interface Ask<R> {
    R answer() throws InterruptedException;
  }

  /// Asks until the store answers.
  ///
  /// @return null when the node is stopped
  static <R> @Nullable R insist(Ask<R> ask) throws InterruptedException {
    for (boolean first = true; ; first = false) {
      try {
        return ask.answer();
      } catch (CompletionException e) {
        Throwable why = Failures.causeOf(e);
        if (why instanceof IllegalStateException && !(why instanceof TooManyRequests)) {
          return null;
        }
        if (first) {
          LOG.warn("A worker or reader tries again: {}", why.getMessage());
        }
        Thread.sleep(PAUSE);
      }
    }
  }
}
