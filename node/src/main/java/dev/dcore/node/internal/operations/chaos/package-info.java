/// Fault injection in a running cluster. Start at
/// [dev.dcore.node.internal.operations.chaos.ChaosFeature].
///
/// Invariant: this package never injects a fault into a node that was started without chaos.
package dev.dcore.node.internal.operations.chaos;
