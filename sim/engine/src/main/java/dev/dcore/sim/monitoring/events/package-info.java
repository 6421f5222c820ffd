/// What the engine tells a run's observers about a program, besides the events of nodes.
///
/// Invariant: this package never changes a run, and its events are not part of the trace hash.
@NullMarked
package dev.dcore.sim.monitoring.events;

import org.jspecify.annotations.NullMarked;
