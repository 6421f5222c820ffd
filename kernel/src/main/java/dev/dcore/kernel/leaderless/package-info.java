/// Replication of CRDTs without a leader, written as a [dev.dcore.kernel.service.Service] on the
/// public [dev.dcore.kernel.service.Host]. Start with [dev.dcore.kernel.leaderless.Leaderless],
/// which gives an overview of the components.
///
/// | term | meaning |
/// |---|---|
/// | writer | a source of updates; each run of a node is a new one |
/// | dot | the id of one write: its writer and a sequence number |
/// | sibling | one of the concurrent values of a key |
/// | row | one key of an object, with its siblings |
/// | residual | the updates that a row has seen ahead of the replica's version vector |
/// | lineage | a group of writers that are retired together |
/// | floor | one entry of the vector that replaces all retired writers of a lineage |
/// | roster | the list of replicas, among which quorums are counted |
/// | census | the configured replicas with their marks, which decide who counts in a majority |
///
/// Invariant: this package never reveals a state, to the application or to another member, before
/// that state is durable.
package dev.dcore.kernel.leaderless;
