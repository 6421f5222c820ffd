// issue:   CURATOR-696
// release: org.apache.curator:curator-recipes:5.6.0 org.apache.zookeeper:zookeeper:3.9.5 io.dropwizard.metrics:metrics-core:4.1.12.1 org.xerial.snappy:snappy-java:1.1.10.5 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
// fixed:   org.apache.curator:curator-recipes:5.7.0 org.apache.zookeeper:zookeeper:3.9.5 io.dropwizard.metrics:metrics-core:4.1.12.1 org.xerial.snappy:snappy-java:1.1.10.5 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
// options: --faults crash --strength light
// seed:    25
// fails:   both candidates lead

/// Long after the faults have ended, at most one candidate of a `LeaderLatch` leads.
class Curator696 {
  public static void main(String[] arguments) throws Exception {
    Zoo.startServer();
    Candidates candidates = new Candidates();
    Zoo.suffer(15);

    Thread.sleep(20_000);
    assert candidates.leaders().size() < 2 : "both candidates lead";
  }
}
