/// The requests, responses and errors of etcd's v3 API as plain records, with their encoding.
///
/// Start with [EtcdRequest] and [EtcdResponse]. [EtcdRules] validates a request, and [EtcdKeys] has
/// etcd's conventions for ranges. The key-value state machine executes the requests.
///
/// Invariant: this package never reads the store. Its checks depend only on the request.
@NullMarked
package dev.dcore.kernel.internal.store.etcd;

import org.jspecify.annotations.NullMarked;

// Design decisions
//
// - Requests of etcd's API are separate commands of the store. As native transactions, nested
//   branches and range comparisons would need a read before the write, and retries.
// - A large read runs on a snapshot in another thread. Kubernetes counts a whole range for every
//   page, which would delay heartbeats.
// - A summary of expired deletions lets an idle watch resume. Keeping all history fills the store,
//   and unrequested progress notifications break clients that expect an event.
// - Each watch stream has its own feed, and equal notices share their events and their frame. One
//   feed for all streams would need a buffer for each slow client.
