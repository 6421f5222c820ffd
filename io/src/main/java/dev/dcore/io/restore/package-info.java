/// The options of a restore, and the files that record a restore in a data directory. Start with
/// [RestoreFiles].
///
/// Invariant: this package never lets a node start in a directory whose restore was interrupted.
@NullMarked
package dev.dcore.io.restore;

import org.jspecify.annotations.NullMarked;
