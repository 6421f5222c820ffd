/// Overload and slowness in the product's own scenarios. [Starvation] and [Slowness] are the
/// faults, and [RetryingCallers] make the load. [RecoveryChecker] looks for feedback loops that
/// outlast their trigger, and [QueueChecker] for queues that grow without bound.
///
/// Invariant: this package never judges by anything but counts in virtual time.
package dev.dcore.sim.overload;
