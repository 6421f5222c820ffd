/// Cluster-wide statistics over the numbers and histograms that members publish. This package
/// provides the Java API and the HTTP endpoints; the protocol is in the kernel. Start at
/// [dev.dcore.node.internal.members.aggregates.AggregatesFeature].
///
/// Invariant: this package never calls user code that supplies a value on the node's event loop.
package dev.dcore.node.internal.members.aggregates;
