/// Storage on real files. Start with [FileDisk], which implements the kernel's `Disk` interface.
/// [WriteAheadLog] and [CompactedLog] offer the kernel's logs as thread-safe libraries, and
/// [DirectoryLock] keeps a second node out of a data directory.
///
/// Invariant: this package never runs a `Disk` operation on the node's event loop.
@NullMarked
package dev.dcore.io.persistence;

import org.jspecify.annotations.NullMarked;
