/// The asynchronous disk interface. Start with [Disk], which defines the ordering and durability
/// that all storage relies on.
///
/// Invariant: this package never performs I/O; it only defines the operations and their results.
@NullMarked
package dev.dcore.kernel.persistence;

import org.jspecify.annotations.NullMarked;
