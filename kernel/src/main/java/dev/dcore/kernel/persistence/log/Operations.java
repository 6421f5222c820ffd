package dev.dcore.kernel.persistence.log;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Invariant;
import dev.dcore.kernel.persistence.DiskOperation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Gives each operation its ticket, which says whose it is, and carries what the parts of a log say
/// to the step that is in progress.
final class Operations {
  /// The parts of a log that use the disk.
  enum Part {
    RECOVERY,
    BATCHES,
    SYNC,
    ROTATION,
    PREPARATION,
    REMOVAL
  }

  /// The lowest bits of a ticket are the place of its part in this list.
  private static final List<Part> PARTS = List.of(Part.values());

  private static final int PART_BITS = 3;

  private long asked;
  private int inFlight;
  private @Nullable Effects<LogEffect> effects;

  /// For the time of one step.
  void begin(Effects<LogEffect> step) {
    effects = step;
  }

  void end() {
    effects = null;
  }

  void say(LogEffect effect) {
    Invariant.present(effects, "a part speaks within a step").add(effect);
  }

  void ask(Part part, DiskOperation operation) {
    long ticket = (++asked << PART_BITS) | PARTS.indexOf(part);
    inFlight++;
    say(new LogEffect.Operation(ticket, operation));
  }

  /// Whose operation has ended.
  ///
  /// @param ticket may have anything in the bits above those that were given
  Part ended(long ticket) {
    inFlight--;
    Invariant.check(inFlight >= 0, "an operation ends once");
    return PARTS.get((int) (ticket & ((1 << PART_BITS) - 1)));
  }

  boolean idle() {
    return inFlight == 0;
  }
}
