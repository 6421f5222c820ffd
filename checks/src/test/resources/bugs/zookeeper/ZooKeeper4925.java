// issue:   ZOOKEEPER-4925
// release: org.apache.zookeeper:zookeeper:3.9.3 io.dropwizard.metrics:metrics-core:4.1.12.1 org.xerial.snappy:snappy-java:1.1.10.5 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
// fixed:   org.apache.zookeeper:zookeeper:3.9.4 io.dropwizard.metrics:metrics-core:4.1.12.1 org.xerial.snappy:snappy-java:1.1.10.5 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
// options: --faults partition --strength heavy
// seed:    65
// fails:   a server lacks a node that the others have

/// After partitions, all servers have the same data.
class ZooKeeper4925 {
  public static void main(String[] arguments) throws Exception {
    Zoo.startEnsemble();
    Writers writers = new Writers();
    Zoo.suffer(60);

    writers.check();
  }
}
