/// Implements `dcore sim script`. Start with [ScriptCommand].
///
/// Invariant: this package never interprets the steps of a script itself.
@NullMarked
package dev.dcore.cli.sim.script;

import org.jspecify.annotations.NullMarked;
