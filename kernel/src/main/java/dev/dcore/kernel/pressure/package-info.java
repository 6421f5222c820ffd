/// [Pressure] tells operators how far a busy node is behind its work.
///
/// Invariant: this package never has state.
package dev.dcore.kernel.pressure;
