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
  exports dev.dcore.kernel.cluster.seeding;
  exports dev.dcore.kernel.cluster.stable;
  exports dev.dcore.kernel.cluster.events;
  exports dev.dcore.kernel.cluster.swim;
  exports dev.dcore.kernel.cluster.topology;
  exports dev.dcore.kernel.configuration;
  exports dev.dcore.kernel.consensus;
  exports dev.dcore.kernel.coordinators;
  exports dev.dcore.kernel.crdt;
  exports dev.dcore.kernel.delivery;
  exports dev.dcore.kernel.errors;
  exports dev.dcore.kernel.founding;
  exports dev.dcore.kernel.identity;
  exports dev.dcore.kernel.letters;
  exports dev.dcore.kernel.messaging;
  exports dev.dcore.kernel.monitoring;
  exports dev.dcore.kernel.persistence;
  exports dev.dcore.kernel.persistence.broadcast;
  exports dev.dcore.kernel.persistence.checkpoint;
  exports dev.dcore.kernel.persistence.compaction;
  exports dev.dcore.kernel.persistence.keyed;
  exports dev.dcore.kernel.persistence.state;
  exports dev.dcore.kernel.persistence.log;
  exports dev.dcore.kernel.node;
  exports dev.dcore.kernel.queue;
  exports dev.dcore.kernel.reconciliation;
  exports dev.dcore.kernel.replica;
  exports dev.dcore.kernel.resilience;
  exports dev.dcore.kernel.resources;
  exports dev.dcore.kernel.runtime;
  exports dev.dcore.kernel.secrets;
  exports dev.dcore.kernel.service;
  exports dev.dcore.kernel.store;
  exports dev.dcore.kernel.topic;
  exports dev.dcore.kernel.transport;
  exports dev.dcore.kernel.access to
      dev.dcore.cli,
      dev.dcore.etcd,
      dev.dcore.io,
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.kernel.aggregation to
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.kernel.channels to
      dev.dcore.sim.engine;
  exports dev.dcore.kernel.cluster.marks to
      dev.dcore.cli,
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.kernel.cluster.tree to
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.kernel.former to
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.kernel.etcd to
      dev.dcore.cli,
      dev.dcore.etcd,
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.kernel.restore to
      dev.dcore.cli,
      dev.dcore.io,
      dev.dcore.node;
  exports dev.dcore.kernel.overload to
      dev.dcore.io,
      dev.dcore.node,
      dev.dcore.sim.engine;
  exports dev.dcore.kernel.pressure to
      dev.dcore.io,
      dev.dcore.node;
  exports dev.dcore.kernel.upstream to
      dev.dcore.node;
  exports dev.dcore.kernel.voters to
      dev.dcore.cli,
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.kernel.durablekeys to
      dev.dcore.io;
  exports dev.dcore.kernel.memory to
      dev.dcore.adapters,
      dev.dcore.cli,
      dev.dcore.etcd,
      dev.dcore.io,
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.kernel.leaderless to
      dev.dcore.cli,
      dev.dcore.io,
      dev.dcore.node,
      dev.dcore.sim,
      dev.dcore.sim.engine;
}
