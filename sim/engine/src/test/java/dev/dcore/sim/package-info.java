/// Helpers shared by the simulator's tests.
///
/// Invariant: this package never runs a protocol.
package dev.dcore.sim;
