/// The member list and what follows from it. The protocols are in the subpackages: `swim` maintains
/// each node's weakly consistent view, `stable` agrees on a sequence of views, and `events`
/// broadcasts user events.
///
/// A node finds its cluster through a [SeedList] and its [MembersSnapshot]. A [Mark] is what a
/// member says about its disk. [SpanningTree] gives each member a few fixed partners, because a
/// random partner would cost two TLS handshakes each time.
///
/// Invariant: this package never infers a mark, and treats a remembered member only as an address
/// to try.
@NullMarked
package dev.dcore.kernel.internal.membership;

import org.jspecify.annotations.NullMarked;
