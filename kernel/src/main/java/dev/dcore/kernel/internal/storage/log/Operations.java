package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.DiskOperation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Submits disk operations for the parts of a [Log]. The log is a state machine that does no I/O
/// itself, so each operation is emitted as an *effect*, an output of the current step. Each
/// operation gets a ticket (request id) that encodes which part submitted it, so that the
/// completion can be routed back to that part.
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

  /// The lowest bits of a ticket are the index of its part in this list.
  private static final List<Part> PARTS = List.of(Part.values());

  private static final int PART_BITS = 3;

  private long submitted;
  private int inFlight;
  private @Nullable Effects<LogEffect> effects;

  /// Starts a step of the log. Effects are added to `step` until [#end] is called.
  void begin(Effects<LogEffect> step) {
    effects = step;
  }

  void end() {
    effects = null;
  }

  void emit(LogEffect effect) {
    Invariant.present(effects, "cannot emit an effect outside a step").add(effect);
  }

  void submit(Part part, DiskOperation operation) {
    long ticket = (++submitted << PART_BITS) | PARTS.indexOf(part);
    inFlight++;
    emit(new LogEffect.Operation(ticket, operation));
  }

  /// Counts an operation as completed, and returns the part that submitted it.
  ///
  /// @param ticket the operation's ticket; only its lowest bits are used
  Part onCompleted(long ticket) {
    inFlight--;
    Invariant.check(inFlight >= 0, "more operations completed than were submitted");
    return PARTS.get((int) (ticket & ((1 << PART_BITS) - 1)));
  }

  boolean idle() {
    return inFlight == 0;
  }
}
