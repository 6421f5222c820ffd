// release: org.apache.ratis:ratis-server:3.3.0 org.apache.ratis:ratis-grpc:3.3.0 org.apache.ratis:ratis-metrics-default:3.3.0 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
//
// finding: ratis-2
// options: --faults crash,power-loss,partition,disk-stalls,connection-reset
// seed:    1
// fails:   fails repeatedly.*the snapshot does not match its checksum

/// The promises of [RatisLog] hold while servers take and install snapshots, and a fourth joins.
class RatisSnapshots {
  public static void main(String[] arguments) throws Exception {
    RatisGroup group =
        new RatisGroup(
            """
            raft.server.snapshot.auto.trigger.enabled=true
            raft.server.snapshot.auto.trigger.threshold=20
            raft.server.log.segment.size.max=512
            raft.server.log.purge.gap=1
            raft.server.log.purge.upto.snapshot.index=true
            """);
    for (int i = 0; i < 3; i++) {
      group.repeat(400, group::write);
    }
    group.start("n4");
    group.repeat(8_000, () -> group.askLeader("configure n1,n2,n3,n4"));
    group.sufferAndCheck(15);
  }
}
