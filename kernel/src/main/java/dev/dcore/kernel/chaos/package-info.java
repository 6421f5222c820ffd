/// Describes the faults that can be injected into a running cluster: their text form, and their
/// effect on each link, disk and voter. Start with [dev.dcore.kernel.chaos.Fault].
///
/// Invariant: this package never injects a fault itself. A node's transport and disk inject the
/// faults, provided that the node was started with chaos enabled.
@NullMarked
package dev.dcore.kernel.chaos;

import org.jspecify.annotations.NullMarked;
