package dev.dcore.kernel.base;

import dev.dcore.kernel.annotations.Internal;
import org.jspecify.annotations.Nullable;

/// A fault injection point in production code, where the simulator can trigger rare but legal
/// behaviour: a tiny buffer, a slow path, a crash between two effects. In a real node it is off,
/// and costs one branch.
///
/// The idea and the name are FoundationDB's (Zhou et al., SIGMOD 2021, section 4.2).
@Internal
public final class BuggifyPoint {
  /// Never fires.
  public static final BuggifyPoint OFF = new BuggifyPoint(null, 0);

  /// The fraction of all injection points that are enabled in one simulation run.
  static final double ARMED_SHARE = 0.25;

  private final @Nullable Choice choice;
  private final double probability;

  BuggifyPoint(@Nullable Choice choice, double probability) {
    this.choice = choice;
    this.probability = probability;
  }

  /// Returns whether to trigger the rare behaviour now.
  public boolean fires() {
    return choice != null && choice.chance(probability);
  }
}
