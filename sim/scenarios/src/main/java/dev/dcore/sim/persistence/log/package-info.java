/// Crash tests of the write-ahead log on a faulty disk. Start with [LogHistory], which states what
/// must hold after any crash. [LogWorkload] is tested at every crash point, and [LogCrashScenario]
/// makes long random runs.
///
/// Invariant: this package never parses the log's files; it knows only the sizes of a segment
/// header and of an empty batch.
@NullMarked
package dev.dcore.sim.persistence.log;

import org.jspecify.annotations.NullMarked;
