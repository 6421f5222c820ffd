/// Measures how soon the simulator finds the mistakes of ordinary services. Start with
/// [dev.dcore.checks.incidents.Incident].
///
/// Invariant: a service's test never chooses or times a fault.
package dev.dcore.checks.incidents;
