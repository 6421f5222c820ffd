/// Implements `dcore bench membership`, which measures the membership protocol in the simulator and
/// with real agents. Start with [Membership].
///
/// Invariant: our simulated results use the default configuration, and depend only on the seeds.
@NullMarked
package dev.dcore.bench.membership;

import org.jspecify.annotations.NullMarked;
