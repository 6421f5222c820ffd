/// Access to a cluster for programs that are not members: agent selection, failover, and store
/// calls over the admin API. It also has the agent's side of those calls. Start with [Remote]; a
/// short-lived command needs only [AgentChoice].
///
/// Invariant: this package never retries a call that may have had an effect, unless it is
/// idempotent.
package dev.dcore.node.internal.remote;
