// release: org.apache.ratis:ratis-server:3.3.0 org.apache.ratis:ratis-grpc:3.3.0 org.apache.ratis:ratis-metrics-default:3.3.0 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
//
// finding: ratis-3
// options: --faults power-loss,partition,disk-stalls,connection-reset,disk-failures
// seed:    5
// fails:   fails repeatedly.*ChecksumException

/// Without snapshots: no acknowledged write is lost or doubled, and every server recovers.
class RatisLog {
  public static void main(String[] arguments) throws Exception {
    RatisGroup group = new RatisGroup(RatisGroup.NO_SPINNING);
    for (int i = 0; i < 3; i++) {
      group.repeat(400, group::write);
    }
    group.repeat(2_000, group::transferLeadership);
    group.sufferAndCheck(15);
  }
}
