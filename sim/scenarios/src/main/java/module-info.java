import org.jspecify.annotations.NullMarked;

/// The deterministic simulator: its engine, and the scenarios that run complete nodes on it and
/// check their guarantees.
@NullMarked
@SuppressWarnings("module") // The module that packages are exported to is compiled later.
module dev.dcore.sim {
  requires static transitive org.jspecify;
  requires transitive dev.dcore.kernel;
  requires transitive dev.dcore.node;
  requires transitive dev.dcore.sim.engine;

  exports dev.dcore.sim.persistence.log;
  exports dev.dcore.sim.persistence.store;
  exports dev.dcore.sim.cluster;
  exports dev.dcore.sim.consensus;
  exports dev.dcore.sim.measure;
  exports dev.dcore.sim.product;
  exports dev.dcore.sim.aggregation to
      dev.dcore.cli;
  exports dev.dcore.sim.leaderless to
      dev.dcore.cli;

  provides dev.dcore.sim.base.Openings with
      dev.dcore.sim.modules.ModuleOpenings;
}
