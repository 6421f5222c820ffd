/// Compiles and instruments a user's source file for the simulator. Start with [SourceFile].
///
/// Invariant: this package never changes the user's files.
@NullMarked
package dev.dcore.cli.sim.source;

import org.jspecify.annotations.NullMarked;
