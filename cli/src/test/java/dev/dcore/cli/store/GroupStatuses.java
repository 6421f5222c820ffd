package dev.dcore.cli.store;

import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.store.GroupApi.GroupStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Builds a replica's status from the fields that matter to a test, with defaults for the rest.
public final class GroupStatuses {
  private static final String REPLICA =
      """
      {"name": "n1", "role": "leader", "term": 0, "lastIndex": 0, "durable": 0, "commit": 0,
       "applied": 0, "boundary": 0, "checkpoint": 0, "state": "", "voters": [], "voterIds": [],
       "followers": [], "bytes": 0, "heldBytes": 0, "heldBytesMax": 1}
      """;
  private static final String FOLLOWER =
      """
      {"id": "", "votes": false, "mode": "replicate", "match": 0, "heardMillis": 0}
      """;

  private GroupStatuses() {}

  public static GroupStatus of(String json) throws IOException {
    JsonObject replica = JsonObject.parse(REPLICA);
    replica.putAll(JsonObject.parse(json));
    List<JsonObject> followers = new ArrayList<>();
    for (JsonObject given : replica.list("followers")) {
      followers.add(JsonObject.parse(FOLLOWER));
      followers.getLast().putAll(given);
    }
    return Json.read(GroupStatus.class, replica.with("followers", followers));
  }
}
