/// Connects a node to its coordinators, and keeps the sessions in which a member or a client holds
/// locks and leases. Start at [dev.dcore.node.coordination.Sessions].
///
/// Invariant: this package never releases a lock while work that may hold it still runs.
@NullMarked
package dev.dcore.node.coordination;

import org.jspecify.annotations.NullMarked;
