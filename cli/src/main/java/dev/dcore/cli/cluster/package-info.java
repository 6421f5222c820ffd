/// Commands that run agents on this machine: `up`, `down`, `status`, `agent`, `identity`, `plan`.
/// Start with [UpCommand].
///
/// Invariant: this package never ends a process that is not recorded in the data directory.
@NullMarked
package dev.dcore.cli.cluster;

import org.jspecify.annotations.NullMarked;

// Design decisions for running agents
//
// - Replicated state has fixed shares of memory, and clients borrow from it. A replica can refuse
//   neither a committed entry nor a merge. Fixed shares for clients too would allow far fewer
//   watchers.
// - Memory is counted, not measured. The heap includes garbage, so refusals would depend on the
//   collector's timing.
// - systemd waits for readiness without a time limit. A rolling restart must stop at an agent that
//   cannot rejoin, and must not kill one that is catching up.
// - A pod advertises its address, not its DNS name. Cached names point to the old address after a
//   restart.
// - Probes share the admin port. A separate port could answer while the admin port is stuck.
// - Native output stays text in a JSON log. Capturing it needs a pipe, which loses crash reports
//   and can deadlock at a safepoint.
// - The audit file stays open, but each batch checks that it still has its name and size. With only
//   a periodic check, lines would go to a deleted file.
// - The launcher trains AOT caches (JEP 483, 514). A native image would have another compiler and
//   collector than the tested ones. picocli's class files are too old for a cache, so the build
//   converts them to a later format.
