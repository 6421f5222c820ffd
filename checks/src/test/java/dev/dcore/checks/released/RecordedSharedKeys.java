package dev.dcore.checks.released;

import static dev.dcore.checks.released.Calls.MONTH_MILLIS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.util.List;

/// What a recording holds of `--shared-keys`: keys that two agents wrote, overwrote and deleted,
/// keys with a lease or a time to live, and a service.
///
/// @param age the name of the service, and the prefix of the keys
record RecordedSharedKeys(Calls calls, String age) {
  /// @return the questions whose answers show the keys and the service
  List<String> record() throws Exception {
    put("n1", "text", "one");
    put("n1", "deleted", "deleted");
    awaitValue("n2", "text", "one");
    awaitValue("n2", "deleted", "deleted");
    put("n2", "text", "drei: äöü 三");
    calls.agent("n2").delete("/v1/kv", "key", key("deleted"));
    put("n1", "empty", "");
    byte[] bytes = {0, (byte) 0xff, (byte) 0xc0, '\n'};
    calls.agent("n2").send("PUT", "/v1/kv", bytes, "key", key("ÿ").getBytes(ISO_8859_1));
    calls.send("PUT", "/v1/kv", "timed", "key", key("timed"), "ttl", MONTH_MILLIS);
    long lease = calls.post("/v1/lease", "ttl", MONTH_MILLIS).number("lease");
    calls.send("PUT", "/v1/kv", "leased", "key", key("leased"), "lease", lease);
    calls.post("/v1/services/" + age, "port", 8080, "tag", List.of("v1", age));

    List<String> expected = List.of("", "leased", "drei: äöü 三", "timed");
    for (String agent : List.of("n1", "n2")) {
      Calls.await(
          agent + " has the keys of both agents",
          () -> {
            List<JsonObject> keys = calls.agent(agent).get(list()).list("keys");
            return keys.size() == expected.size() + 1
                && keys.stream().map(each -> each.get("value")).toList().containsAll(expected);
          });
    }
    return List.of(list(), "/v1/services/" + age);
  }

  /// New writes replace the recorded ones, and the setting has its history.
  ///
  /// @param reader the agent that must see what `n1` writes
  void work(String reader) throws Exception {
    put("n1", "text", "four");
    awaitValue(reader, "text", "four");

    calls.post("/v1/config/rollback", "key", age, "to", 2, "by", "ann");
    assertEquals("{\"rps\": 200}", calls.get("/v1/config", "key", age).text("value"));
  }

  /// The lease still belongs to `n1`, and its key ends with it on both agents.
  void leaseWorks() throws Exception {
    long lease = calls.get("/v1/kv", "key", key("leased")).number("lease");
    JsonObject kept = calls.post("/v1/lease/keep-alive", "lease", lease);
    assertEquals(MONTH_MILLIS, kept.number("ttlMillis"));
    awaitValue("n2", "leased", "leased");
    assertEquals(1, calls.post("/v1/lease/revoke", "lease", lease).number("keys"));
    Calls.await(
        "n2 drops the key of the lease",
        () -> calls.agent("n2").get(list() + "leased").list("keys").isEmpty());
  }

  private void put(String agent, String name, String value) throws IOException {
    calls.agent(agent).send("PUT", "/v1/kv", value.getBytes(UTF_8), "key", key(name));
  }

  private void awaitValue(String agent, String name, String value) throws Exception {
    Calls.await(
        key(name) + " at " + agent + " is " + value,
        () -> calls.agent(agent).get("/v1/kv", "key", key(name)).text("value").equals(value));
  }

  private String list() {
    return "/v1/kv/list?prefix=" + key("");
  }

  private String key(String name) {
    return age + "/" + name;
  }
}
