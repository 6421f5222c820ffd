import org.jspecify.annotations.NullMarked;

/// The simulator's engine, which runs protocols and ordinary Java in virtual time, under faults
/// that a seed determines; and the tools that test and measure code on it. Users require
/// `dev.dcore.sim`, which adds the product's scenarios.
@NullMarked
@SuppressWarnings("module") // The modules that packages are exported to are compiled later.
module dev.dcore.sim.engine {
  requires static transitive org.jspecify;
  requires transitive dev.dcore.kernel;
  requires static transitive dev.dcore.node;
  requires static transitive dev.dcore.io;
  requires static io.netty.buffer;
  requires static io.netty.common;
  requires static io.netty.transport;
  requires java.instrument;
  requires java.management;
  requires java.net.http; // Patched, so it must be resolved.
  requires jdk.management;
  requires static jdk.attach;
  requires static org.junit.jupiter.api;
  requires static org.junit.platform.launcher;
  requires static org.testng;

  exports dev.dcore.sim.runtime;
  exports dev.dcore.sim.time;
  exports dev.dcore.sim.transport;
  exports dev.dcore.sim.persistence;
  exports dev.dcore.sim.crash;
  exports dev.dcore.sim.monitoring;
  exports dev.dcore.sim.chaos;
  exports dev.dcore.sim.check;
  exports dev.dcore.sim.costs;
  exports dev.dcore.sim.crdt;
  exports dev.dcore.sim.experiment;
  exports dev.dcore.sim.history;
  exports dev.dcore.sim.picture;
  exports dev.dcore.sim.junit;
  exports dev.dcore.sim.program;
  exports dev.dcore.sim.scenario;
  exports dev.dcore.sim.service;
  exports dev.dcore.sim.script;
  exports dev.dcore.sim.shrink;
  exports dev.dcore.sim.base to
      dev.dcore.cli,
      dev.dcore.sim;
  exports dev.dcore.sim.explain.tracing to
      dev.dcore.postgres;
  exports dev.dcore.sim.campaign.seeds to
      dev.dcore.cli;
  exports dev.dcore.sim.campaign.runner to
      dev.dcore.cli;
  exports dev.dcore.sim.campaign.jupiter to
      dev.dcore.cli;
  exports dev.dcore.sim.loading to
      dev.dcore.cli,
      dev.dcore.sim;
  exports dev.dcore.sim.machines to
      dev.dcore.postgres,
      dev.dcore.sim;
  exports dev.dcore.sim.monitoring.events to
      dev.dcore.cli;
  exports dev.dcore.sim.monitoring.evidence to
      dev.dcore.cli;
  exports dev.dcore.sim.explain.spans to
      dev.dcore.cli,
      dev.dcore.postgres;
  exports dev.dcore.sim.check.model to
      dev.dcore.cli;
  exports dev.dcore.sim.explain.state to
      dev.dcore.cli;
  exports dev.dcore.sim.explain.story to
      dev.dcore.cli;

  uses dev.dcore.sim.base.Openings;
}
