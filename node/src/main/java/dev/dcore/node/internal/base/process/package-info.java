/// Utilities for other processes. [Processes] checks whether the agent of a data directory is
/// running. [GuardedProcess] runs a user's command, and stops it if this program dies.
///
/// Invariant: this package never signals a process that it has not started.
@NullMarked
package dev.dcore.node.internal.base.process;

import org.jspecify.annotations.NullMarked;
