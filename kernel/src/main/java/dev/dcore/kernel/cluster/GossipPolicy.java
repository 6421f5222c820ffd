package dev.dcore.kernel.cluster;

import dev.dcore.kernel.annotations.ExtensionPoint;
import dev.dcore.kernel.base.Choice;
import java.util.List;

/// Chooses the peers that get a node's membership updates in a round of gossip. A service installs
/// one with `Host.gossipPolicy`. Updates also travel with probes, and anti-entropy repairs the
/// rest, so a poor policy is slow but not wrong.
///
/// The policy runs on the node's event loop. It must be deterministic, and must not block or send
/// messages. An exception stops the node, and so does a target that is not one of [Round#peers].
@ExtensionPoint
@FunctionalInterface
public interface GossipPolicy {
  /// The default: as many random peers as the fan-out allows.
  GossipPolicy RANDOM = round -> round.random(round.fanout());

  /// Returns the targets of one round. There may be more than the fan-out, or none.
  List<Member> targets(Round round);

  /// One round of gossip. It is valid only during the call of [#targets].
  interface Round {
    /// Returns the configured number of targets.
    int fanout();

    /// Returns all possible targets: the other live members, and those that were declared dead so
    /// recently that they may still refute it.
    List<Member> peers();

    /// Returns up to `count` distinct random peers, without the cost of listing all.
    List<Member> random(int count);

    /// Returns a source of randomness that is reproducible from a seed.
    Choice choice();
  }
}
