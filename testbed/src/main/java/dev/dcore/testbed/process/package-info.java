/// Processes that a test or a benchmark starts, and what the machine says of them. Start with
/// [Child].
///
/// Invariant: this package never leaves a process that it started, and never ends another one.
@NullMarked
package dev.dcore.testbed.process;

import org.jspecify.annotations.NullMarked;
