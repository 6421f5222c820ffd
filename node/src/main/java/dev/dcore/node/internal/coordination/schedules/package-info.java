/// Runs tasks on a schedule, on one instance at a time, for `Dcore.schedule` and Spring's
/// `@OnOneInstance`. Start at [dev.dcore.node.internal.coordination.schedules.ScheduleRunner].
///
/// Invariant: this package never starts a tick that it has not claimed in the store.
@NullMarked
package dev.dcore.node.internal.coordination.schedules;

import org.jspecify.annotations.NullMarked;

// Design decisions
//
// A schedule has a standing leader. With a lock for each run, three instances would
// run a fixed-rate method three times as often. Holding that lock for a minimum time helps only as
// far as the clocks agree. The leader also holds a shared lock in the election that instances
// without an application name use. That excludes them, whereas winning that election would exclude
// other applications too.
//
// cron-utils sees only local times. Its own handling of time zones skips a daily job on the day
// when the clocks go forward.
