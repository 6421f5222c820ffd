package dev.dcore.kernel.persistence.keyed;

/// Thrown when a segment of a keyed log is corrupt or truncated.
final class DamagedSegment extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient KeyedLogEffect.Corrupt corruption;

  /// Creates an exception that records where the damage was found.
  ///
  /// @param offset the offset of the first invalid byte, or of the record that contains it
  DamagedSegment(String file, long offset, String reason) {
    super(file + ": " + reason);
    this.corruption = new KeyedLogEffect.Corrupt(file, offset, reason);
  }

  KeyedLogEffect.Corrupt corruption() {
    return corruption;
  }
}
