/// Real files. Start with [FileDisk], which implements the kernel's `Disk` interface.
/// [DirectoryLock] keeps a second node out of a data directory.
///
/// Invariant: this package never runs a `Disk` operation on the node's event loop.
@NullMarked
package dev.dcore.io.internal.disk;

import org.jspecify.annotations.NullMarked;
