package dev.dcore.kernel.internal.storage.checkpoint;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.DiskOperation;
import org.jspecify.annotations.Nullable;

/// Submits the disk operations of the [Checkpoints] state machine, and adds effects to the output
/// of its current step. Each operation gets a *ticket*, an id that comes back with its result.
///
/// At most one operation is awaited at a time. Deletions run concurrently and are not awaited. A
/// failed deletion does no harm, because the leftover file is found again at the next startup.
final class PendingOperation {
  /// This bit is set in the ticket of a deletion.
  private static final long DELETION = 1;

  private final long ticketBase;
  private long count;

  /// The ticket of the awaited operation.
  private long ticket;

  private @Nullable Effects<CheckpointEffect> effects;

  /// @param ticketBase the high bits to set in every ticket. Its lower 56 bits must be zero
  PendingOperation(long ticketBase) {
    this.ticketBase = ticketBase;
  }

  /// Starts a step. Effects are added to `step` until `end` is called.
  void begin(Effects<CheckpointEffect> step) {
    effects = step;
  }

  void end() {
    effects = null;
  }

  void emit(CheckpointEffect effect) {
    Invariant.present(effects, "cannot emit an effect outside a step").add(effect);
  }

  void submit(DiskOperation operation) {
    ticket = ticketBase | ++count << 1;
    emit(new CheckpointEffect.Operation(ticket, operation));
  }

  void delete(String file) {
    emit(
        new CheckpointEffect.Operation(
            ticketBase | ++count << 1 | DELETION, new DiskOperation.Delete(file)));
  }

  /// Returns whether the ticket belongs to a deletion. Any other ticket must belong to the awaited
  /// operation.
  boolean isDeletion(long completedTicket) {
    boolean deletion = (completedTicket & DELETION) != 0;
    Invariant.check(deletion || completedTicket == ticket, "the completed operation is unknown");
    return deletion;
  }
}
