/// Coverage-guided search: remembers where runs reached rare states, and forks new runs from there.
/// Start with [GuidedSearch]. [Coverage] defines the states, and [Archive] chooses the next run.
///
/// Invariant: this package never changes a run except through its seed and its forks, so every
/// failure can be replayed without it.
@NullMarked
package dev.dcore.sim.guided;

import org.jspecify.annotations.NullMarked;
