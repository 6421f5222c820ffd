/// Overload in the product's own scenarios. [RetryingCallers] make the load, and [RecoveryChecker]
/// looks for feedback loops that outlast their trigger.
///
/// Invariant: this package never judges by anything but counts in virtual time.
package dev.dcore.sim.overload;
