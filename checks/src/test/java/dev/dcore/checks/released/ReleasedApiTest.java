package dev.dcore.checks.released;

import dev.dcore.adapters.rocksdb.RocksBytes;
import dev.dcore.cli.Main;
import dev.dcore.etcd.EtcdDoor;
import dev.dcore.io.persistence.WriteAheadLog;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.released.ReleasedApi;
import dev.dcore.node.Node;
import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.runtime.Simulation;
import org.junit.jupiter.api.Test;

/// Programs written against a released API compile and link with this one.
class ReleasedApiTest {
  /// The modules for Jackson, Spring and Vert.x have a test of their own each.
  @Test
  void everyReleasedExportIsKeptAndEveryNewOneIsListed() throws Exception {
    ReleasedApi.assertKept(
        "api.txt",
        Disk.class,
        WriteAheadLog.class,
        Simulation.class,
        Node.class,
        EtcdDoor.class,
        SimulatedPostgres.class,
        RocksBytes.class,
        Main.class);
  }
}
