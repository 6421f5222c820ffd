package dev.dcore.sim.transport;

import dev.dcore.kernel.annotations.Internal;

/// The delay and loss of simulated network links. It applies to every link that no fault has cut.
///
/// @param delayMinNanos the shortest delay of any link
/// @param delaySpreadNanos how much the links differ. Each direction of each link has its own fixed
///   extra delay of at most this much.
/// @param jitterMeanNanos the mean of an exponentially distributed extra delay for each message
/// @param loss the probability that a datagram is lost; a stream's frame is delayed instead
/// @param duplication the probability that a datagram arrives twice
/// @param reordering the probability that a datagram is held back by up to [#reorderNanos]
/// @param reorderNanos the maximum time for which a datagram is held back
@Internal
public record LinkProfile(
    long delayMinNanos,
    long delaySpreadNanos,
    long jitterMeanNanos,
    double loss,
    double duplication,
    double reordering,
    long reorderNanos) {
  /// One data centre without faults.
  public static final LinkProfile CALM =
      new LinkProfile(100_000, 400_000, 50_000, 0, 0, 0, 20_000_000);

  public LinkProfile withLoss(double probability) {
    return new LinkProfile(
        delayMinNanos,
        delaySpreadNanos,
        jitterMeanNanos,
        probability,
        duplication,
        reordering,
        reorderNanos);
  }

  public LinkProfile withDuplication(double probability) {
    return new LinkProfile(
        delayMinNanos,
        delaySpreadNanos,
        jitterMeanNanos,
        loss,
        probability,
        reordering,
        reorderNanos);
  }

  public LinkProfile withReordering(double probability) {
    return new LinkProfile(
        delayMinNanos,
        delaySpreadNanos,
        jitterMeanNanos,
        loss,
        duplication,
        probability,
        reorderNanos);
  }

  public LinkProfile withJitterMeanNanos(long mean) {
    return new LinkProfile(
        delayMinNanos, delaySpreadNanos, mean, loss, duplication, reordering, reorderNanos);
  }
}
