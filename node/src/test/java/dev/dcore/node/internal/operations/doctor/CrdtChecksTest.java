package dev.dcore.node.internal.operations.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.membership.Mark;
import dev.dcore.node.internal.crdt.CrdtApi.ReplicaInfo;
import dev.dcore.node.internal.crdt.CrdtApi.ReplicaStatus;
import dev.dcore.node.internal.diagnostics.Finding;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class CrdtChecksTest {
  private static ReplicaStatus replica(String agent, String digest, ReplicaInfo... others) {
    return new ReplicaStatus(agent, true, 1, 1, 200, digest, 3, List.of(others), null, null);
  }

  @Test
  void aClusterWithoutSuchDataHasNoFinding() {
    var unused = new ReplicaStatus("n1", false, 0, 0, 0, "0", 3, List.of(), 3, null);
    assertEquals(List.of(), findings(List.of(unused)));
  }

  @Test
  void replicasThatDifferAreNotedWithTheirLag() {
    ReplicaInfo cutOff = new ReplicaInfo("n2", false, 7, 0, null);

    List<Finding> found = findings(List.of(replica("n1", "a", cutOff), replica("n2", "b")));

    assertEquals(List.of(Finding.Level.NOTE), found.stream().map(Finding::level).toList());
    assertTrue(found.getFirst().sentence().contains("by up to 7 updates"), found::toString);
  }

  @Test
  void aMinimumThatDiffersFromTheClusterIsNoted() {
    assertTrue(withMinimum(1).getLast().sentence().contains("--crdt-replicas 1, but 2 agents"));
    assertEquals(1, withMinimum(2).size());
    assertTrue(withMinimum(3).getLast().sentence().contains("3, but the cluster has 2 replicas"));
  }

  @Test
  void theMinimumNeedNotCoverAgentsThatDoNotCount() {
    var first = new ReplicaStatus("n1", true, 1, 1, 200, "a", 2, List.of(), 1, null);
    List<ReplicaStatus> both = List.of(first, replica("n2", "a"));

    assertEquals(1, CrdtChecks.findings(both, List.of(Mark.LASTING, Mark.NONE)).size());
    assertEquals(1, CrdtChecks.findings(both, List.of(Mark.NONE, Mark.WITHOUT_REPLICA)).size());
    assertEquals(2, CrdtChecks.findings(both, List.of(Mark.LASTING, Mark.LASTING)).size());
  }

  @Test
  void theMinimumNeedNotCoverLearners() {
    var first = new ReplicaStatus("n1", true, 1, 1, 200, "a", 2, List.of(), 1, List.of("n1"));

    assertEquals(1, findings(List.of(first, replica("n2", "a"))).size());
  }

  private static List<Finding> withMinimum(int minimum) {
    var first = new ReplicaStatus("n1", true, 1, 1, 200, "a", 2, List.of(), minimum, null);
    return findings(List.of(first, replica("n2", "a")));
  }

  @Test
  void aMemberThatNobodyReachesComesWithItsRemedy() {
    ReplicaInfo gone = new ReplicaInfo("n3", false, 0, 0, null);

    List<Finding> found = findings(List.of(replica("n1", "a", gone), replica("n2", "a", gone)));

    assertEquals(
        List.of(Finding.Level.OK, Finding.Level.NOTE), found.stream().map(Finding::level).toList());
    assertTrue(found.getLast().sentence().contains("`dcore write-off n3`"), found::toString);
  }

  private static List<Finding> findings(List<ReplicaStatus> replicas) {
    return CrdtChecks.findings(replicas, Collections.nCopies(replicas.size(), Mark.NONE));
  }
}
