/// Implements `dcore sim` and `dcore sim show`. Start with [SimCommand]. The other subcommands are
/// in the subpackages, and campaigns in `dev.dcore.sim.campaign.runner`.
///
/// Invariant: this package never lets the result of a run depend on anything but its options.
@NullMarked
package dev.dcore.cli.sim;

import org.jspecify.annotations.NullMarked;
