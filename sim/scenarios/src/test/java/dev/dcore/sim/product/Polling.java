package dev.dcore.sim.product;

import dev.dcore.kernel.errors.DcoreException;
import java.io.IOException;

/// A consumer that polls for work. Unlike a [Load#repeat] task, it keeps running while the load is
/// paused.
@FunctionalInterface
interface Polling {
  void poll() throws DcoreException, IOException, InterruptedException;

  static void start(Load load, Polling consumer) {
    load.context.thread(
        () -> {
          while (true) {
            try {
              consumer.poll();
            } catch (DcoreException | IllegalStateException e) {
              load.checkFailure("poll", e);
            }
            Thread.sleep(load.millis(50, 400));
          }
        });
  }
}
