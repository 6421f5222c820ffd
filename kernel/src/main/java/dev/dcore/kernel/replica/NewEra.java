package dev.dcore.kernel.replica;

/// Chooses the position at which a restored store begins: higher than all that it has ever given.
///
/// A backup knows nothing of what came after it, not even of earlier restores, and new directories
/// know nothing at all. The wall clock does: a store uses fewer than a million positions a second,
/// so one that began at the time in microseconds never gets ahead of the clock.
///
/// @param clockMicros the wall clock of the restore, since 1970; 0 for none
/// @param positionMin the least position that the operator asks for; 0 for any
public record NewEra(long clockMicros, long positionMin) {
  /// Leaves room for years of writes below 2^53, up to which every reader of JSON is exact. The
  /// clock reaches it in the year 2255.
  private static final long POSITION_MAX = 9_000_000_000_000_000L;

  /// Lead over a store that is ahead of the clock: more than a log can grow after its checkpoint.
  private static final long LEAD = 1L << 32;

  /// @throws IllegalArgumentException in one sentence for people
  public NewEra {
    if (positionMin < 0 || positionMin > POSITION_MAX) {
      throw new IllegalArgumentException(
          "the minimum position must be 0 to " + POSITION_MAX + ", not " + positionMin);
    }
  }

  /// No lead is added to the clock: a later restore that knows less would begin below it.
  ///
  /// @param known the highest position of the backup and of the states that it replaces
  long position(long known) {
    boolean clockLeads = clockMicros > known && clockMicros <= POSITION_MAX;
    return Math.max(positionMin, clockLeads ? clockMicros : known + LEAD);
  }
}
