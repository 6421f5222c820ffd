/// A node's access to the replicated store. Start with [StoreFeature], then [ReplicaClient].
///
/// | job | classes |
/// |---|---|
/// | requests to the local replica | [ReplicaClient], [ReplicaGroup] |
/// | keys | [Utf8KeyValues] on [StoredKeyValues] on [GroupStore] |
/// | transactions | [OptimisticTransaction], [HotKeys], [MachineSteps] |
/// | watches | [TextWatch] on [BatchedWatch] on [ReplicaUpdates] |
/// | leases | [RenewedLeases] |
/// | state machines, such as queues and topics | [StorePort], [MachineCalls], [UndoableCommands] |
/// | waiting for a job or a message | [StoreWaiter] on [MachineWatches] |
/// | the standalone store | [OwnWrites] |
/// | startup, backup and restore | [GroupSetup], [Backups], [OfflineRestore], [SupersededData] |
/// | HTTP | [KvApi], [GroupApi], [StoreApi], and their routes |
///
/// Invariant: this package never reports a write as rejected when it may have taken effect.
@NullMarked
package dev.dcore.node.internal.store;

import org.jspecify.annotations.NullMarked;
