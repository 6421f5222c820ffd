/// Configures logging for the `dcore` processes. Start with [Logging].
///
/// Invariant: this package never blocks a node's event loop on a disk or a terminal.
@NullMarked
package dev.dcore.cli.logging;

import org.jspecify.annotations.NullMarked;
