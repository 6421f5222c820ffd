/// The page that shows the cluster in a browser, and the operations that only the page needs. Start
/// at [dev.dcore.node.dashboard.DashboardFeature]; the page's files are resources of this package.
///
/// Invariant: the files of the page never hold a secret or any state of the store, since they are
/// served without a token.
package dev.dcore.node.dashboard;
