import org.jspecify.annotations.NullMarked;

/// The node that an application embeds ([dev.dcore.node.Node]), and the agent, which runs a node as
/// a separate process with an admin API.
@NullMarked
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.dcore.node {
  requires transitive org.jspecify;
  requires transitive dev.dcore.kernel;
  requires transitive dev.dcore.io;
  requires com.fasterxml.jackson.jr.ob;
  requires transitive micrometer.core;
  requires micrometer.registry.prometheus;
  requires java.management;
  requires jdk.management;
  requires org.slf4j;
  requires static org.junit.jupiter.api;

  exports dev.dcore.node;
  exports dev.dcore.node.admin;
  exports dev.dcore.node.agent;
  exports dev.dcore.node.client;
  exports dev.dcore.node.junit;
  exports dev.dcore.node.monitoring;
  exports dev.dcore.node.base to
      dev.dcore.cli,
      dev.dcore.etcd,
      dev.dcore.sim;
  exports dev.dcore.node.assembly to
      dev.dcore.cli,
      dev.dcore.etcd,
      dev.dcore.sim;
  exports dev.dcore.node.context to
      dev.dcore.cli,
      dev.dcore.etcd,
      dev.dcore.sim;
  exports dev.dcore.node.etcd to
      dev.dcore.cli,
      dev.dcore.etcd,
      dev.dcore.sim;
  exports dev.dcore.node.json to
      dev.dcore.jackson;
  exports dev.dcore.node.properties to
      dcore.spring.boot.starter,
      dev.dcore.cli,
      dev.dcore.vertx;
  exports dev.dcore.node.remote to
      dev.dcore.cli;
  exports dev.dcore.node.endpoints to
      dev.dcore.cli;
  exports dev.dcore.node.messaging to
      dev.dcore.cli;
  exports dev.dcore.node.configuration to
      dev.dcore.cli;
  exports dev.dcore.node.catalogue to
      dev.dcore.cli;
  exports dev.dcore.node.resources to
      dev.dcore.cli;
  exports dev.dcore.node.security to
      dev.dcore.cli,
      dev.dcore.etcd;
  exports dev.dcore.node.audit to
      dev.dcore.cli,
      dev.dcore.etcd;
  exports dev.dcore.node.process to
      dev.dcore.cli;
  exports dev.dcore.node.topics to
      dev.dcore.cli;
  exports dev.dcore.node.crdt to
      dev.dcore.cli;
  exports dev.dcore.node.aggregates to
      dev.dcore.cli;
  exports dev.dcore.node.queue to
      dev.dcore.cli;
  exports dev.dcore.node.members to
      dev.dcore.cli;
  exports dev.dcore.node.chaos to
      dev.dcore.cli;
  exports dev.dcore.node.doctor to
      dev.dcore.cli;
  exports dev.dcore.node.diagnostics to
      dev.dcore.cli;
  exports dev.dcore.node.reconciliation to
      dev.dcore.cli;
  exports dev.dcore.node.store to
      dev.dcore.cli;
  exports dev.dcore.node.tracing to
      dev.dcore.cli;

  // RecordCodec accesses the records in these packages by reflection.
  opens dev.dcore.node.configuration to
      dev.dcore.kernel;
  opens dev.dcore.node.gossip to
      dev.dcore.kernel;
  opens dev.dcore.node.messaging to
      dev.dcore.kernel;
  opens dev.dcore.node.resources to
      dev.dcore.kernel;

  uses dev.dcore.io.coordinators.KvConnector;
  uses dev.dcore.node.base.Implementation;

  provides dev.dcore.node.base.Implementation with
      dev.dcore.node.assembly.Assembly;
}
