package dev.dcore.checks.released;

import dev.dcore.adapters.rocksdb.RocksBytes;
import dev.dcore.cli.Main;
import dev.dcore.etcd.EtcdDoor;
import dev.dcore.io.persistence.WriteAheadLog;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.released.ReleasedApi;
import dev.dcore.node.Node;
import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.consensus.RaftScenario;
import dev.dcore.sim.runtime.Simulation;
import org.junit.jupiter.api.Test;

/// Checks that programs written against a released API still compile and link.
class ReleasedApiTest {
  /// The Jackson, Spring and Vert.x modules each have their own test.
  @Test
  void everyReleasedExportIsKeptAndEveryNewOneIsListed() throws Exception {
    ReleasedApi.assertKept(
        "api.txt",
        Disk.class,
        WriteAheadLog.class,
        Simulation.class,
        RaftScenario.class,
        Node.class,
        EtcdDoor.class,
        SimulatedPostgres.class,
        RocksBytes.class,
        Main.class);
  }
}
