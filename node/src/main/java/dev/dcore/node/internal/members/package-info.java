/// Membership: the members and their changes, this node's tags and phase, user events, and surveys
/// of the whole cluster. Start at [dev.dcore.node.internal.members.MembersFeature].
///
/// Invariant: this package never depends on a higher-level feature. Such features contribute to a
/// member's report through [dev.dcore.node.internal.members.Reports].
package dev.dcore.node.internal.members;
