// release: io.microraft:microraft:0.9 org.slf4j:slf4j-api:1.7.36
//
// finding: microraft-1
// options: --faults partition,deaf-or-mute,one-way-cut,crash,loss --strength heavy --preempt none
// seed:    181
// fails:   has two leaders
// real:    RealTwoLeaders.java
// prints:  a leads term (\d+), and [cd] leads term \1

/// The counter stays linearizable while members are replaced, and recovers after faults.
class MicroRaftMembers {
  public static void main(String[] arguments) throws Exception {
    MicroRaftCounter.run(true);
  }
}
