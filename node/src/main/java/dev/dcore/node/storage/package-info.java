/// The log of a data directory, for programs of release 0.1. It has only `StoredLog`.
///
/// Invariant: this package never changes a file.
@NullMarked
package dev.dcore.node.storage;

import org.jspecify.annotations.NullMarked;
