/// Guided search: remembers where runs reached rare states, and forks new runs from there. Start
/// reading at [GuidedSearch]. [Coverage] defines the states, and [Archive] chooses the next run.
///
/// Invariant: this package never changes a run except through its seed and its forks, so every find
/// replays without it.
@NullMarked
package dev.dcore.sim.guided;

import org.jspecify.annotations.NullMarked;
