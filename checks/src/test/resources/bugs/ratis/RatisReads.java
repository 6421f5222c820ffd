// release: org.apache.ratis:ratis-server:3.3.0 org.apache.ratis:ratis-grpc:3.3.0 org.apache.ratis:ratis-metrics-default:3.3.0 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
//
// finding: ratis-1
// options: --faults pause,partition
// seed:    3
// fails:   a read of n. lacks the write
// real:    RealRatis.java stale
// prints:  is acknowledged, but a later read returns

/// A linearizable read sees every write that was acknowledged before it, on any server.
class RatisReads {
  public static void main(String[] arguments) throws Exception {
    RatisGroup group = new RatisGroup(RatisGroup.NO_SPINNING);
    for (String host : RatisGroup.FOUNDERS) {
      group.repeat(1_000, group::write);
      group.repeat(200, () -> group.read(host));
    }
    group.sufferAndCheck(12);
  }
}
