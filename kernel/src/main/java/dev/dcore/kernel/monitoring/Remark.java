package dev.dcore.kernel.monitoring;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.ShownText;

/// A trace event with free text, such as `n3 got the lease`, for code that defines no event types.
/// Its level is `NOTABLE`.
///
/// @param name the text
@Internal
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
