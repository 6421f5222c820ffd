/// `java.nio.file` on simulated disks, for what a node or a program reads and writes without the
/// kernel's disk port. Start with [SimFileSystem].
///
/// Invariant: this package never touches a real file.
@NullMarked
package dev.dcore.sim.files;

import org.jspecify.annotations.NullMarked;
