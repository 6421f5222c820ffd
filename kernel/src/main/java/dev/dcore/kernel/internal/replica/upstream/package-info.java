/// Lets a member without a replica use the replica of another member, its *upstream*, as if it were
/// its own. Start with [Upstream], the member's side, and [Downstreams], the replica's.
///
/// ```text
///   member without a replica                   upstream                      leader
///
///   Client ---------> Upstream --- Link ---> Downstreams ---> CallRelay ---> writes, renewals
///   watches --> ResumedWatches ---^               '---> its replica: reads, watches
/// ```
///
/// The session, and with it the order and deduplication of writes, stays in the member's client.
///
/// Invariant: an upstream never holds anything that the member cannot rebuild at another one.
@NullMarked
package dev.dcore.kernel.internal.replica.upstream;

import org.jspecify.annotations.NullMarked;

// Design decisions
//
// - A member without a replica sends everything through one replica. If a thousand followed the
//   leader, their TLS handshakes after an election would outlast their leases.
