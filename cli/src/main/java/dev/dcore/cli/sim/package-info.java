/// Implements `dcore sim` and its subcommands, which run and replay simulations. Start with
/// [SimCommand]. A [Plan] holds the settings for simulating a built-in scenario or a user's file. A
/// [SeedRunner] runs a plan with many seeds, and [Shrunk] reduces a failing run to a minimal one.
///
/// Invariant: this package never lets the result of a run depend on anything but its options.
@NullMarked
package dev.dcore.cli.sim;

import org.jspecify.annotations.NullMarked;
