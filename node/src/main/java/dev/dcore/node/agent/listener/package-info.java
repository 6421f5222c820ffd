/// The admin API's port, of an agent and of an embedded node: see [AdminListener].
///
/// Invariant: this package never changes what a node does.
@NullMarked
package dev.dcore.node.agent.listener;

import org.jspecify.annotations.NullMarked;
