/// The requests, responses and errors of etcd's v3 API as plain records, with their encoding.
///
/// Start with [EtcdRequest] and [EtcdResponse]. [EtcdRules] validates a request, and [EtcdKeys] has
/// etcd's conventions for ranges. The key-value state machine executes the requests.
///
/// Invariant: this package never reads the store: what it decides follows from the request alone.
@NullMarked
package dev.dcore.kernel.etcd;

import org.jspecify.annotations.NullMarked;
