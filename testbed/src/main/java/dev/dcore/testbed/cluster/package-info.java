/// Runs clusters of dcore or Serf agents as real processes, in network namespaces or on loopback,
/// and records each member's view of the others. Start with [RealCluster].
///
/// Invariant: this package never leaves behind a process or a namespace that it created, and never
/// kills a process that it did not start.
@NullMarked
package dev.dcore.testbed.cluster;

import org.jspecify.annotations.NullMarked;
