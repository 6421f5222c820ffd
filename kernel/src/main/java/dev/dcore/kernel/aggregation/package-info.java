/// Aggregates the members' numbers and histograms over the cluster, without a leader. Start at
/// [dev.dcore.kernel.aggregation.Aggregation].
///
/// Invariant: this package never counts a member twice, even while the members' views of the
/// cluster differ.
package dev.dcore.kernel.aggregation;
