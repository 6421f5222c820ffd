/// The checks of a cluster's health, which `dcore doctor` and the dashboard share. Start at
/// [dev.dcore.node.internal.operations.doctor.ClusterChecks].
///
/// Invariant: this package never changes the cluster.
///
/// `dcore doctor` gathers the evidence itself instead of asking one agent for a verdict, so that it
/// still sees both sides of a partition, and agents of the previous release.
package dev.dcore.node.internal.operations.doctor;
