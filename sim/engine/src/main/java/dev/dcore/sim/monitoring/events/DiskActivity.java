package dev.dcore.sim.monitoring.events;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;

/// A timeline event of a simulated disk: a program has synced a file, a file operation has failed,
/// or a power loss has undone a change.
///
/// @param name the description of the event
/// @param level the event's importance, which is `WARNING` if an operation failed or data was lost
public record DiskActivity(String name, Level level) implements TraceEvent {
  public DiskActivity {
    name = ShownText.of(name);
  }

  @Override
  public void describe(TraceFields fields) {
    // There are no fields: the name is the whole message.
  }
}
