/// The requests, responses and errors of etcd's v3 API as plain records, with their encoding.
///
/// Start with [EtcdRequest] and [EtcdResponse]. [EtcdRules] validates a request, and [EtcdKeys] has
/// etcd's conventions for ranges. The key-value state machine executes the requests.
///
/// Invariant: this package never reads the store. Its checks depend only on the request.
@NullMarked
package dev.dcore.kernel.etcd;

import org.jspecify.annotations.NullMarked;
