import org.jspecify.annotations.NullMarked;

/// The deterministic simulator. It runs complete nodes in virtual time, injects network and disk
/// faults that a seed determines, and checks the nodes' guarantees.
@NullMarked
@SuppressWarnings("module") // The module that packages are exported to is compiled later.
module dev.dcore.sim {
  requires static transitive org.jspecify;
  requires transitive dev.dcore.kernel;
  requires transitive dev.dcore.node;
  requires io.netty.buffer;
  requires io.netty.common;
  requires io.netty.transport;
  requires java.instrument;
  requires java.management;
  requires jdk.management;
  requires static jdk.attach;
  requires static org.junit.jupiter.api;
  requires static org.junit.platform.launcher;

  exports dev.dcore.sim.runtime;
  exports dev.dcore.sim.time;
  exports dev.dcore.sim.transport;
  exports dev.dcore.sim.persistence;
  exports dev.dcore.sim.persistence.log;
  exports dev.dcore.sim.persistence.store;
  exports dev.dcore.sim.crash;
  exports dev.dcore.sim.monitoring;
  exports dev.dcore.sim.chaos;
  exports dev.dcore.sim.check;
  exports dev.dcore.sim.cluster;
  exports dev.dcore.sim.consensus;
  exports dev.dcore.sim.coordinators;
  exports dev.dcore.sim.costs;
  exports dev.dcore.sim.crdt;
  exports dev.dcore.sim.experiment;
  exports dev.dcore.sim.measure;
  exports dev.dcore.sim.history;
  exports dev.dcore.sim.picture;
  exports dev.dcore.sim.junit;
  exports dev.dcore.sim.program;
  exports dev.dcore.sim.product;
  exports dev.dcore.sim.scenario;
  exports dev.dcore.sim.service;
  exports dev.dcore.sim.script;
  exports dev.dcore.sim.shrink;
  exports dev.dcore.sim.campaign to
      dev.dcore.cli;
  exports dev.dcore.sim.runner to
      dev.dcore.cli;
  exports dev.dcore.sim.jupiter to
      dev.dcore.cli;
  exports dev.dcore.sim.guided to
      dev.dcore.cli;
  exports dev.dcore.sim.aggregation to
      dev.dcore.cli;
  exports dev.dcore.sim.leaderless to
      dev.dcore.cli;
  exports dev.dcore.sim.loading to
      dev.dcore.cli;
  exports dev.dcore.sim.machines to
      dev.dcore.postgres;
  exports dev.dcore.sim.evidence to
      dev.dcore.cli;
  exports dev.dcore.sim.spans to
      dev.dcore.cli,
      dev.dcore.postgres;
  exports dev.dcore.sim.story to
      dev.dcore.cli;
}
