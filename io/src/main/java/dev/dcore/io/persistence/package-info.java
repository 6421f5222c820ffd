/// The kernel's logs as thread-safe libraries on real files: [WriteAheadLog] and [CompactedLog]. A
/// [StateBackend] keeps a replica's state on disk.
///
/// Invariant: this package never acknowledges a record before its sync policy allows.
@NullMarked
package dev.dcore.io.persistence;

import org.jspecify.annotations.NullMarked;
