/// Membership under faults: the scenario, and the checkers of its guarantees. Start with
/// [MembershipScenario].
///
/// Invariant: this package never inspects a protocol's state. It judges only what nodes deliver and
/// trace.
@NullMarked
package dev.dcore.sim.cluster;

import org.jspecify.annotations.NullMarked;
