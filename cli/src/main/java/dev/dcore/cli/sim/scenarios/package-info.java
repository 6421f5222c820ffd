/// The built-in scenarios of `dcore sim`, and their reports. Start with [SimScenario].
///
/// Invariant: this package never loads a user's code.
@NullMarked
package dev.dcore.cli.sim.scenarios;

import org.jspecify.annotations.NullMarked;
