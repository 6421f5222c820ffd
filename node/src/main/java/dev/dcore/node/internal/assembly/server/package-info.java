/// Serves the admin API: checks tokens and roles, finds the route of a request, and audits its
/// outcome. Start with [RouteTable]. Each feature declares and serves its own endpoints.
///
/// Invariant: this package never reveals anything about the cluster to another machine without a
/// token, and never lets a client hold more than a bounded share of the process's resources.
@NullMarked
package dev.dcore.node.internal.assembly.server;

import org.jspecify.annotations.NullMarked;
