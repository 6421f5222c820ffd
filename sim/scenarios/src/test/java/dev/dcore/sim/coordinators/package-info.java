/// Runs the production code of locks, resources and the catalogue against a model of an external
/// server such as etcd or ZooKeeper. Start with [Site], the shared harness. [StoreServer] and
/// [Connection] model the server and the network.
///
/// | scenario | workload | checker |
/// |---|---|---|
/// | [ContentionScenario] | [LockUsers] | [LockChecker] |
/// | [ResourceScenario] | [ResourceUsers] | [OwnerChecker] |
/// | [CatalogueScenario] | [CatalogueUsers] | in the workload |
///
/// Invariant: this package never drives the features' internal state machines directly. It calls
/// the public API, and checks the results and the server's state.
@NullMarked
package dev.dcore.sim.coordinators;

import org.jspecify.annotations.NullMarked;
