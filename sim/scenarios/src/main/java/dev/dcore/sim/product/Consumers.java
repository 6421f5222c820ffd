package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Subscription;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Repeatedly closes and recreates a node's *consumer*: a queue worker or a topic subscriber.
/// Checks that no handler is called after its subscription has been closed.
final class Consumers {
  /// Each node picks one of these as the maximum lifetime of its consumers. The short limit causes
  /// frequent replacements, and the long limit lets a consumer outlive a lease period.
  private static final List<Integer> LIFETIMES_MILLIS_MAX = List.of(15_000, 200_000);

  private final Incarnation incarnation;
  private final Function<Runnable, Subscription> open;
  private @Nullable Subscription current;
  private int closedCount;

  private Consumers(Incarnation incarnation, Function<Runnable, Subscription> open) {
    this.incarnation = incarnation;
    this.open = open;
  }

  /// Keeps a consumer running, and replaces it periodically.
  ///
  /// @param activity the name of this recurring activity; see [Load#repeat]
  /// @param open a function that starts a consumer. Its argument is a `Runnable` that fails if the
  ///   consumer has been closed, and that the consumer's handler must run at the start of each call
  static ApplicationRun keep(Load load, String activity, Function<Runnable, Subscription> open) {
    Consumers consumers = new Consumers(load.incarnation, open);
    boolean _ = consumers.replace();
    load.repeat(activity, load.oneOf(LIFETIMES_MILLIS_MAX), consumers::replace);
    return consumers::close;
  }

  private boolean replace() {
    close();
    int closedCountAtOpen = closedCount;
    current =
        open.apply(
            () ->
                check(closedCount == closedCountAtOpen, "%s calls a closed handler", incarnation));
    return true;
  }

  private void close() {
    if (current != null) {
      current.close();
      closedCount++;
    }
  }
}
