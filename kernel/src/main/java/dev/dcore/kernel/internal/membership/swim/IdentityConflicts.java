package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Detects another live node with this node's name or id, and decides which of the two stops.
///
/// Two nodes can have the **same name** if, for example, the name was reused during a partition.
/// The node with the lower id keeps the name. Ids never change, so all members agree on the winner
/// without exchanging messages. Serf lets the members vote instead, but the result then depends on
/// which replies arrive, and both nodes can lose.
///
/// Two nodes can have the **same id** if, for example, a machine was cloned with its data
/// directory. Such nodes are called *twins*, and the one with the shorter uptime stops. An Alive
/// message ([Claim]) with this node's id and a different address suggests a twin, but may just be
/// left over from an earlier run of this node. To find out, the node queries that address.
///
/// Invariant: a node stops because of a twin only after that twin has replied to the node's latest
/// query.
final class IdentityConflicts {
  /// How long another member with this node's name (the *rival*) must stay alive before this node
  /// stops. A rival that has crashed is detected within this time.
  static final long RIVAL_GRACE_NANOS = Duration.ofSeconds(10).toNanos();

  /// The minimum interval between queries. Many members forward the same Alive message, and each
  /// copy would otherwise trigger a query.
  private static final long QUERY_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  /// Uptimes that differ by less than this count as equal, because twins measure them at slightly
  /// different moments. In a tie, the twin with the lower address keeps running.
  private static final long TIE_NANOS = Duration.ofSeconds(1).toNanos();

  private final Self self;
  private final MemberTable table;
  private final Choice nonces;

  /// The alive member with this node's name and a lower id, or [NodeId#NONE].
  private NodeId rival = NodeId.NONE;

  private long rivalSinceNanos;

  /// The random nonce of the latest query.
  private long queryNonce;

  /// The earliest time for the next query.
  private long nextQueryNanos = Long.MIN_VALUE;

  private boolean up;
  private long upSinceNanos;

  IdentityConflicts(Self self, MemberTable table, Choice nonces) {
    this.self = self;
    this.table = table;
    this.nonces = nonces;
  }

  /// Checks whether this node has lost its name to another member. Called once per protocol period.
  ///
  /// @return the effect that stops this node if it has lost its name, or null
  SwimEffect.@Nullable Halt nameLost(long nowNanos) {
    int slot = table.slot(self.profile().name());
    boolean loses =
        slot != MemberTable.NONE
            && table.state(slot) == MemberState.ALIVE
            && table.id(slot).compareTo(self.id()) < 0;
    if (!loses) {
      rival = NodeId.NONE;
      return null;
    }
    if (!rival.equals(table.id(slot))) {
      rival = table.id(slot);
      rivalSinceNanos = nowNanos;
    }
    return nowNanos - rivalSinceNanos < RIVAL_GRACE_NANOS
        ? null
        : new SwimEffect.Halt(
            "the name "
                + self.profile().name()
                + " belongs to another live member at "
                + table.address(slot)
                + ", whose id is lower: give this node another name");
  }

  /// Starts measuring this node's uptime. Later calls have no effect.
  void up(long nowNanos) {
    if (!up) {
      up = true;
      upSinceNanos = nowNanos;
    }
  }

  /// Called when an Alive message with this node's id arrives. If it names another address, queries
  /// that address to find out whether a twin is running.
  void onClaim(Step step, Address claimedAddress) {
    if (!claimedAddress.equals(self.profile().address()) && step.nowNanos() >= nextQueryNanos) {
      nextQueryNanos = step.nowNanos() + QUERY_INTERVAL_NANOS;
      queryNonce = nonces.bits();
      step.datagram(claimedAddress, new SwimMessage.Twin(queryNonce, upNanos(step), false));
    }
  }

  /// Handles a twin's query or reply. A node may also receive its own query through a former
  /// address, and ignores it.
  void onTwin(Step step, Address from, SwimMessage.Twin twin) {
    boolean ownNonce = twin.sequence() == queryNonce;
    if (twin.answer() && ownNonce && losesTo(step, from, twin.upNanos())) {
      step.effects()
          .add(
              new SwimEffect.Halt(
                  "another node with the same identity runs at "
                      + from
                      + ", so one data directory is a copy of the other: start this node with an"
                      + " empty directory and another name"));
    } else if (!twin.answer() && !ownNonce) {
      step.datagram(from, new SwimMessage.Twin(twin.sequence(), upNanos(step), true));
      onClaim(step, from);
    }
  }

  /// Returns whether this node must stop in favour of a twin with this address and uptime.
  private boolean losesTo(Step step, Address other, long otherNanos) {
    long uptimeDifference = otherNanos - upNanos(step);
    return Math.abs(uptimeDifference) < TIE_NANOS
        ? other.compareTo(self.profile().address()) < 0
        : uptimeDifference > 0;
  }

  private long upNanos(Step step) {
    return up ? step.nowNanos() - upSinceNanos : 0;
  }
}
