/// Choices for a node that runs on real threads: its [TransportKind], and the [Faults] that a test
/// injects.
///
/// Invariant: this package never injects a fault that nobody asked for.
@NullMarked
package dev.dcore.io.runtime;

import org.jspecify.annotations.NullMarked;
