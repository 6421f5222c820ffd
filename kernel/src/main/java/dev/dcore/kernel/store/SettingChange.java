package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.transport.RecordCodec;

/// An attempt to change a configuration key.
///
/// @param number the sequence number among the key's changes. It starts at 1, and jumps ahead after
///   a restore from backup. It is 0 for [#NONE]
/// @param id the unique id of the attempt
/// @param by the member that proposed the change
/// @param atMillis that member's wall-clock time, for display only
/// @param deletes whether the change removes the key's value
/// @param restores the number of the change to which this one rolls back, or 0 if this is not a
///   rollback
/// @param refusedBy the member that rejected the change, or [#RESTORE]. It is empty if the change
///   was not rejected
/// @param reason the reason given for the rejection, or empty
@Api
public record SettingChange(
    long number,
    long id,
    String by,
    long atMillis,
    boolean deletes,
    long restores,
    String refusedBy,
    String reason) {
  /// The placeholder for "no change", used for a key that was never changed. Its number is 0.
  public static final SettingChange NONE = new SettingChange(0, 0, "", 0, false, 0, "", "");

  /// The value of [#refusedBy] for a change that was still pending when a backup was taken.
  /// Restoring the backup aborts such a change.
  public static final String RESTORE = "a restore";

  /// The format in which a change is stored, both under `ConfigurationKeys.past` and within a
  /// `KeyState`.
  public static final RecordCodec<SettingChange> CODEC =
      RecordCodec.<SettingChange>of("change")
          .number(1, SettingChange::number)
          .fixed(2, SettingChange::id)
          .text(3, SettingChange::by)
          .number(4, SettingChange::atMillis)
          .flag(5, SettingChange::deletes)
          .number(6, SettingChange::restores)
          .text(7, SettingChange::refusedBy)
          .text(8, SettingChange::reason)
          .build(
              in ->
                  new SettingChange(
                      in.number(1),
                      in.number(2),
                      in.text(3),
                      in.number(4),
                      in.flag(5),
                      in.number(6),
                      in.text(7),
                      in.text(8)));

  /// Returns whether the change was rejected and had no effect. [#refusedBy] and [#reason] then say
  /// by whom and why.
  public boolean isRefused() {
    return !refusedBy.isEmpty();
  }

  /// Whether the key has a value when this is its current change.
  public boolean hasValue() {
    return number != 0 && !deletes;
  }

  /// Returns a copy of this change that is marked as rejected.
  ///
  /// @hidden
  @Internal
  public SettingChange refused(String member, String refusalReason) {
    return new SettingChange(number, id, by, atMillis, deletes, restores, member, refusalReason);
  }
}
