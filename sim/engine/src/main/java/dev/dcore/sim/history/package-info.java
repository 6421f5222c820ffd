/// Checks whether a history of concurrent client operations is linearizable. Start with
/// [Linearizability], or [GrowingHistory] for one that is still being recorded. [HistoryPicture]
/// visualises a failing history.
///
/// Invariant: this package never guesses. A search that exhausts its budget returns
/// [Verdict.Unknown], not success.
@NullMarked
package dev.dcore.sim.history;

import org.jspecify.annotations.NullMarked;
