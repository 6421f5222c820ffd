/// Replication without a leader, written as a [dev.dcore.kernel.service.Service] on the public
/// [dev.dcore.kernel.service.Host]. Start with [dev.dcore.kernel.leaderless.Leaderless], which maps
/// the parts.
///
/// Invariant: this package never reveals a state, to the application or to another member, before
/// that state is durable.
package dev.dcore.kernel.leaderless;
