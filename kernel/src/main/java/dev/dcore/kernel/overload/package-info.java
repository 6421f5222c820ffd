/// Load shedding. [Admission] decides which calls of a queue would be answered too late, and
/// [CongestionWindow] keeps that queue on the caller's side.
///
/// Invariant: this package never refuses a call because of a queue's length alone.
package dev.dcore.kernel.overload;
