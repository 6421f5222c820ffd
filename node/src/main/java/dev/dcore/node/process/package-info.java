/// Whether the process that a data directory records still runs. Start with [Processes].
///
/// Invariant: this package never starts or signals a process.
@NullMarked
package dev.dcore.node.process;

import org.jspecify.annotations.NullMarked;
