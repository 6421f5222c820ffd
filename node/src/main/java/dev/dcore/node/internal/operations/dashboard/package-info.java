/// The web dashboard, and the endpoints that only the dashboard uses. Start at
/// [dev.dcore.node.internal.operations.dashboard.DashboardFeature]. The static files are resources
/// of this package.
///
/// Invariant: the static files never contain secrets or data from the store, because they are
/// served without authentication.
package dev.dcore.node.internal.operations.dashboard;
