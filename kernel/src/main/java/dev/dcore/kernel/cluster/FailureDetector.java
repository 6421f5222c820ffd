package dev.dcore.kernel.cluster;

import dev.dcore.kernel.annotations.ExtensionPoint;

/// Decides when a node suspects a member, and when it declares the member dead. A service installs
/// one with `Host.failureDetector`, and can feed it with heartbeats of its own.
///
/// Membership does the rest. It gossips both verdicts, and a member that is alive refutes them. It
/// also treats another node's verdict as a suspicion, so each node's detector decides the deaths in
/// that node's list.
///
/// The methods run on the node's event loop. They must be deterministic, and must not block or send
/// messages. An exception stops the node.
@ExtensionPoint
public interface FailureDetector {
  /// The default, SWIM with Lifeguard's timeouts: a failed probe is a suspicion, and an expired
  /// suspicion is a death.
  FailureDetector SWIM =
      new FailureDetector() {
        @Override
        public boolean suspects(Observation member) {
          return member.probeFailed();
        }

        @Override
        public boolean declaresDead(Observation suspect) {
          return suspect.suspectedNanos() >= suspect.timeoutNanos();
        }
      };

  /// Returns whether to accuse a member. Called whenever a probe fails, and for every live member
  /// ten times in each probe period. A member that has just refuted a suspicion gets one period of
  /// grace, unless a probe fails.
  boolean suspects(Observation member);

  /// Returns whether a suspect is dead. Called ten times in each probe period, until the suspect
  /// refutes the suspicion.
  boolean declaresDead(Observation suspect);

  /// What membership knows about a member.
  ///
  /// @param probeFailed whether a probe has just failed on every path
  /// @param suspectedNanos how long the member has been suspected, without the time for which this
  ///   node was paused or isolated; 0 if it is not suspected
  /// @param accusers how many members have accused it. Counting stops once further ones would not
  ///   shorten the timeout
  /// @param timeoutNanos Lifeguard's timeout for this suspicion; 0 if the member is not suspected
  record Observation(
      Member member, boolean probeFailed, long suspectedNanos, int accusers, long timeoutNanos) {}
}
