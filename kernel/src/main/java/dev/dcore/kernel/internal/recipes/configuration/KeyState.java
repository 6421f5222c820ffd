package dev.dcore.kernel.internal.recipes.configuration;

import dev.dcore.kernel.store.SettingChange;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// The stored state of a configuration key. Changes to the key are numbered consecutively.
/// [ConfigurationDuty] describes how they are proposed and decided.
///
/// @param decided the number of the last committed or refused change. It jumps ahead after the
///   store is restored from a backup; see [#inEra]
/// @param current the change that is in effect, or [SettingChange#NONE]
/// @param proposed the change being validated, numbered `decided + 1`; or [SettingChange#NONE]
/// @param judges the programs that must accept each change. Judges whose sessions have expired are
///   removed by the next write
/// @param fenced whether a holder made the proposed change. Only that program knows its grants, so
///   no other may commit the change
public record KeyState(
    long decided,
    SettingChange current,
    SettingChange proposed,
    List<Judge> judges,
    boolean fenced) {
  public static final KeyState NONE =
      new KeyState(0, SettingChange.NONE, SettingChange.NONE, List.of());

  /// A program that validates changes, identified by its session's lease.
  public record Judge(long lease) {}

  /// Stored at [ConfigurationKeys#state].
  public static final RecordCodec<KeyState> CODEC =
      RecordCodec.plain(
          "configuration key", KeyState.class, SettingChange.CODEC, SettingChange.CODEC);

  public KeyState {
    judges = List.copyOf(judges);
  }

  public KeyState(long decided, SettingChange current, SettingChange proposed, List<Judge> judges) {
    this(decided, current, proposed, judges, false);
  }

  /// Returns a copy with `decided` raised to at least `era`. When the store is restored from a
  /// backup, it picks an *era*: a number higher than any that it used before. Numbering further
  /// changes from the era ensures that no change number is reused.
  public KeyState inEra(long era) {
    return new KeyState(Math.max(decided, era), current, proposed, judges, fenced);
  }

  KeyState propose(SettingChange change, List<Judge> liveJudges, boolean byHolder) {
    return new KeyState(decided, current, change, liveJudges, byHolder);
  }

  /// Returns the state after the proposed change has been accepted or refused.
  KeyState decide(SettingChange change, List<Judge> liveJudges) {
    return new KeyState(
        change.number(), change.isRefused() ? current : change, SettingChange.NONE, liveJudges);
  }

  KeyState judgedBy(List<Judge> liveJudges) {
    return new KeyState(decided, current, proposed, liveJudges, fenced);
  }
}
