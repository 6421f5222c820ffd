/// Aggregates the members' numbers and histograms over the cluster, without a leader. Start at
/// [dev.dcore.kernel.internal.protocols.aggregation.Aggregation].
///
/// Invariant: this package never counts a member twice, even while the members' views of the
/// cluster differ.
package dev.dcore.kernel.internal.protocols.aggregation;

// Design decisions
//
// Aggregates follow a binary trie over the members' ids, as in Willow. A member that does not run
// the protocol is just a contact that fails. Agents publish nothing unless asked to, because the
// protocol sends several times as much as an idle agent. See docs/guides/aggregates.md.
//
// Rejected alternatives:
//
// - Push-sum and other averaging gossip. A crash or a lost message destroys mass, so it must
//   restart in epochs. It never becomes exact, and cannot forget an old maximum.
// - Zones with elected representatives, as in Astrolabe. An operator must design a balanced
//   hierarchy, and representatives carry more load.
// - A tree for each name with one root, as in SDIMS. A subtree that changes its parent can count
//   twice until the old parent notices, and results must travel down again.
// - Duplicate-insensitive sketches. Sums are only estimates, and a dead member cannot be
//   subtracted.
// - A replicated map with an entry for each member. Each member's traffic grows linearly with the
//   cluster.
