package dev.dcore.kernel.base;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.ChoiceLog;
import dev.dcore.kernel.internal.base.Mix;

/// The seeded source of randomness for one subsystem of one node.
///
/// Each random value (a "draw") belongs to a labelled sequence, and its position in that sequence
/// is its ordinal. The value is a pure function of (seed, node, subsystem, label, ordinal). Adding
/// or removing draws under one label therefore does not affect any other label. Confined to the
/// node's loop.
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class Choices {
  private final long key;
  private final String scope;
  private final ChoiceLog log;
  private final boolean buggified;

  private Choices(long key, String scope, ChoiceLog log, boolean buggified) {
    this.key = key;
    this.scope = scope;
    this.log = log;
    this.buggified = buggified;
  }

  /// Returns the source that a real node uses. Draws are not recorded, and fault injection points
  /// ("buggify points") never fire.
  public static Choices seeded(long seed, String node) {
    return new Choices(Mix.combine(Mix.finish(seed), node), node, ChoiceLog.NONE, false);
  }

  /// Returns a source that passes each draw to `log`, which may override it. Fault injection points
  /// can fire only if `buggified` is true.
  ///
  /// @hidden
  @Internal
  public static Choices recorded(long seed, String node, ChoiceLog log, boolean buggified) {
    return new Choices(Mix.combine(Mix.finish(seed), node), node, log, buggified);
  }

  /// Returns the randomness of a subsystem, which is independent of all other subsystems.
  public Choices of(String subsystem) {
    return new Choices(Mix.combine(key, subsystem), scope + "/" + subsystem, log, buggified);
  }

  /// Returns a labelled sequence of draws. Call this once and keep the result: each call restarts
  /// at ordinal 0.
  public Choice choice(String label) {
    return new Choice(Mix.combine(key, label), log.track(scope + "/" + label));
  }

  /// Returns a fault injection point, at which a simulation can trigger rare but legal behaviour.
  ///
  /// @param probability the chance that the point fires each time it is reached, if it is enabled
  ///   in this run
  /// @hidden
  @Internal
  public BuggifyPoint buggify(String label, double probability) {
    if (!buggified) {
      return BuggifyPoint.OFF;
    }
    // Each run enables a random subset of the points, so different seeds test different
    // combinations.
    Choice choice = choice("buggify:" + label);
    return choice.chance(BuggifyPoint.ARMED_SHARE)
        ? new BuggifyPoint(choice, probability)
        : BuggifyPoint.OFF;
  }
}
