/// etcd's API on a node's replica, with records in and out and without gRPC. Start with
/// [EtcdService].
///
/// Invariant: this package never shows or changes the product's own keys and leases.
@NullMarked
package dev.dcore.node.etcd;

import org.jspecify.annotations.NullMarked;
