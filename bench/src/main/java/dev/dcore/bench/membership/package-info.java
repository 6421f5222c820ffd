/// Compares the membership of real agents with Serf's. Start with [RealMembership].
///
/// Invariant: this package never changes the default settings of either system.
@NullMarked
package dev.dcore.bench.membership;

import org.jspecify.annotations.NullMarked;
