/// Other processes: whether the one that a data directory records still runs ([Processes]), and
/// users' commands, which end with the program that starts them ([GuardedProcess]).
///
/// Invariant: this package never signals a process that it has not started.
@NullMarked
package dev.dcore.node.process;

import org.jspecify.annotations.NullMarked;
