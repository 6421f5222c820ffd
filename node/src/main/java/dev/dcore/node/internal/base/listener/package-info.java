/// Serves the admin API of an agent or an embedded node on a port. See [AdminListener].
///
/// Invariant: this package never changes the behaviour of the node that it serves.
@NullMarked
package dev.dcore.node.internal.base.listener;

import org.jspecify.annotations.NullMarked;
