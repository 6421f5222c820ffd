package dev.dcore.sim.persistence;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;

/// A [PowerLoss] that decides at random which unsynced changes survive. Each power loss first picks
/// its own loss probabilities. A fixed probability per sector would almost never produce the
/// extreme cases, in which a large write is lost entirely or loses just one sector.
///
/// The simulator minimizes (shrinks) a failing run by forcing random values to zero or false
/// ([Choice]). These values therefore select the simplest outcome: every completed operation
/// survives, and no operation in flight takes effect.
final class RandomPowerLoss implements PowerLoss {
  /// The probabilities of losing a change, from which each power loss picks. 0 comes first, so
  /// nothing is lost when shrinking forces the index to zero.
  private static final double[] LOST = {0, 0.03, 0.2, 0.5, 0.9, 1};

  /// The possible probabilities that a lost change is torn instead of missing entirely.
  private static final double[] TORN = {0, 0.2, 0.8};

  private final Choice strength;
  private final Choice sectorLost;
  private final Choice sectorTorn;
  private final Choice tornAt;
  private final Choice lengthLost;
  private final Choice nameLost;
  private final Choice inFlightApplied;
  private final Choice inFlightTorn;
  private double sectorLossProbability;
  private double tearProbability;
  private double lengthLossProbability;
  private double nameLossProbability;

  RandomPowerLoss(Choices choices) {
    this.strength = choices.choice("power-loss-strength");
    this.sectorLost = choices.choice("sector-lost");
    this.sectorTorn = choices.choice("sector-torn");
    this.tornAt = choices.choice("torn-at");
    this.lengthLost = choices.choice("length-lost");
    this.nameLost = choices.choice("name-lost");
    this.inFlightApplied = choices.choice("under-way-done");
    this.inFlightTorn = choices.choice("under-way-torn");
  }

  /// Draws the severity of the next power loss.
  RandomPowerLoss next() {
    sectorLossProbability = LOST[strength.below(LOST.length)];
    tearProbability = TORN[strength.below(TORN.length)];
    lengthLossProbability = LOST[strength.below(LOST.length)];
    nameLossProbability = LOST[strength.below(LOST.length)];
    return this;
  }

  /// Returns how many leading bytes of an unsynced write to one sector survive.
  @Override
  public int kept(Piece piece) {
    if (!sectorLost.chance(sectorLossProbability)) {
      return piece.bytes();
    }
    return sectorTorn.chance(tearProbability) ? tornAt.below(piece.bytes()) : 0;
  }

  @Override
  public boolean lengthKept(String file, long bytes) {
    return !lengthLost.chance(lengthLossProbability);
  }

  @Override
  public boolean nameKept(String file) {
    return !nameLost.chance(nameLossProbability);
  }

  /// Returns how many bytes of an operation in flight take effect.
  @Override
  public int underWay(int bytes) {
    if (!inFlightApplied.chance(0.5)) {
      return 0;
    }
    return inFlightTorn.chance(0.5) ? tornAt.below(bytes + 1) : bytes;
  }
}
