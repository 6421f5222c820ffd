/// An etcd-compatible server for a node's store: gRPC and the JSON gateway on one port. Start with
/// `EtcdDoor`, the server class. The code that connects to an external etcd is in the module
/// `adapters` instead.
///
/// Invariant: this package never implements the semantics of a request. It only converts messages,
/// and the node's `EtcdService` executes them.
@NullMarked
package dev.dcore.etcd;

import org.jspecify.annotations.NullMarked;
