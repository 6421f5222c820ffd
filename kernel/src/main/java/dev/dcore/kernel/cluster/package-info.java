/// The members of a cluster: [Member], its [MemberState] and its [Phase], and the [StableView] on
/// which they agree.
///
/// Invariant: this package never marks a member as alive unless the member itself has announced
/// that it is.
@NullMarked
package dev.dcore.kernel.cluster;

import org.jspecify.annotations.NullMarked;
