/// Measures a protocol or a program under load, in virtual time. Start with [Experiment], which
/// says what runs, and [Measurement#take], which runs it.
///
/// Invariant: this package never returns figures for a history that is not linearizable.
@NullMarked
package dev.dcore.sim.experiment;

import org.jspecify.annotations.NullMarked;
