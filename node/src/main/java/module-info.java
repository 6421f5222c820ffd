import org.jspecify.annotations.NullMarked;

/// The node that an application embeds ([dev.dcore.node.Node]), and the agent, which runs a node as
/// a separate process with an admin API.
@NullMarked
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.dcore.node {
  requires transitive org.jspecify;
  requires transitive dev.dcore.kernel;
  requires transitive dev.dcore.io;
  requires com.cronutils;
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
  exports dev.dcore.node.internal.assembly to
      dev.dcore.cli,
      dev.dcore.etcd,
      dev.dcore.sim;
  exports dev.dcore.node.internal.assembly.options to
      dcore.spring.boot.starter,
      dev.dcore.cli,
      dev.dcore.vertx;
  exports dev.dcore.node.internal.audit to
      dev.dcore.cli,
      dev.dcore.etcd;
  exports dev.dcore.node.internal.base to
      dev.dcore.cli,
      dev.dcore.etcd;
  exports dev.dcore.node.internal.base.json to
      dev.dcore.jackson;
  exports dev.dcore.node.internal.base.metrics to
      dcore.spring.boot.starter,
      dev.dcore.cli,
      dev.dcore.etcd;
  exports dev.dcore.node.internal.base.process to
      dev.dcore.cli;
  exports dev.dcore.node.internal.context to
      dcore.spring.boot.starter,
      dev.dcore.cli,
      dev.dcore.etcd;
  exports dev.dcore.node.internal.coordination.catalogue to
      dev.dcore.cli;
  exports dev.dcore.node.internal.coordination.configuration to
      dev.dcore.cli;
  exports dev.dcore.node.internal.coordination.limiter to
      dev.dcore.cli;
  exports dev.dcore.node.internal.coordination.resources to
      dev.dcore.cli;
  exports dev.dcore.node.internal.coordination.schedules to
      dcore.spring.boot.starter,
      dev.dcore.cli;
  exports dev.dcore.node.internal.crdt to
      dev.dcore.cli;
  exports dev.dcore.node.internal.diagnostics to
      dev.dcore.cli;
  exports dev.dcore.node.internal.endpoints to
      dev.dcore.cli;
  exports dev.dcore.node.internal.etcd to
      dev.dcore.etcd,
      dev.dcore.sim;
  exports dev.dcore.node.internal.members to
      dev.dcore.cli;
  exports dev.dcore.node.internal.members.aggregates to
      dev.dcore.cli;
  exports dev.dcore.node.internal.messaging to
      dev.dcore.cli;
  exports dev.dcore.node.internal.messaging.queue to
      dev.dcore.cli;
  exports dev.dcore.node.internal.messaging.topics to
      dev.dcore.cli;
  exports dev.dcore.node.internal.operations.chaos to
      dev.dcore.cli;
  exports dev.dcore.node.internal.operations.doctor to
      dev.dcore.cli;
  exports dev.dcore.node.internal.operations.tracing to
      dev.dcore.cli;
  exports dev.dcore.node.internal.remote to
      dev.dcore.cli;
  exports dev.dcore.node.internal.security to
      dev.dcore.cli,
      dev.dcore.etcd;
  exports dev.dcore.node.internal.store to
      dev.dcore.cli;
  exports dev.dcore.node.internal.store.reconciliation to
      dev.dcore.cli;

  // RecordCodec accesses the records in these packages by reflection.
  opens dev.dcore.node.internal.coordination.configuration to
      dev.dcore.kernel;
  opens dev.dcore.node.internal.store.gossip to
      dev.dcore.kernel;
  opens dev.dcore.node.internal.messaging to
      dev.dcore.kernel;
  opens dev.dcore.node.internal.coordination.resources to
      dev.dcore.kernel;

  uses dev.dcore.io.internal.coordinators.KvConnector;
  uses dev.dcore.node.internal.base.Implementation;

  provides dev.dcore.node.internal.base.Implementation with
      dev.dcore.node.internal.assembly.Assembly;
}
