/// The entry point of `dcore`: dispatches to a command, and reports usage errors. Start with
/// [Main]; [CommandList] lists the commands.
///
/// Invariant: this package never runs a node itself, but leaves that to the commands in its
/// subpackages.
@NullMarked
package dev.dcore.cli;

import org.jspecify.annotations.NullMarked;
