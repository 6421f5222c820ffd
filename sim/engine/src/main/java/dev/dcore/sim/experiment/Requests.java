package dev.dcore.sim.experiment;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import java.util.Arrays;

/// Generates the requests of a load test. Keys follow a Zipf distribution: the probability of key k
/// is proportional to 1 / (k + 1)^skew.
final class Requests {
  private final double readFraction;
  private final Choice kindChoice;
  private final Choice keyChoice;

  /// The cumulative weights of the keys.
  private final double[] weights;

  private long writeCount;

  Requests(double readFraction, int keys, double skew, Choices choices) {
    this.readFraction = readFraction;
    this.kindChoice = choices.choice("kind");
    this.keyChoice = choices.choice("key");
    this.weights = new double[keys];
    Arrays.setAll(weights, k -> (k == 0 ? 0 : weights[k - 1]) + StrictMath.pow(k + 1.0, -skew));
  }

  Request next() {
    // A request with the value 0 is a read. Each write gets a unique positive value.
    return kindChoice.chance(readFraction) ? new Request(nextKey(), 0) : nextWrite();
  }

  Request nextWrite() {
    return new Request(nextKey(), ++writeCount);
  }

  private int nextKey() {
    // Turn 53 random bits into a fraction below 1, and scale it to the total weight.
    double point = (keyChoice.bits() >>> 11) * 0x1.0p-53 * weights[weights.length - 1];
    int found = Arrays.binarySearch(weights, point);
    return found < 0 ? -found - 1 : found;
  }
}
