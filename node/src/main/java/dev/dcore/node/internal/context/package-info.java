/// The runtime shared by a node's *features*: its components, such as queues. Start with these
/// types:
///
/// - [dev.dcore.node.internal.context.NodeContext] sends requests to the node's event loop.
/// - [dev.dcore.node.internal.context.Scheduler] provides threads and clocks.
/// - [dev.dcore.node.internal.context.Feature] has the hooks that start and stop a feature.
///
/// Invariant: this package never runs user code on the event loop, and never depends on a
/// particular feature.
@NullMarked
package dev.dcore.node.internal.context;

import org.jspecify.annotations.NullMarked;
