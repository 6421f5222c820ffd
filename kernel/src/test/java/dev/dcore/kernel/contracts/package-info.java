/// Contract tests for the ports: every implementation, real or simulated, passes the same suite.
/// Start with [TransportContract]; [DiskContract] and [AlarmContract] follow the same pattern.
///
/// A suite knows nothing about threads or virtual time. It uses a small harness that each
/// environment implements: `onLoop` runs code on the node's event loop, and `await` runs the
/// environment until a condition holds. A subclass in `io` or `sim` only supplies the harness.
///
/// Invariant: this package never checks which environment it runs in.
@NullMarked
package dev.dcore.kernel.contracts;

import org.jspecify.annotations.NullMarked;
