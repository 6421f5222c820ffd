/// The simulated half of the PostgreSQL integration. A simulated process accepts client
/// connections. Each connection has a real PostgreSQL backend process, and only one backend runs at
/// a time. Start with [Relay].
///
/// Invariant: this package's behavior never depends on real time.
package dev.dcore.postgres.relay;
