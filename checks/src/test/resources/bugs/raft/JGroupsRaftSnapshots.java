// release: org.jgroups:jgroups-raft:1.1.4.Final org.jgroups:jgroups:5.4.11.Final
//
// finding: jgroups-raft-3
// options: --faults crash
// seed:    2
// fails:   a write is applied twice
// real:    RealRaft.java doubled
// prints:  the counter is 20
//
// finding: jgroups-raft-4
// options: --faults crash
// seed:    9
// fails:   a replica stays behind
// real:    RealRaft.java ignored
// prints:  b sees 3 members, and has first

/// Members that take snapshots apply each write once, and recover after faults.
class JGroupsRaftSnapshots {
  public static void main(String[] arguments) throws Exception {
    RaftCounter.run(0, 64);
  }
}
