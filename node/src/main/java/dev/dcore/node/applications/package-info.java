/// Runs users' applications: it starts and stops their runs as the supervisor decides, and hosts
/// their shares as resources. Start at [dev.dcore.node.applications.ApplicationRuns].
///
/// Invariant: this package never starts a run before it has stopped the previous one.
@NullMarked
package dev.dcore.node.applications;

import org.jspecify.annotations.NullMarked;
