package dev.dcore.cli.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class VotersWaitTest {
  private static final String LATE = "a new voter did not catch up: repeat this";

  @Test
  void aChangeIsRepeatedOnlyWhileANewVoterReceivesTheState() throws Exception {
    assertEquals(List.of("n4"), receivers(LATE, "n4", "snapshot", 80));
    assertEquals(List.of("n4"), receivers(LATE, "0d", "snapshot", 80));
    assertEquals(List.of(), receivers(LATE, "n5", "snapshot", 80), "another one receives it");
    assertEquals(List.of(), receivers(LATE, "n4", "snapshot", 9_000), "it is silent");
    assertEquals(List.of(), receivers(LATE, "n4", "probe", 80));
    assertEquals(List.of(), receivers("another change is in progress", "n4", "snapshot", 80));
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
        "it receives the leader's state: 50 of about 200 MiB",
        StoreView.of(List.of(JsonObject.parse(leader))).replicas().getLast().notes());
  }

  private static List<String> receivers(String refusal, String added, String mode, int heardMillis)
      throws IOException {
    String group =
        """
        {"followers": [{"name": "n4", "id": "0d", "mode": "%s", "heardMillis": %d}]}
        """
            .formatted(mode, heardMillis);
    return VotersCommand.receivers(
        new IOException(refusal), JsonObject.parse(group), List.of(added));
  }
}
