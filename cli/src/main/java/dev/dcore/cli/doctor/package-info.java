/// Implements `dcore doctor`, which checks the machine, the data directory and its agents. Start
/// with [DoctorCommand].
///
/// Invariant: this package never modifies the state that it checks.
@NullMarked
package dev.dcore.cli.doctor;

import org.jspecify.annotations.NullMarked;
