// release: org.apache.zookeeper:zookeeper:3.10.0 org.apache.curator:curator-recipes:5.9.0 io.dropwizard.metrics:metrics-core:4.1.12.1 org.xerial.snappy:snappy-java:1.1.10.5 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
//
// finding: zookeeper-1
// options: --faults crash,power-loss-of-all
// seed:    5
// fails:   a server lacks a node that the others have
// real:    RealZooKeeper.java log
// prints:  0 of 3 servers have the acknowledged node
//
// finding: zookeeper-3
// options: --faults partition,crash
// seed:    44
// fails:   a server has a node that the others lack
// real:    RealZooKeeper.java uncommitted
// prints:  1 of 3 servers have the uncommitted node
//
// finding: zookeeper-4
// options: --faults partition,crash
// seed:    230
// fails:   is older than the last zxid
// real:    RealZooKeeper.java epoch
// prints:  is older than the last zxid

import dev.dcore.sim.program.Simulated;

/// After faults, all three servers start, and have the same nodes, with all acknowledged ones.
class ZooKeeperEnsemble {
  public static void main(String[] arguments) throws Exception {
    Simulated.heal();
    Zoo.startEnsemble();
    Thread.sleep(35_000); // The system writes back the first snapshot, which no server syncs.
    Writers writers = new Writers();
    for (int round = 0; round < 4; round++) {
      Thread.sleep(3_000);
      Zoo.suffer(4);
    }

    writers.check();
  }
}
