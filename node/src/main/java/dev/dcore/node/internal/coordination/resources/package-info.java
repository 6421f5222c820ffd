/// Cluster sharding. This package tracks where resources are, runs those that this node owns, and
/// routes requests to their owners. Start at
/// [dev.dcore.node.internal.coordination.resources.ResourceHost].
///
/// Invariant: this package never sends a request to a second owner when the first may have handled
/// it.
@NullMarked
package dev.dcore.node.internal.coordination.resources;

import org.jspecify.annotations.NullMarked;
