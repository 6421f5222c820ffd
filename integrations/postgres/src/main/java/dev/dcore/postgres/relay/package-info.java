/// The simulated side: a process that accepts connections, and gives their backends turns. Start
/// with [Relay].
///
/// Invariant: this package never lets real time decide anything.
package dev.dcore.postgres.relay;
