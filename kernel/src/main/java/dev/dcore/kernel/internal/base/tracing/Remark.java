package dev.dcore.kernel.internal.base.tracing;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;

/// A trace event with free text, such as `n3 got the lease`, for code that defines no event types.
/// Its level is `NOTABLE`.
///
/// @param name the text
public record Remark(String name) implements TraceEvent {
  public Remark {
    // Make the text safe to print on one line of a log.
    name = ShownText.inline(name);
  }

  @Override
  public Level level() {
    return Level.NOTABLE;
  }

  @Override
  public void describe(TraceFields fields) {
    // A remark has no fields.
  }
}
