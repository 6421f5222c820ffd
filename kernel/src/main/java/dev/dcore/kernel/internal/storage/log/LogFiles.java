package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.log.LogConfig;

/// Connects a [Log] to a disk. The log does no I/O itself, but emits requests and results, called
/// effects. This class runs those that are disk operations, and forwards the rest to a listener.
public final class LogFiles {
  /// Each disk request has an id, called a ticket. The log may use this many low bits of it (see
  /// [Operations]). The higher bits hold the `owner` number, so that components that share a disk
  /// have distinct tickets.
  private static final int TICKET_BITS = 56;

  /// Receives each effect of the log that is not a disk operation, together with the time at which
  /// it was emitted.
  @FunctionalInterface
  public interface Results {
    void accept(long nowNanos, LogEffect result);

    /// Called just before each disk operation is submitted.
    default void asked(DiskOperation operation) {}
  }

  private final Disk disk;
  private final Log log;
  private final long owner;
  private final Results results;
  private final Effects<LogEffect> effects = this::execute;
  private long stepNanos;

  /// @param owner a number below 128 that is unique among the users of this disk
  public LogFiles(Disk disk, int owner, LogConfig config, Results results) {
    this.disk = disk;
    this.log = new Log(config, disk::buffer);
    this.owner = (long) owner << TICKET_BITS;
    this.results = results;
  }

  public Log log() {
    return log;
  }

  public void step(long nowNanos, LogInput input) {
    stepNanos = nowNanos;
    log.step(nowNanos, input, effects);
  }

  /// Returns whether the event completes an operation of this log.
  public boolean owns(DiskEvent event) {
    return event.ticket() >>> TICKET_BITS == owner >>> TICKET_BITS;
  }

  public void onDisk(long nowNanos, DiskEvent event) {
    step(nowNanos, new LogInput.Disk(event));
  }

  private void execute(LogEffect effect) {
    if (effect instanceof LogEffect.Operation(long ticket, var operation)) {
      results.asked(operation);
      operation.carryOut(disk, owner | ticket);
    } else {
      results.accept(stepNanos, effect);
    }
  }
}
