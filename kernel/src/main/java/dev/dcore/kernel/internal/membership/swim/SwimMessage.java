package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.topology.Coordinate;
import dev.dcore.kernel.transport.Address;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The messages of [Swim].
///
/// | purpose | messages | transport |
/// |---|---|---|
/// | probe (SWIM section 3.1) | [Ping], [IndirectPing], [Ack], [Nack] | datagram |
/// | fallback probe | [StreamPing], [StreamAck] | stream |
/// | dissemination | [Gossip] | datagram |
/// | join | [Join], [Welcome], [JoinRefused] | stream |
/// | anti-entropy | [Reconcile] | stream |
/// | duplicate id | [Twin] | datagram |
///
/// A `sequence` matches a reply to its request. Pings and acks piggyback [Rumors]. A *relay* is the
/// receiver of an [IndirectPing]. A [Claim] is SWIM's Alive message. A *digest* is a hash of SWIM's
/// member list, and a *mark* is a short hash of the agreed member list (the stable view).
public sealed interface SwimMessage {
  /// SWIM's ping. Only the named target acks it, so a node that reuses a dead member's address
  /// cannot keep that member alive.
  ///
  /// @param target the target's id, abbreviated by [Pings#shortened]
  /// @param epoch the number of the sender's probe period; see [ProbeSchedule]
  /// @param digest the sender's [ViewDigest]
  /// @param mark the hash of the sender's stable view, or 0 if it has none
  record Ping(long sequence, long target, long epoch, long digest, int mark, Rumors rumors)
      implements SwimMessage {}

  /// SWIM's ack, sent by the target or forwarded by a relay. In a forwarded ack, `digest` and
  /// `mark` are 0, and `coordinate` is null.
  ///
  /// @param target in a forwarded ack, the target's id, abbreviated by [Pings#shortened]. It is 0
  ///   if the target itself sends the ack
  /// @param digest the sender's [ViewDigest]
  /// @param mark the hash of the sender's stable view, or 0 if it has none
  /// @param coordinate the sender's network coordinate
  record Ack(
      long sequence,
      long target,
      long digest,
      int mark,
      Rumors rumors,
      @Nullable Coordinate coordinate)
      implements SwimMessage {}

  /// SWIM's ping-req: asks the receiver to ping `target`, and to forward the ack with this sequence
  /// number.
  record IndirectPing(long sequence, NodeId target, Rumors rumors) implements SwimMessage {}

  /// Lifeguard's nack: the relay received the [IndirectPing], but has no ack from the target yet.
  record Nack(long sequence) implements SwimMessage {}

  /// Carries rumors without a probe.
  record Gossip(Rumors rumors) implements SwimMessage {}

  /// A ping on a stream, like memberlist's TCP fallback, for networks that drop UDP but pass TCP.
  record StreamPing(long sequence, NodeId target, Address replyTo) implements SwimMessage {}

  /// The target's reply to a [StreamPing].
  record StreamAck(long sequence, NodeId target) implements SwimMessage {}

  /// Asks a seed to admit the sender. The reply is [Welcome] or [JoinRefused].
  ///
  /// @param comesOver whether the sender will switch to the receiver's cluster if that differs from
  ///   its own
  record Join(Claim claim, boolean comesOver) implements SwimMessage {}

  /// Admits a joining node.
  ///
  /// @param entries the seed's own entry, followed by a sample of the members
  record Welcome(List<StateEntry> entries) implements SwimMessage {
    /// @throws IllegalArgumentException when it has no entry
    public Welcome {
      entries = List.copyOf(entries);
      if (entries.isEmpty()) {
        throw new IllegalArgumentException("a welcome must contain its sender's entry");
      }
    }
  }

  /// One message of an anti-entropy exchange. The two nodes split the member list into ranges by
  /// the hash of each id, and compare those ranges. [Reconciler] defines the protocol and the byte
  /// layouts.
  ///
  /// @param claim the sender's own claim
  /// @param digest the sender's [ViewDigest]
  /// @param opening whether this message starts an exchange. If so, it gets a reply even if the
  ///   digests match
  /// @param digests the digests of selected ranges
  /// @param rows the id, incarnation and state of each member in selected ranges
  /// @param wanted the ids whose entries the sender requests, 16 bytes each
  /// @param entries entries that the receiver lacks or has an older version of
  record Reconcile(
      Claim claim,
      long digest,
      boolean opening,
      byte[] digests,
      byte[] rows,
      byte[] wanted,
      List<StateEntry> entries)
      implements SwimMessage {
    /// @throws IllegalArgumentException if one of the byte arrays exceeds
    ///   [Reconciler#PART_BYTES_MAX]
    public Reconcile {
      entries = List.copyOf(entries);
      if (digests.length > Reconciler.PART_BYTES_MAX
          || rows.length > Reconciler.PART_BYTES_MAX
          || wanted.length > Reconciler.PART_BYTES_MAX) {
        throw new IllegalArgumentException("a field of a reconciliation message is too large");
      }
    }

    /// Compares the arrays by content.
    @Override
    public boolean equals(Object other) {
      return other instanceof Reconcile message
          && message.claim.equals(claim)
          && message.digest == digest
          && message.opening == opening
          && Arrays.equals(message.digests, digests)
          && Arrays.equals(message.rows, rows)
          && Arrays.equals(message.wanted, wanted)
          && message.entries.equals(entries);
    }

    @Override
    public int hashCode() {
      return Long.hashCode(digest);
    }
  }

  /// Refuses a joining node.
  ///
  /// @param seed the address of the member that refuses, if it has sent one
  /// @param reason an error message for the operator of the joining node
  /// @param foreign whether the seed belongs to another cluster
  /// @param permanent whether the node must change its options before this cluster admits it
  record JoinRefused(Optional<Address> seed, String reason, boolean foreign, boolean permanent)
      implements SwimMessage {
    private static final int REASON_MAX = 256;

    public JoinRefused {
      // Truncate the text and strip control characters, because the receiver prints it and any node
      // can send it.
      reason =
          reason.substring(0, Math.min(reason.length(), REASON_MAX)).replaceAll("\\p{Cc}", " ");
    }

    /// Creates a refusal after which the node keeps trying.
    public JoinRefused(Optional<Address> seed, String reason, boolean foreign) {
      this(seed, reason, foreign, false);
    }
  }

  /// A query or reply between two nodes with the same id, see [IdentityConflicts].
  ///
  /// @param sequence the query's nonce, which the reply repeats
  /// @param upNanos how long the sender has been up, or 0 if it has not joined yet
  /// @param answer whether this is the reply
  record Twin(long sequence, long upNanos, boolean answer) implements SwimMessage {}

  /// One row of the sender's member table, as sent in [Welcome] and [Reconcile].
  ///
  /// @param state the member's state at the claim's incarnation, as the sender sees it
  /// @param accuser the node that accused this member, or [NodeId#NONE] if there is no accusation
  record StateEntry(Claim claim, MemberState state, NodeId accuser) {
    /// @throws IllegalArgumentException when claim and state contradict each other
    public StateEntry {
      boolean byOperator = state == MemberState.LEFT && !accuser.equals(NodeId.NONE);
      if (claim.left() ? state != MemberState.LEFT : state == MemberState.LEFT && !byOperator) {
        throw new IllegalArgumentException(
            "a member can only be marked as left by itself or by an operator");
      }
    }
  }
}
