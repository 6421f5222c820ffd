/// The settings, records and recovery report of a write-ahead log. Start with [LogConfig].
///
/// Invariant: this package never performs I/O.
@NullMarked
package dev.dcore.kernel.persistence.log;

import org.jspecify.annotations.NullMarked;
