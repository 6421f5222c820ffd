/// Test utilities shared by all modules: [Needs] for programs that may not be installed, [Soak] for
/// the short and long forms of a test, [Patience] for real-time deadlines, and [Ports].
///
/// Invariant: this package never skips a test when the run is configured to leave nothing out.
@NullMarked
package dev.dcore.kernel.testing;

import org.jspecify.annotations.NullMarked;
