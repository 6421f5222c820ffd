/// Records a simulated run, and renders it as an HTML page or as text. Start with [Recording], then
/// [RunPage].
///
/// Invariant: this package never changes a run that it records.
@NullMarked
package dev.dcore.sim.picture;

import org.jspecify.annotations.NullMarked;
