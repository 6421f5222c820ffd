/// Runs a node as its own process, with an admin API and the files through which other programs
/// find it. Start with [Agent].
///
/// Invariant: this package never exits the process, except for a kill that a chaos test injects.
/// Otherwise the program's `main` decides when to exit.
@NullMarked
package dev.dcore.node.agent;

import org.jspecify.annotations.NullMarked;
