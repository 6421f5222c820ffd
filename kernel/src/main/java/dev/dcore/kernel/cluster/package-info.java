/// Cluster membership types: [Member], its [MemberState] and its [Phase]. The protocols are in the
/// subpackages: `swim` maintains each node's weakly consistent view, `stable` agrees on a sequence
/// of views, and `events` broadcasts user events.
///
/// Invariant: this package never marks a member as alive unless the member itself has announced
/// that it is.
@NullMarked
package dev.dcore.kernel.cluster;

import org.jspecify.annotations.NullMarked;
