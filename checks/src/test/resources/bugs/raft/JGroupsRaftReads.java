// release: org.jgroups:jgroups-raft:1.1.4.Final org.jgroups:jgroups:5.4.11.Final
//
// finding: jgroups-raft-1
// options: --faults partition
// seed:    1
// fails:   a later write replaces one that a client has seen
// real:    RealRaft.java lost
// prints:  second is acknowledged, and the majority reads first
//
// finding: jgroups-raft-2
// options: --faults partition
// seed:    9
// fails:   the replicas diverge
// real:    RealRaft.java diverged
// prints:  a has uncommitted, b has committed

/// Reads and writes are linearizable.
class JGroupsRaftReads {
  public static void main(String[] arguments) throws Exception {
    RaftCounter.run(50, 1_000_000);
  }
}
