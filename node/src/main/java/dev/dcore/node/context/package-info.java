/// All that a feature knows of its node: [dev.dcore.node.context.NodeContext] is the bridge to the
/// node's loop, [dev.dcore.node.context.Scheduler] gives threads and clocks, and
/// [dev.dcore.node.context.Feature] is how the node starts and stops a feature. Start with these.
///
/// Invariant: this package never runs a user's code on the node's loop, and knows no feature.
@NullMarked
package dev.dcore.node.context;

import org.jspecify.annotations.NullMarked;
