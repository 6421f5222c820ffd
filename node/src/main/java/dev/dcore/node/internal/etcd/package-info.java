/// Implements etcd's API on a node's replica. Requests and responses are plain records; gRPC is
/// handled elsewhere. Start with [EtcdService].
///
/// Invariant: this package never exposes or changes dcore's internal keys and leases.
@NullMarked
package dev.dcore.node.internal.etcd;

import org.jspecify.annotations.NullMarked;
