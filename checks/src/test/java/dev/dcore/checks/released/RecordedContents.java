package dev.dcore.checks.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.function.Executable;

/// Checks that the running agents have all the data that [RecordRelease] stored, and that the data
/// is still usable.
///
/// @param name the recording's name, such as `0.2/memory-killed`
/// @param facts the responses recorded from the release
record RecordedContents(Calls calls, String name, JsonObject facts) {
  static final List<String> AGES = List.of("early", "late");
  static final int QUOTA_BYTES = 1_000;

  /// Routes with node-specific state, on which a restored agent differs from the recorded cluster.
  private static final List<String> OF_NODES =
      List.of("/v1/message/", "/v1/keys", "/v1/certificates");

  /// Routes whose data is included in backups only since 0.4.
  private static final List<String> OUTSIDE_THE_STORE = List.of("/v1/access", "/v1/crdt");

  /// Fields that change over time or after a restart, keyed by request path prefix.
  private static final Map<String, Set<String>> CHANGING =
      Map.of(
          "/v1/queue/jobs", Set.of("ageMillis", "dueMillis", "next"),
          "/v1/lease", Set.of("more"),
          "/v1/resources", Set.of("owner", "movesTo", "reason", "fencingToken"),
          "/v1/services", Set.of("healthy", "detail"),
          "/v1/keys", Set.of("members", "missing"),
          // The recorder extends the certificates after the agents have announced them.
          "/v1/certificates", Set.of("ends"));

  static RecordedContents of(Recording recording, String name) throws IOException {
    return new RecordedContents(recording.calls(), name, Recording.facts(name));
  }

  /// Whether the recording was made by the given release or a later one.
  boolean since(String version) {
    return name.compareTo(version) >= 0;
  }

