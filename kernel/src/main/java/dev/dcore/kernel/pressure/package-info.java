/// Requests to the runtime of a busy node. [CallControl] withdraws or prioritizes a call to the
/// store, and [Pressure] is what operators see.
///
/// Invariant: this package never has state.
package dev.dcore.kernel.pressure;
