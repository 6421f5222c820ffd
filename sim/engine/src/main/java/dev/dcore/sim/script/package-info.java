/// Scenarios as text, in the style of etcd-io/raft's interaction tests. A script lists actions on a
/// cluster, and the states that the cluster must reach. A simulated run also prints a trace of the
/// notable events. Start with [Script]. The same script can run in the simulator or on real nodes;
/// both implement [World].
///
/// Invariant: this package never expects different results from real and simulated nodes. Only the
/// trace may differ.
@NullMarked
package dev.dcore.sim.script;

import org.jspecify.annotations.NullMarked;
