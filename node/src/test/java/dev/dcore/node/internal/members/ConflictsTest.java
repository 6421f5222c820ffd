package dev.dcore.node.internal.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.MemberReport;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConflictsTest {
  private static Member member(int number, String name) {
    return new Member(
        new NodeId(0, number),
        name,
        new Address("127.0.0.1", 7_100 + number),
        MemberState.ALIVE,
        Phase.UP,
        1,
        Metadata.of(Map.of()),
        ProtocolRange.OURS,
        -1);
  }

  private static MemberReport report(
      String name, String coordinator, String leader, long revision, long keys) {
    MemberReport.Store store =
        new MemberReport.Store(!leader.isEmpty(), leader, revision, keys, 0, 0, 0, 0);
    return new MemberReport(
        name, name, "up", "0.2.0", coordinator, 1, 2, 3, 4, 5, store, "", List.of(), Map.of());
  }

  @Test
  void eachContradictionIsASentence() {
    List<Member> members = List.of(member(1, "n1"), member(2, "n2"), member(3, "n2"));
    List<MemberReport> reports =
        List.of(
            report("n1", "raft", "n1", 7, 20),
            report("n2", "raft", "n1", 7, 21),
            report("n3", "raft", "n3", 8, 30),
            report("n4", "gossip", "", 7, 1));

    assertEquals(
        List.of(
            "several members are named n2: 127.0.0.1:7102, 127.0.0.1:7103",
            "the coordinator differs: gossip at n4; raft at n1, n2, n3",
            "the leader of the store differs: n1 at n1, n2; n3 at n3",
            "the number of keys at revision 7 differs: 20 at n1; 21 at n2",
            "the clock of n3 is 42 s behind that of n1"),
        Conflicts.of(members, reports, Map.of("n3", -42_000L)));
  }
}
