import org.jspecify.annotations.NullMarked;

/// Runs a real PostgreSQL server under the control of the simulator. Start with
/// [dev.dcore.postgres.SimulatedPostgres].
@NullMarked
module dev.dcore.postgres {
  requires static transitive org.jspecify;
  requires transitive dev.dcore.sim;
  requires jdk.net;

  exports dev.dcore.postgres;

  opens dev.dcore.postgres.relay to
      dev.dcore.sim.engine;
}
