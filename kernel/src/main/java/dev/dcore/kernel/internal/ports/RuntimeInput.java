package dev.dcore.kernel.internal.ports;

import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.service.Question;
import java.util.function.Consumer;

/// The inputs of a node's event loop.
public sealed interface RuntimeInput {
  /// Starts the node. It is the first input, and occurs once.
  record Start() implements RuntimeInput {}

  /// The [Alarm] has fired.
  record Woken() implements RuntimeInput {}

  record Network(TransportEvent event) implements RuntimeInput {}

  record Storage(DiskEvent event) implements RuntimeInput {}

  /// A command from the application.
  record Asked(Command command) implements RuntimeInput {}

  /// Marks the end of an iteration of the loop, when no more inputs are waiting. It occurs only if
  /// the iteration handled at least one input. Requests that arrived together can now be processed
  /// as a batch.
  record TurnEnded() implements RuntimeInput {}

  /// A request from the application to a service on the loop. It is answered exactly once, by a
  /// [Delivery.Completed] with the same `ticket`, which is a correlation id.
  ///
  /// @param answer a callback that receives the service's answer. It runs on the loop, before the
  ///   `Completed` is delivered
  record Consulted(long ticket, Question<?> question, Consumer<Object> answer)
      implements RuntimeInput {}
}
