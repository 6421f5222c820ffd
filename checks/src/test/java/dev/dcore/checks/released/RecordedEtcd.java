package dev.dcore.checks.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/// What a recording holds of etcd's API: leases with their keys, and the past revisions of a key.
///
/// @param endpoint of an agent's JSON gateway, without TLS
record RecordedEtcd(URI endpoint) {
  private static final long TTL_SECONDS = Calls.MONTH_MILLIS / 1_000;

  /// Stores two leases, one with an id that the client chose, and overwrites and deletes a key.
  ///
  /// @return the facts for the checks of this class
  JsonObject record(String age, long chosenId) throws Exception {
    String granted = call("lease/grant", "{'TTL':%d}", TTL_SECONDS).text("ID");
    call("lease/grant", "{'TTL':%d,'ID':%d}", TTL_SECONDS, chosenId);
    List<String> leases = List.of(granted, String.valueOf(chosenId));
    for (String lease : leases) {
      call("kv/put", "{'key':'%s','value':'%s','lease':'%s'}", key(lease), base64(age), lease);
    }
    JsonObject past = new JsonObject();
    for (String value : List.of("one", "two")) {
      JsonObject put = call("kv/put", "{'key':'%s','value':'%s'}", key(age), base64(value));
      String revision = put.object("header").text("revision");
      past.put(revision, range(age, revision).list("kvs"));
    }
    call("kv/deleterange", "{'key':'%s'}", key(age));
    return new JsonObject().with("age", age).with("leases", leases).with("past", past);
  }

  /// The deleted key can be read at its past revisions.
  void samePast(JsonObject facts) throws Exception {
    String age = facts.text("age");
    JsonObject past = facts.object("past");
    assertFalse(past.isEmpty());
    for (String revision : past.keySet()) {
      RecordedContents.assertContains(
          "revision " + revision, past.get(revision), range(age, revision).get("kvs"), Set.of());
    }
    assertNull(range(age, "0").get("kvs"));
  }

  /// Each lease has its key, which ends with it. A restored lease cannot be renewed.
  void leasesWork(JsonObject facts, boolean fromBackup) throws Exception {
    for (String lease : facts.texts("leases")) {
      JsonObject stored = range(lease, "0").list("kvs").getFirst();
      assertEquals(lease, stored.text("lease"));
      assertEquals(base64(facts.text("age")), stored.text("value"));

      JsonObject renewed = call("lease/keepalive", "{'ID':'%s'}", lease).object("result");
      assertEquals(fromBackup ? null : String.valueOf(TTL_SECONDS), renewed.textOrNull("TTL"));
      call("lease/revoke", "{'ID':'%s'}", lease);
      assertNull(range(lease, "0").get("kvs"));
    }
  }

  private JsonObject range(String name, String revision) throws Exception {
    return call("kv/range", "{'key':'%s','revision':'%s'}", key(name), revision);
  }

  /// @param request a format of JSON, with single quotes
  @SuppressWarnings("AnnotateFormatMethod") // The quotes are replaced first.
  private JsonObject call(String method, String request, Object... values)
      throws IOException, InterruptedException {
    String body = request.replace('\'', '"').formatted(values);
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      HttpResponse<String> response =
          client.send(
              HttpRequest.newBuilder(endpoint.resolve("/v3/" + method))
                  .timeout(Calls.PATIENCE)
                  .POST(HttpRequest.BodyPublishers.ofString(body))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      assertEquals(200, response.statusCode(), () -> method + " " + body + ": " + response.body());
      return JsonObject.parse(response.body());
    }
  }

  private static String key(String name) {
    return base64("etcd/" + name);
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }
}
