/// Runs a real PostgreSQL server as one of the machines in a simulation. Start with
/// [SimulatedPostgres].
///
/// Invariant: this package never uses a server that it has not started.
package dev.dcore.postgres;
