package dev.dcore.checks.released;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/// Records and checks data of the etcd API: leases with their keys, a key's past revisions, and
/// users with their roles.
///
/// @param endpoint the address of an agent's JSON gateway
record RecordedEtcd(HttpClient client, URI endpoint) {
  private static final long TTL_SECONDS = Calls.MONTH_MILLIS / 1_000;

  /// Creates two leases, one with a client-chosen id, then overwrites and deletes a key.
  ///
  /// @return the expected data for the checks in this class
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

  /// Checks that the deleted key can still be read at its past revisions.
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

  /// Checks that each lease still has its key, that revoking the lease deletes the key, and that a
  /// restored lease cannot be renewed.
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

  /// Creates a user named `age` who may write one key and read another. Also creates and deletes a
  /// second user.
  void recordUser(String age) throws Exception {
    call("auth/role/add", "{'name':'%s'}", age);
    String permission = "{'name':'%s','perm':{'permType':'%s','key':'%s'}}";
    call("auth/role/grant", permission, age, "READWRITE", key(age + "-written"));
    call("auth/role/grant", permission, age, "READ", key(age + "-read"));
    addUser(age, age);
    addUser(age + "-deleted", age);
    call("auth/user/delete", "{'name':'%s-deleted'}", age);
  }

  /// After this, every call must be authenticated.
  void enableAuthentication() throws Exception {
    call("auth/role/add", "{'name':'root'}");
    addUser("root", "root");
    call("auth/enable", "{}");
  }

  private void addUser(String name, String role) throws Exception {
    call("auth/user/add", "{'name':'%s','password':'%s'}", name, password(name));
    call("auth/user/grant", "{'user':'%s','role':'%s'}", name, role);
  }

  /// Checks that each user can log in with the recorded password and has exactly the recorded
  /// permissions.
  void usersWork(List<String> ages) throws Exception {
    assertRefused("user name is empty", send("", "kv/range", keyOf("any")));
    for (String age : ages) {
      String token = logIn(age, password(age));
      succeeded(send(token, "kv/put", keyOf(age + "-written")));
      succeeded(send(token, "kv/range", keyOf(age + "-read")));
      assertRefused("permission denied", send(token, "kv/put", keyOf(age + "-read")));
      assertRefused("permission denied", send(token, "kv/range", keyOf("other")));
      assertRefused("authentication failed", authenticate(age, "wrong"));
      String deleted = age + "-deleted";
      assertRefused("authentication failed", authenticate(deleted, password(deleted)));
    }
  }

  /// Checks that a grant's holder can log in with its token, and may write only keys prefixed with
  /// its name.
  void grantWorks(String holder, String password) throws Exception {
    String token = logIn(holder, password);
    succeeded(send(token, "kv/put", "{\"key\":\"" + base64(holder + "/etcd") + "\"}"));
    assertRefused("permission denied", send(token, "kv/put", keyOf("other")));
  }

  void disableAuthentication() throws Exception {
    succeeded(send(logIn("root", password("root")), "auth/disable", "{}"));
  }

  /// Reads a key without logging in.
  HttpResponse<String> read() throws Exception {
    return send("", "kv/range", keyOf("any"));
  }

  private String logIn(String user, String password) throws Exception {
    return succeeded(authenticate(user, password)).text("token");
  }

  private HttpResponse<String> authenticate(String user, String password) throws Exception {
    String body = "{\"name\":\"%s\",\"password\":\"%s\"}".formatted(user, password);
    return send("", "auth/authenticate", body);
  }

  static void assertRefused(String reason, HttpResponse<String> response) {
    assertNotEquals(200, response.statusCode(), response::body);
    assertTrue(response.body().contains(reason), response::body);
  }

  private JsonObject range(String name, String revision) throws Exception {
    return call("kv/range", "{'key':'%s','revision':'%s'}", key(name), revision);
  }

  /// @param request a JSON format string, written with single quotes
  @SuppressWarnings("AnnotateFormatMethod") // The quotes are replaced first.
  private JsonObject call(String method, String request, Object... values)
      throws IOException, InterruptedException {
    return succeeded(send("", method, request.replace('\'', '"').formatted(values)));
  }

  /// @param token the authentication token, or empty to send none
  private HttpResponse<String> send(String token, String method, String body)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(endpoint.resolve("/v3/" + method))
            .version(HttpClient.Version.HTTP_1_1)
            .timeout(PATIENCE)
            .POST(HttpRequest.BodyPublishers.ofString(body));
    if (!token.isEmpty()) {
      request.header("Authorization", token);
    }
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  static JsonObject succeeded(HttpResponse<String> response) throws IOException {
    assertEquals(200, response.statusCode(), () -> response.uri() + ": " + response.body());
    return JsonObject.parse(response.body());
  }

  private static String password(String user) {
    return "password of " + user;
  }

  private static String keyOf(String name) {
    return "{\"key\":\"" + key(name) + "\"}";
  }

  private static String key(String name) {
    return base64("etcd/" + name);
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }
}
