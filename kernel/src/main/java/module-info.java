import org.jspecify.annotations.NullMarked;

/// The distributed protocols, the runtime that composes them, and the interfaces through which they
/// perform I/O. All code in this module is deterministic: it starts no threads, reads no clocks,
/// and opens no files or sockets.
@NullMarked
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.dcore.kernel {
  requires static transitive org.jspecify;

  exports dev.dcore.kernel.annotations;
  exports dev.dcore.kernel.applications;
  exports dev.dcore.kernel.base;
  exports dev.dcore.kernel.catalogue;
  exports dev.dcore.kernel.chaos;
  exports dev.dcore.kernel.cluster;
  exports dev.dcore.kernel.cluster.planning;
  exports dev.dcore.kernel.cluster.swim;
  exports dev.dcore.kernel.crdt;
  exports dev.dcore.kernel.errors;
  exports dev.dcore.kernel.identity;
  exports dev.dcore.kernel.monitoring;
  exports dev.dcore.kernel.persistence;
  exports dev.dcore.kernel.persistence.compaction;
  exports dev.dcore.kernel.persistence.keyed;
  exports dev.dcore.kernel.persistence.log;
  exports dev.dcore.kernel.persistence.state;
  exports dev.dcore.kernel.resources;
  exports dev.dcore.kernel.service;
  exports dev.dcore.kernel.store;
  exports dev.dcore.kernel.transport;
  exports dev.dcore.kernel.internal.base to
      dev.dcore.adapters,
      dev.dcore.cli,
      dev.dcore.io,
      dev.dcore.node,
      dev.dcore.sim,
      dev.dcore.sim.engine,
      dev.dcore.vertx;
  exports dev.dcore.kernel.internal.base.limits to
      dcore.spring.boot.starter,
      dev.dcore.adapters,
      dev.dcore.cli,
      dev.dcore.io,
      dev.dcore.node,
      dev.dcore.sim,
      dev.dcore.sim.engine,
      dev.dcore.vertx;
  exports dev.dcore.kernel.internal.base.tracing to
      dev.dcore.node,
      dev.dcore.sim,
      dev.dcore.sim.engine;
  exports dev.dcore.kernel.internal.identity to
      dev.dcore.io,
      dev.dcore.node,
      dev.dcore.sim,
      dev.dcore.sim.engine;
  exports dev.dcore.kernel.internal.membership to
      dev.dcore.cli,
      dev.dcore.io,
      dev.dcore.node,
      dev.dcore.sim.engine;
  exports dev.dcore.kernel.internal.membership.events to
      dev.dcore.node,
      dev.dcore.sim.engine;
  exports dev.dcore.kernel.internal.membership.former to
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.kernel.internal.membership.stable to
      dev.dcore.sim.engine;
  exports dev.dcore.kernel.internal.membership.swim to
      dev.dcore.cli,
      dev.dcore.io,
      dev.dcore.node,
      dev.dcore.sim,
      dev.dcore.sim.engine;
  exports dev.dcore.kernel.internal.membership.topology to
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.kernel.internal.node to
      dev.dcore.io,
      dev.dcore.sim.engine;
  exports dev.dcore.kernel.internal.ports to
      dev.dcore.cli,
      dev.dcore.io,
      dev.dcore.node,
      dev.dcore.sim,
      dev.dcore.sim.engine;
  exports dev.dcore.kernel.internal.protocols.aggregation to
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.kernel.internal.protocols.channels to
      dev.dcore.node;
  exports dev.dcore.kernel.internal.protocols.crdt to
      dev.dcore.cli,
      dev.dcore.io,
      dev.dcore.node,
      dev.dcore.sim,
      dev.dcore.sim.engine;
  exports dev.dcore.kernel.internal.protocols.rpc to
      dev.dcore.node;
  exports dev.dcore.kernel.internal.protocols.secrets to
      dev.dcore.cli,
      dev.dcore.io,
      dev.dcore.node,
      dev.dcore.sim.engine;
  exports dev.dcore.kernel.internal.raft to
      dev.dcore.cli,
      dev.dcore.io,
      dev.dcore.node,
      dev.dcore.sim,
      dev.dcore.sim.engine;
  exports dev.dcore.kernel.internal.recipes to
      dev.dcore.cli,
      dev.dcore.node;
  exports dev.dcore.kernel.internal.recipes.catalogue to
      dev.dcore.cli,
      dev.dcore.node;
  exports dev.dcore.kernel.internal.recipes.configuration to
      dev.dcore.node;
  exports dev.dcore.kernel.internal.recipes.locks to
      dev.dcore.adapters,
      dev.dcore.cli,
      dev.dcore.io,
      dev.dcore.node;
  exports dev.dcore.kernel.internal.recipes.reconciliation to
      dev.dcore.cli,
      dev.dcore.node;
  exports dev.dcore.kernel.internal.recipes.resources to
      dev.dcore.cli,
      dev.dcore.node;
  exports dev.dcore.kernel.internal.replica to
      dev.dcore.cli,
      dev.dcore.io,
      dev.dcore.node,
      dev.dcore.sim,
      dev.dcore.sim.engine;
  exports dev.dcore.kernel.internal.replica.bootstrap to
      dev.dcore.io,
      dev.dcore.node;
  exports dev.dcore.kernel.internal.replica.restore to
      dev.dcore.cli,
      dev.dcore.io,
      dev.dcore.node;
  exports dev.dcore.kernel.internal.replica.upstream to
      dev.dcore.node;
  exports dev.dcore.kernel.internal.replica.voters to
      dev.dcore.cli,
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.kernel.internal.storage to
      dev.dcore.io;
  exports dev.dcore.kernel.internal.storage.broadcast to
      dev.dcore.node;
  exports dev.dcore.kernel.internal.storage.checkpoint to
      dev.dcore.io,
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.kernel.internal.storage.log to
      dev.dcore.cli,
      dev.dcore.io,
      dev.dcore.sim;
  exports dev.dcore.kernel.internal.store to
      dev.dcore.cli,
      dev.dcore.io,
      dev.dcore.node,
      dev.dcore.sim,
      dev.dcore.sim.engine,
      dev.dcore.vertx;
  exports dev.dcore.kernel.internal.store.access to
      dev.dcore.etcd,
      dev.dcore.io,
      dev.dcore.node;
  exports dev.dcore.kernel.internal.store.client to
      dev.dcore.io,
      dev.dcore.sim,
      dev.dcore.sim.engine;
  exports dev.dcore.kernel.internal.store.etcd to
      dev.dcore.cli,
      dev.dcore.etcd,
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.kernel.internal.store.limiter to
      dev.dcore.node;
  exports dev.dcore.kernel.internal.store.mvcc to
      dev.dcore.io,
      dev.dcore.node;
  exports dev.dcore.kernel.internal.store.queue to
      dev.dcore.node;
  exports dev.dcore.kernel.internal.store.topic to
      dev.dcore.node;
  exports dev.dcore.kernel.internal.store.watch to
      dev.dcore.adapters,
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.kernel.internal.wire to
      dev.dcore.io,
      dev.dcore.sim,
      dev.dcore.sim.engine;
  exports dev.dcore.kernel.internal.wire.encoding to
      dev.dcore.cli,
      dev.dcore.io,
      dev.dcore.node,
      dev.dcore.sim,
      dev.dcore.sim.engine;
}