  /// Checks that the agents return the recorded responses. Additional fields are allowed.
  void sameAnswers(boolean fromBackup) throws IOException {
    JsonObject answers = facts.object("answers");
    assertFalse(answers.isEmpty());
    for (String question : answers.keySet()) {
      if (!fromBackup || isInBackup(question)) {
        JsonObject recorded = new JsonObject(answers.object(question));
        recorded.keySet().removeAll(Set.of("revision", "position")); // That of the whole store.
        if (fromBackup) {
          endAttempts(question, recorded);
        }
        Set<String> changing =
            CHANGING.entrySet().stream()
                .filter(each -> question.startsWith(each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(Set.of());
        assertContains(question, recorded, calls.get(question), changing);
      }
    }
  }

  /// Like [#sameAnswers], but for `--shared-keys`, where an agent renumbers revisions and versions
  /// at each start.
  void sameSharedAnswers() throws IOException {
    JsonObject answers = facts.object("answers");
    assertFalse(answers.isEmpty());
    Set<String> changing =
        Set.of("revision", "position", "createRevision", "created", "version", "healthy", "detail");
    for (String question : answers.keySet()) {
      assertContains(question, answers.object(question), calls.get(question), changing);
    }
  }

  private boolean isInBackup(String question) {
    return OF_NODES.stream().noneMatch(question::startsWith)
        && (since("0.4") || OUTSIDE_THE_STORE.stream().noneMatch(question::startsWith));
  }

  /// Adjusts a recorded response for a restore, which ends in-flight attempts and hides their jobs
  /// until the visibility timeout expires.
  private static void endAttempts(String question, JsonObject recorded) throws IOException {
    if (question.startsWith("/v1/queue/jobs")) {
      List<JsonObject> jobs = recorded.list("jobs").stream().map(JsonObject::new).toList();
      jobs.forEach(job -> job.replace("state", "taken", "delayed"));
      recorded.put("jobs", jobs);
    } else if (question.equals("/v1/queue")) {
      List<JsonObject> queues = recorded.list("queues").stream().map(JsonObject::new).toList();
      for (JsonObject counts : queues) {
        counts.put("delayed", Math.toIntExact(counts.number("delayed") + counts.number("taken")));
        counts.put("taken", 0);
      }
      recorded.put("queues", queues);
    }
  }

  void sameHistory() throws IOException {
    for (String age : AGES) {
      List<JsonObject> recorded = facts.list(age + "History");
      long last = recorded.getLast().number("position");
      assertContains("history of " + age, recorded, calls.history(age + "/", last), Set.of());
    }
  }

  /// Compares JSON; an object may have fields that were not recorded.
  static void assertContains(String where, Object recorded, Object found, Set<String> ignored) {
    switch (recorded) {
      case Map<?, ?> fields -> {
        Map<?, ?> foundFields = assertInstanceOf(Map.class, found, where);
        fields.forEach(
            (field, value) -> {
              if (!ignored.contains(field.toString())) {
                assertContains(where + " ." + field, value, foundFields.get(field), ignored);
              }
            });
      }
      case List<?> items -> {
        List<?> foundItems = assertInstanceOf(List.class, found, where);
        assertEquals(items.size(), foundItems.size(), () -> where + ": " + found);
        for (int i = 0; i < items.size(); i++) {
          assertContains(where + " [" + i + "]", items.get(i), foundItems.get(i), ignored);
        }
      }
      case null, default -> assertEquals(recorded, found, where);
    }
  }

  /// Checks keys, leases, topics and quotas, which a standalone store also supports.
  void storeWorks(boolean fromBackup) throws Exception {
    for (String age : AGES) {
      keysWork(age + "/", fromBackup);
      topicWorks(age, fromBackup);
      if (since("0.4")) {
        quotasWork(age);
      }
    }
  }

  private void quotasWork(String age) throws IOException {
    String key = "limited-" + age + "/new";
    // This value would fit if the quota had forgotten the recorded keys.
    String large = "x".repeat(QUOTA_BYTES - 200);
    AdminClient.Refused refused =
        assertThrows(
            AdminClient.Refused.class, () -> calls.send("PUT", "/v1/kv", large, "key", key));
    assertEquals(ErrorCode.STORE_FULL, refused.code());
    calls.send("PUT", "/v1/kv", large, "key", "freed-" + age + "/new");

    calls.agent("n1").delete("/v1/kv/list", "prefix", "limited-" + age + "/");
    assertEquals(1, calls.send("PUT", "/v1/kv", large, "key", key).number("version"));
  }

  private void keysWork(String prefix, boolean fromBackup) throws IOException {
    JsonObject written = calls.send("PUT", "/v1/kv", "four", "key", prefix + "text");
    assertEquals(4, written.number("version"));
    long recorded = answer("/v1/kv/list?prefix=" + prefix).number("position");
    assertTrue(written.number("position") > recorded, "the position rises");

    long lease = calls.get("/v1/kv", "key", prefix + "leased").number("lease");
    if (fromBackup) {
      assertRefused(409, () -> calls.post("/v1/lease/keep-alive", "lease", lease));
    } else {
      JsonObject kept = calls.post("/v1/lease/keep-alive", "lease", lease);
      assertEquals(Calls.MONTH_MILLIS, kept.number("ttlMillis"));
    }
    assertEquals(1, calls.post("/v1/lease/revoke", "lease", lease).number("keys"));
    assertRefused(404, () -> calls.get("/v1/kv", "key", prefix + "leased"));
    long granted = calls.post("/v1/lease", "ttl", Calls.MONTH_MILLIS).number("lease");
    // An id above the recorded position includes a standalone store's offset. A restore drops that.
    assertTrue(lease > recorded ? granted != lease : granted > lease);
  }

  void jobsWork(boolean fromBackup) throws IOException {
    for (String age : AGES) {
      jobsWork(age, fromBackup);
    }
  }

  private void jobsWork(String queue, boolean fromBackup) throws IOException {
    for (String id : List.of("done", "in-flight", "retried", "ready", "delayed")) {
      assertKnown(queue, id);
    }
    List<JsonObject> due = calls.complete(queue);
    assertEquals(List.of("retried", "ready"), values(due, "body"));
    assertEquals(List.of("2", "1"), values(due, "attempt"));

    String receipt = facts.text(queue + "Receipt");
    // A restore invalidates the receipt, because it may have undone the attempt's writes.
    JsonObject acked = calls.post("/v1/queue/ack", "queue", queue, "receipt", receipt);
    assertEquals(!fromBackup, acked.flag("acked"));
    assertEquals(1, calls.post("/v1/queue/retry", "queue", queue).number("retried"));
    assertEquals(List.of("dead"), values(calls.complete(queue), "body"));
    assertKnown(queue, "dead"); // Only now, because a put would have replaced it.
    long newest = due.getLast().number("job");
    assertTrue(calls.send("POST", "/v1/queue/put", "new", "queue", queue).number("job") > newest);
  }

  private void assertKnown(String queue, String id) throws IOException {
    JsonObject put = calls.send("POST", "/v1/queue/put", id, "queue", queue, "id", id);
    assertFalse(put.flag("added"), "the id " + id + " is known");
  }

  private void topicWorks(String topic, boolean fromBackup) throws IOException {
    long number =
        calls.send("POST", "/v1/topic/publish", "fourth", "topic", topic).number("number");
    assertFourth(number, fromBackup);
    List<String> all = List.of("first", "second", "third", "fourth");
    for (int handled : List.of(0, 1, 3)) {
      String subscriber = "after" + handled;
      if (fromBackup) {
        // A new reader would wait for any reader that started after the backup, so release that.
        calls.post(
            "/v1/topic/release", "topic", topic, "subscriber", subscriber, "reader", 1L << 32);
      }
      List<JsonObject> unread = calls.read(topic, subscriber).list("messages");
      assertEquals(all.subList(handled, all.size()), values(unread, "body"));
    }
  }

  /// Checks the fourth sequence number. After a restore it must exceed every number that the store
  /// may have issued since the backup.
  private static void assertFourth(long number, boolean fromBackup) {
    if (fromBackup) {
      assertTrue(number > 1L << 32, "a restore lets numbers jump, but this is " + number);
    } else {
      assertEquals(4, number);
    }
  }

  /// Checks the state machine, locks, configuration and resources, which need a shared store.
  void coordinationWorks(boolean fromBackup) throws Exception {
    calls.awaitShop("n1", "holding", "false");
    assertEquals("early;late;new;", calls.shop("n1", "journal new"));
    assertTrue(calls.lock("lock") > facts.number("lockToken"), "the fencing token rises");
    for (String key : AGES) {
      assertEquals("{\"rps\": 100}", calls.get("/v1/config", "key", key).text("value"));
      JsonObject back = calls.post("/v1/config/rollback", "key", key, "to", 2, "by", "ann");
      assertFourth(back.number("number"), fromBackup);
      assertEquals("{\"rps\": 200}", calls.get("/v1/config", "key", key).text("value"));
    }
    for (JsonObject recorded : answer("/v1/resources?type=room").list("resources")) {
      String room = recorded.text("name");
      assertEquals("recorded;new;", calls.shop("n1", "say " + room + " new"));
      long token = calls.get("/v1/resources/explain", "name", room).number("fencingToken");
      assertTrue(token > recorded.number("fencingToken"), "the fencing token of a resource rises");
    }
  }

  /// Requires a recording of 0.3 or later.
  void crdtsWork() throws IOException {
    for (String age : AGES) {
      new RecordedCrdts(calls, age).work(facts.object("answers"));
    }
  }

  /// Requires a recording of 0.3 or later. Leaves etcd authentication disabled.
  void etcdWorks(URI endpoint, boolean fromBackup) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      RecordedEtcd etcd = new RecordedEtcd(client, endpoint);
      if (since("0.4")) {
        etcd.usersWork(AGES);
        for (String age : AGES) {
          etcd.grantWorks(RecordedRights.team(age), rights().token(age));
        }
        etcd.disableAuthentication();
      }
      for (JsonObject recorded : facts.list("etcd")) {
        if (!fromBackup) {
          etcd.samePast(recorded);
        }
        etcd.leasesWork(recorded, fromBackup);
      }
    }
  }

