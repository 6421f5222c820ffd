/// Shows the fields of users' services in failure reports. [Fields] reads them, and [StateLog]
/// records how they change.
///
/// Invariant: this package never fails a run, and never changes a service.
@NullMarked
package dev.dcore.sim.explain.state;

import org.jspecify.annotations.NullMarked;
