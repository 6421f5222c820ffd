/// The `dcore` command: finds the command that is meant, and says what is wrong with its arguments.
/// Start with [Main]; [CommandList] has the list of commands.
///
/// Invariant: this package never reaches a node.
@NullMarked
package dev.dcore.cli;

import org.jspecify.annotations.NullMarked;
