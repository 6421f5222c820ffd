package dev.dcore.sim.guided;

import dev.dcore.kernel.base.Mix;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;

/// Hashes a trace event to its *kind*, for [Coverage]. The kind consists of the event's name and
/// its text fields, such as a role or a reason. Numeric fields are ignored, and so are text fields
/// that contain digits, such as node names. These values differ between runs that behave alike, so
/// they would make every run look new.
final class EventKinds implements TraceFields {
  private long kind;

  long of(TraceEvent event) {
    kind = event.name().hashCode();
    event.describe(this);
    return kind;
  }

  @Override
  public TraceFields field(String key, long value) {
    return this;
  }

  @Override
  public TraceFields field(String key, String value) {
    for (int i = 0; i < value.length(); i++) {
      if (Character.isDigit(value.charAt(i))) {
        return this;
      }
    }
    kind = Mix.combine(kind, value.hashCode());
    return this;
  }
}
