/// Runs users' applications: starts and stops them as the supervisor decides, and hosts their
/// shares (shards) as cluster resources. Start at
/// [dev.dcore.node.internal.coordination.applications.ApplicationRuns].
///
/// Invariant: this package never restarts an application before it has stopped the previous run.
@NullMarked
package dev.dcore.node.internal.coordination.applications;

import org.jspecify.annotations.NullMarked;
