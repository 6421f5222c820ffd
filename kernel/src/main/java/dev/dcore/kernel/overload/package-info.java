/// Load shedding. [Admission] decides which calls of a queue would be answered too late.
///
/// Invariant: this package never refuses a call because of a queue's length alone.
package dev.dcore.kernel.overload;
