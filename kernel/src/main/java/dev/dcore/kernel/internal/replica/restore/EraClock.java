package dev.dcore.kernel.internal.replica.restore;

/// Chooses the log position at which a store begins after it is restored from a backup. Revisions
/// and fencing tokens are derived from log positions, so no position may be used twice.
///
/// The files cannot tell which positions have been used: a backup knows nothing of later writes or
/// restores, and the data directory may be new. The position is therefore computed from the wall
/// clock. The clock ticks faster than a store appends log entries, so the current reading is higher
/// than any position that an earlier store has reached. Time is converted to positions on one of
/// two scales:
///
/// ```text
/// scale   ticks per second   since   value
/// short            100,000    2025   below 10^14 until September 2056
/// long           1,000,000    1970   about 1.8 * 10^15, and below 2^53 until 2255
/// ```
///
/// The short scale is preferred for the sake of clients written in Lua, whose JSON encoder keeps
/// only 14 digits. A store that has moved to the long scale stays on it.
public final class EraClock {
  /// The highest position at which a restored store may begin. It leaves room for years of writes
  /// below 2^53, the limit of integers that all JSON parsers read exactly.
  public static final long POSITION_MAX = 9_000_000_000_000_000L;

  /// The end of the short scale: the first number with 15 digits.
  public static final long SHORT_END = 100_000_000_000_000L;

  /// 1 January 2025, in microseconds since 1970.
  private static final long SHORT_EPOCH_MICROS = 1_735_689_600_000_000L;

  private static final long SHORT_TICK_MICROS = 10;

  /// The margin that is added to the highest known position if that position is ahead of the clock.
  /// It is larger than the number of entries that any log can hold after its checkpoint.
  private static final long MARGIN = 1L << 32;

  private EraClock() {}

  /// Converts the wall-clock time to a position, on the scale that the restore must use.
  ///
  /// The long scale is used if the store is already on it. It is also used if the backup's position
  /// has overtaken the short scale's reading. [#position] would ignore such a reading, so two
  /// restores of that backup into new directories would start at the same position. A clock that
  /// shows a date before 2025 is assumed to be wrong, and does not cause a switch to the long
  /// scale.
  ///
  /// @param backup the position of the backup
  /// @param highestKnown the highest position in the backup or in any state that it replaces
  public static long reading(long wallMicros, long backup, long highestKnown) {
    long ticks = (wallMicros - SHORT_EPOCH_MICROS) / SHORT_TICK_MICROS;
    boolean useLongScale = highestKnown >= SHORT_END || (ticks > 0 && backup >= ticks);
    return useLongScale ? wallMicros : ticks;
  }

  /// Returns the first position of the restored store. This is the clock's reading if that is
  /// higher than `highestKnown`, and otherwise `highestKnown` plus a margin.
  ///
  /// No margin is added to the clock's reading, because the store must stay behind the clock.
  /// Otherwise a later restore that relies on the clock alone could reuse this store's positions.
  ///
  /// @param clock the result of [#reading]
  /// @param highestKnown the highest position in the backup or in any state that it replaces
  public static long position(long clock, long highestKnown) {
    boolean clockLeads = clock > highestKnown && clock <= POSITION_MAX;
    return clockLeads ? clock : highestKnown + MARGIN;
  }

  /// Returns the higher of a previously chosen position and the clock's current reading on the same
  /// scale. This is needed because the old store may have kept running on other machines after the
  /// position was chosen.
  public static long caughtUp(long position, long wallMicros) {
    long clock = reading(wallMicros, 0, position);
    return clock > POSITION_MAX ? position : Math.max(position, clock);
  }
}
