/// A real PostgreSQL as a machine of a simulated run. Start with [SimulatedPostgres].
///
/// Invariant: this package never uses a server that it has not started.
package dev.dcore.postgres;
