/// Compares the simulated PostgreSQL with an ordinary one, and with itself in another JVM.
package dev.dcore.checks.postgres;
