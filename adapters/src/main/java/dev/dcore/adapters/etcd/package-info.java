/// A client of an external etcd cluster. Nodes can use that cluster as their coordinator, the store
/// that holds their shared state. Start with [EtcdStore]; [EtcdCalls] chooses the server and
/// decides what to retry. To serve etcd's API from a node instead, use the module `etcd-server`.
///
/// Invariant: this package never repeats a write that may have been executed.
@NullMarked
package dev.dcore.adapters.etcd;

import org.jspecify.annotations.NullMarked;
