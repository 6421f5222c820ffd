/// The scenarios `cluster` and `etcd`, which test the whole product in the way that applications
/// and operators use it. Start with [dev.dcore.sim.product.ProductScenario].
///
/// [dev.dcore.sim.product.Deployment] manages the cluster, and [dev.dcore.sim.product.Procedures]
/// disrupts it with maintenance, like a Jepsen nemesis. Each
/// [dev.dcore.sim.product.FeatureWorkload] calls the public API of one feature and checks its
/// guarantees. All threads share the heap and switch only where they block, so the checks need no
/// locks.
///
/// Invariant: this package never looks inside a node. It checks only what a program can see.
package dev.dcore.sim.product;
