package dev.dcore.io.persistence;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.storage.log.LogEffect;
import java.io.IOException;

/// Thrown when a log contains corrupt data that had already been synced to disk. The log is left
/// unchanged. The caller can either restore the file, or discard the damaged record and all later
/// ones.
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class LogDamaged extends IOException {
  private static final long serialVersionUID = 1;

  private final transient LogEffect.Corrupt where;

  LogDamaged(LogEffect.Corrupt where) {
    super(
        where.file()
            + " is damaged at offset "
            + where.offset()
            + ", from record "
            + where.sequence()
            + " on: "
            + where.reason());
    this.where = where;
  }

  /// Returns the location and cause of the damage.
  ///
  /// @hidden
  @Internal
  public LogEffect.Corrupt where() {
    return where;
  }
}
