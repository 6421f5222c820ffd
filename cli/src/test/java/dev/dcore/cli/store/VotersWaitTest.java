package dev.dcore.cli.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.store.GroupApi;
import dev.dcore.node.internal.store.GroupApi.GroupStatus;
import dev.dcore.node.internal.store.Votes;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VotersWaitTest {
  @Test
  void aChangeWhoseLeaderIsLostContinuesWithWhatIsLeft() throws Exception {
    GroupStatus group =
        GroupStatuses.of("{\"voters\": [\"a\", \"b\"], \"voterIds\": [\"0a\", \"0b\"]}");
    var wanted = new GroupApi.ChangeVoters(List.of("d"), List.of("a", "0b", "c"));

    assertEquals(
        List.of(ErrorCode.UNAVAILABLE, ErrorCode.INDETERMINATE),
        Stream.of(ErrorCode.values())
            .filter(
                code -> VotersCommand.indicatesLostLeader(new AdminClient.Refused(503, code, "")))
            .toList());
    assertEquals(
        new GroupApi.ChangeVoters(List.of("d"), List.of("a", "0b")),
        VotersCommand.remainingChange(wanted, group));
  }

  @Test
  void anEmptyDirectoryIsSuggestedOnlyWhileAMajorityRuns() throws Exception {
    String group =
        """
        {"voters": ["a", "b", "c"], "voterIds": ["0a", "0b", "0c"], "missingVoterIds": [%s]}
        """;
    String one = Votes.missingVoterRemedy(GroupStatuses.of(group.formatted("\"0b\"")), "0b");
    String two =
        Votes.missingVoterRemedy(GroupStatuses.of(group.formatted("\"0b\", \"0c\"")), "0b");

    assertTrue(one.contains("empty directory") && one.contains("--remove b --add"), one);
    assertTrue(two.contains("--take-over") && !two.contains("empty directory"), two);
  }

  @Test
  void aReplacedVoterIsNotListedAsALearner() throws Exception {
    String leader =
        """
        {"name": "a", "role": "leader", "voters": ["a", "b"], "voterIds": ["0a", "1b"],
         "followers": [{"name": "b", "id": "0b"}, {"name": "b", "id": "1b", "votes": true}]}
        """;

    assertEquals(
        List.of("0a", "1b"),
        VotersCommand.replicas(GroupStatuses.of(leader)).stream().map(it -> it.id()).toList());
  }

  @Test
  void aTransferOfTheStateShowsItsProgress() throws Exception {
    String leader =
        """
        {"name": "n1", "role": "leader", "term": 2, "commit": 9, "bytes": 209715200,
         "voters": ["n1"], "followers": [
           {"name": "n2", "votes": false, "heardMillis": 10, "mode": "snapshot",
            "sentBytes": 52428800}]}
        """;
    assertEquals(
        "receiving a snapshot from the leader: 50 of about 200 MiB",
        StoreView.of(List.of(GroupStatuses.of(leader))).replicas().getLast().notes());
  }
}
