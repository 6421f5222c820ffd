/// Inspects and salvages the log of a stopped node. Start with [LogInspector].
///
/// Invariant: this package never changes the log that it reads.
@NullMarked
package dev.dcore.io.internal.disk.inspection;

import org.jspecify.annotations.NullMarked;