  /// Requires a recording of 0.4 or later.
  RecordedRights rights() {
    return new RecordedRights(calls, facts);
  }

  void servicesBecomeHealthy() throws Exception {
    for (String service : AGES) {
      Calls.await(
          "both instances of " + service + " are healthy",
          () ->
              calls.get("/v1/services/" + service, "healthy", true).list("instances").size() == 2);
    }
  }

  /// Checks that each reliable message is handled exactly once, whether it was already delivered,
  /// handled but not acknowledged, still queued, or retried as a dead letter.
  void messagesArriveOnce() throws Exception {
    calls.awaitShop("n2", "open", "true");
    calls.awaitShop("n3", "open", "true");
    // Channels are FIFO, so once these messages are handled, all earlier ones have been too.
    for (String receiver : List.of("n2", "n3")) {
      calls.shop("n1", "sell " + receiver + " new");
      calls.awaitShop(receiver, "sold new", "1");
    }
    assertEquals("1", calls.shop("n2", "sold held"));
    for (String age : AGES) {
      assertEquals("1", calls.shop("n2", "sold " + age + "-delivered"));
      assertEquals("1", calls.shop("n3", "sold " + age + "-waiting"));
      assertEquals("0", calls.shop("n3", "sold " + age + "-dead"));
    }
    for (JsonObject letter : calls.get("/v1/message/dead?limit=100").list("letters")) {
      calls.post("/v1/message/retry", "number", letter.number("number"));
    }
    for (String age : AGES) {
      calls.awaitShop("n3", "sold " + age + "-dead", "1");
    }
  }

  void tokensKeepTheirRoles(String agent) throws IOException {
    AdminClient reader = calls.holder(agent, facts.text("accessToken"));
    assertEquals(agent, reader.get("/v1/status").text("name"));
    assertRefused(403, () -> reader.delete("/v1/kv", "key", "early/text"));
    for (String token : List.of("revokedToken", "expiredToken")) {
      AdminClient refused = calls.holder(agent, facts.text(token));
      assertRefused(401, () -> refused.get("/v1/status"));
    }
  }

  private JsonObject answer(String question) throws IOException {
    return facts.object("answers").object(question);
  }

  static void assertRefused(int status, Executable call) {
    assertEquals(status, assertThrows(AdminClient.Refused.class, call).status());
  }

  private static List<String> values(List<JsonObject> objects, String field) {
    return objects.stream().map(each -> String.valueOf(each.get(field))).toList();
  }
}
