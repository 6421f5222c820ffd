/// The Spring Boot starter. [dev.dcore.spring.DcoreAutoConfiguration] starts a cluster member or a
/// client, as configured by [dev.dcore.spring.DcoreProperties]. The other auto-configurations build
/// on that bean. For scheduled methods, start with [dev.dcore.spring.OnOneInstance]. For job
/// workers and topic subscribers, start with `Workers`.
///
/// Invariant: this package uses only dcore's public API, and the internal packages for its options,
/// metrics and schedules. It never loads Actuator, Jackson or Spring Integration classes unless
/// they are on the application's class path.
@NullMarked
package dev.dcore.spring;

import org.jspecify.annotations.NullMarked;

// Design decisions
//
// A team's rights extend to the frameworks' keys. Moving those keys below the team's prefix would
// need no new right, but instances with different tokens or releases would no longer exclude each
// other.
//
// Only the members of a `WorkerGroup` wait in `close()`, because other programs may close a worker
// whose handler waits for them.
