/// The manual's guides as subjects of the simulator. Each [dev.dcore.checks.guides.Guide] is a
/// pattern as a reader would copy it, with a model of what that reader expects. The
/// [dev.dcore.checks.guides.Readers] run them on the members and a client of the random operator's
/// cluster. Start with [dev.dcore.checks.guides.Subject], which lists them.
///
/// Invariant: no model knows which faults have struck. Only a restore and the loss of a majority of
/// the disks reduce what a reader expects.
package dev.dcore.checks.guides;
