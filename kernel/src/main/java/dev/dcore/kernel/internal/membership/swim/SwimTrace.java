package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.monitoring.TraceFields;
import dev.dcore.kernel.monitoring.TraceRecord;
import dev.dcore.kernel.transport.Address;

/// The trace events of the SWIM membership protocol. An *accuser* is a node that reports a member
/// as suspect or dead.
public sealed interface SwimTrace extends TraceRecord {
  /// A probe of this member has started.
  record ProbeStarted(String target, long sequence) implements SwimTrace {}

  /// The target has answered a probe.
  ///
  /// @param path how the ack arrived: `direct`, `relay` or `stream`. It is `direct, later` if the
  ///   ack answered a follow-up ping
  record ProbeAnswered(String target, long sequence, String path, long rttNanos)
      implements SwimTrace {}

  /// The direct ping timed out, so the probe continues through these relays and a stream.
  record ProbeEscalated(String target, long sequence, String relays) implements SwimTrace {}

  /// Another accuser has confirmed a suspicion.
  record SuspicionConfirmed(String member, long incarnation, String accuser) implements SwimTrace {}

  /// A suspicion timed out at this node.
  ///
  /// @param accusers the number of distinct accusers
  record SuspicionExpired(String member, int accusers) implements SwimTrace {}

  /// The node `doubter` has reported that most of its direct pings to this member fail. See
  /// [GrayFailureDetector].
  record MemberDoubted(String member, long incarnation, String doubter) implements SwimTrace {}

  /// The target did not answer in time on any path.
  record ProbeFailed(String target, long sequence) implements SwimTrace {}

  /// The member list changed.
  ///
  /// @param kind the event's kind, in lower case
  /// @param accuser the accuser's name, or empty
  record ViewChanged(String member, String kind, long incarnation, String accuser)
      implements SwimTrace, Notable {
    @Override
    public String name() {
      return "member-" + kind;
    }

    @Override
    public void describe(TraceFields fields) {
      fields.field("member", member).field("incarnation", incarnation);
      if (!accuser.isEmpty()) {
        fields.field("accuser", accuser);
      }
    }
  }

  /// Another member reported this node as suspect, dead or left, and this node refuted that with a
  /// higher incarnation.
  ///
  /// @param accused the incarnation that was accused
  record Refuted(long accused, long incarnation, String accuser) implements SwimTrace, Notable {}

  /// An accusation against this node was ignored as forged, because it names an incarnation that
  /// this node cannot have reached.
  record AccusationIgnored(long accused, String accuser) implements SwimTrace, Warning {}

  /// A join, welcome or reconciliation message was sent, with this many entries.
  ///
  /// @param reason `join`, `welcome`, `contradiction`, `catch-up`, `difference`, `restart`,
  ///   `reconnect` or `answer`
  record ReconciliationSent(Address to, String reason, int entries) implements SwimTrace {}

  /// A join attempt was refused or got no answer, or this node refused another node.
  ///
  /// @param outcome a one-sentence description of what happened
  record JoinProgress(Address seed, String outcome) implements SwimTrace, Notable {}

  /// One of this node's seeds belongs to another cluster, and has refused to merge.
  record ForeignSeed(Address seed, String advice) implements SwimTrace, Warning {}

  /// A member's announcement ([Claim]) arrived late, and was ignored because the member's tombstone
  /// supersedes it.
  record LateClaim(String id, long incarnation, String state) implements SwimTrace, Notable {}

  /// The seed addresses from files and DNS have changed.
  ///
  /// @param trouble a message that says which source yielded no seeds and why, or an empty string
  ///   if there was no problem
  record SeedsFound(int count, String trouble) implements SwimTrace {
    @Override
    public Level level() {
      return trouble.isEmpty() ? Level.NOTABLE : Level.WARNING;
    }
  }

  /// A timer fired `lateNanos` late because the process was paused. This node therefore restarts
  /// its suspicion timeouts.
  record WokeLate(long lateNanos) implements SwimTrace, Warning {}

  /// A claim or a reconciliation message was rejected as malformed or implausible.
  record ClaimUnreadable(String member, String reason) implements SwimTrace, Warning {}

  record PhaseEntered(String phase) implements SwimTrace, Notable {}
}
