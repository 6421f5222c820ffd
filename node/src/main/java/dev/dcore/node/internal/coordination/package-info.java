/// Connects a node to its coordinators, such as etcd or ZooKeeper. It also manages the sessions in
/// which a member or a client holds locks and leases. Start at
/// [dev.dcore.node.internal.coordination.Sessions].
///
/// Invariant: this package never releases a lock while the code that holds it may still be running.
@NullMarked
package dev.dcore.node.internal.coordination;

import org.jspecify.annotations.NullMarked;
