/// Implements `dcore sim lessons` and `dcore sim new`, which give the user files to start from.
/// Start with [LessonsCommand].
///
/// Invariant: this package never silently overwrites a file that the user has changed.
@NullMarked
package dev.dcore.cli.sim.lessons;

import org.jspecify.annotations.NullMarked;
