/// The half of the PostgreSQL integration that runs outside the simulation. It manages the real
/// programs, directories and processes. Start with [Backend], which controls the process that
/// serves one connection. It talks to `lockstep.c`, a library that is preloaded into the server.
///
/// Invariant: this package never lets two backends of the same server run at once.
package dev.dcore.postgres.server;
