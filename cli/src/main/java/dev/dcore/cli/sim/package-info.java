/// The command `sim`: simulated runs, and how to replay them. Start with [SimCommand]. A [Plan]
/// describes the runs of a scenario or of a user's file, a [SeedRunner] runs many seeds, and
/// [Shrunk] reduces a failure.
///
/// Invariant: this package never lets the result of a run depend on anything but its options.
@NullMarked
package dev.dcore.cli.sim;

import org.jspecify.annotations.NullMarked;
