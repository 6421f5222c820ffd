package dev.dcore.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.store.GroupStatuses;
import dev.dcore.cli.store.StoreView;
import dev.dcore.node.internal.store.GroupApi.GroupStatus;
import dev.dcore.node.internal.store.Votes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StatusTest {
  @Test
  void statusJsonHasExactlyTheseFields() {
    assertEquals(
        """
        {
          "cluster" : "dcore",
          "leader" : "n1",
          "viewAgreement" : 0.875,
          "store" : {
            "leader" : "n1",
            "term" : 3,
            "commit" : 41,
            "keys" : 2,
            "heldBytes" : 201326592,
            "heldBytesMax" : 268435456,
            "voters" : 5,
            "survives" : 1,
            "conflict" : null,
            "lag" : {
              "n2" : 5
            },
            "replicas" : [ {
              "name" : "n1",
              "lag" : 0,
              "durable" : 41,
              "checkpoint" : 30,
              "state" : "memory",
              "notes" : null,
              "stopped" : null
            }, {
              "name" : "n2",
              "lag" : 5,
              "durable" : 36,
              "checkpoint" : 0,
              "state" : "rocksdb",
              "notes" : "its last checkpoint failed",
              "stopped" : null
            } ]
          },
          "nodes" : [ {
            "name" : "n1",
            "pid" : 4711,
            "state" : "alive",
            "address" : "127.0.0.1:7101",
            "admin" : "127.0.0.1:7201"
          }, {
            "name" : "n2",
            "pid" : null,
            "state" : "dead",
            "address" : "127.0.0.1:7102",
            "admin" : "127.0.0.1:7202"
          } ]
        }
        """,
        status().render(true));
  }

  /// The leader's own status may be missing, as when the data directory holds only one agent. A
  /// leader from an earlier term is ignored.
  @Test
  void aFollowerNamesTheLeader() throws Exception {
    String replica = "{\"name\": \"n%d\", \"role\": \"follower\", \"term\": %d, \"commit\": 9, %s}";
    GroupStatus late = GroupStatuses.of(replica.formatted(1, 2, "\"leader\": \"n4\""));
    GroupStatus newer = GroupStatuses.of(replica.formatted(2, 3, "\"leader\": \"n5\""));
    GroupStatus newest = GroupStatuses.of(replica.formatted(3, 4, "\"leader\": null"));
    assertEquals("n5", StoreView.of(List.of(late, newer)).leader());
    assertEquals("n5", StoreView.of(List.of(newer, late)).leader());
    assertNull(StoreView.of(List.of(late, newer, newest)).leader());
  }

  @Test
  void statusIsATable() {
    assertEquals(
        """
        cluster dcore, view agreement 88 %
        store: n1 leads in term 3, 41 entries committed, 75 % of 256 MiB in use; \
        4 of 5 voters answer, so the store survives the loss of 1
        NAME  PID   STATE  ADDRESS         ADMIN
        n1    4711  alive  127.0.0.1:7101  127.0.0.1:7201
        n2    -     dead   127.0.0.1:7102  127.0.0.1:7202

        REPLICA  LAG  DURABLE  CHECKPOINT  STATE
        n1       0    41       30          memory
        n2       5    36       0           rocksdb
        n2: its last checkpoint failed
        """,
        status().render(false));
  }

  /// The leader does not know the lag of a follower that has not responded yet or has gone silent.
  @Test
  void aFollowersLagMayBeUnknown() throws Exception {
    String leader =
        """
        {"name": "n1", "role": "leader", "term": 2, "commit": 9, "durable": 9, "checkpoint": 0,
         "keys": 1, "voters": ["n1", "n2", "n3"], "followers": [
           {"name": "n2", "votes": true, "heardMillis": 10, "lag": null},
           {"name": "n3", "votes": true, "heardMillis": 9000, "lag": 0}]}
        """;
    assertEquals(
        """
        REPLICA  LAG  DURABLE  CHECKPOINT  STATE
        n1       0    9        0           -
        n2       -    -        -           -
        n3       -    -        -           -
        """,
        StoreView.of(List.of(GroupStatuses.of(leader))).table());
    assertEquals(new Votes(3, 2), StoreView.of(List.of(GroupStatuses.of(leader))).votes());
  }

  /// The voter responded until it was killed, and its name now belongs to a node with another ID.
  @Test
  void aVoterWithoutAnAgentIsLost() throws Exception {
    String leader =
        """
        {"name": "n1", "role": "leader", "term": 2, "commit": 9,
         "voters": ["n1", "n2", "cf2c6accb9b228fa73f0e00738a14dfd"], "followers": [
           {"name": "n2", "votes": true, "heardMillis": 10, "lag": 0},
           {"name": "cf2c6accb9b228fa73f0e00738a14dfd", "votes": true, "heardMillis": 900,
            "lag": null},
           {"name": "n3", "votes": false, "heardMillis": 10, "lag": 0}]}
        """;
    StoreView view = StoreView.of(List.of(GroupStatuses.of(leader)));
    assertTrue(
        view.text().endsWith("2 of 3 voters answer, so the store survives no loss\n"), view.text());
  }

  private static ClusterStatus status() {
    return new ClusterStatus(
        "dcore",
        "n1",
        0.875,
        new StoreView(
            "n1",
            3,
            41,
            2L,
            192L << 20,
            256L << 20,
            List.of(
                new StoreView.Replica("n1", 0L, 41L, 30L, "memory", null, null),
                new StoreView.Replica(
                    "n2", 5L, 36L, 0L, "rocksdb", "its last checkpoint failed", null)),
            new Votes(5, 4),
            null),
        List.of(
            new ClusterStatus.NodeStatus("n2", null, "dead", "127.0.0.1:7102", "127.0.0.1:7202"),
            new ClusterStatus.NodeStatus("n1", 4711L, "alive", "127.0.0.1:7101", "127.0.0.1:7201")),
        Map.of(),
        Map.of(),
        List.of(),
        null);
  }
}
