package dev.dcore.checks.released;

import static dev.dcore.checks.released.Calls.MONTH_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.MembersApi;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.function.Executable;

/// Records and checks what only a cluster with changing members stores, and the commands that
/// release 0.6 added to the store.
///
/// @param facts where the id of the lease is noted
record RecordedMembers(Calls calls, JsonObject facts) {
  /// The voters at the end. `n3` has taken over the vote of [#REPLACED].
  static final List<String> VOTERS = List.of("n1", "n2", "n3");

  static final String REPLACED = "replaced";
  static final String WITHOUT_REPLICA = "light";

  /// A temporary member that has crashed and is written off.
  static final String WRITTEN_OFF = "gone";

  /// A name that the members have moved into their filter of former holders.
  static final String FORMER_HOLDER = "former-0";

  /// More than the members keep outside that filter.
  private static final int FORMER_HOLDERS = 520;

  private static final String COUNTER = "/v1/crdt?type=counter&name=members";
  private static final byte[] LARGE = "x".repeat(500_000).getBytes(UTF_8);

  void grantLease() throws IOException {
    long lease = calls.post("/v1/lease", "ttl", MONTH_MILLIS).number("lease");
    calls.send("PUT", "/v1/kv", "leased", "key", "leased", "lease", lease);
    facts.put("lease", lease);
  }

  /// The leader logs a renewal if it comes more than ten seconds after the grant.
  void renewLease() throws IOException {
    JsonObject renewed = calls.post("/v1/lease/keep-alive", "lease", facts.number("lease"));
    assertEquals(MONTH_MILLIS, renewed.number("ttlMillis"));
  }

  /// Gives a member a share of a counter and an instance of a service.
  void contribute(String member) throws IOException {
    calls.agent(member).post("/v1/crdt/add?amount=1&consistency=all&name=members");
    calls.agent(member).post("/v1/services/" + member, "port", 8080);
  }

  void foldFormerHolders() throws IOException {
    for (int i = 0; i < FORMER_HOLDERS; i++) {
      calls.post("/v1/access", "name", "former-" + i, "write", "all:");
      calls.agent("n1").delete("/v1/access", "name", "former-" + i);
    }
  }

  /// In a full store, the leader logs a refused compare-and-set, whether it matches or not.
  void swapInAFullStore() throws IOException {
    AdminClient agent = calls.agent("n1");
    calls.send("PUT", "/v1/kv", "kept", "key", "swapped");
    assertFull(
        () -> {
          for (int i = 0; i < 1_000; i++) {
            agent.send("PUT", "/v1/kv", LARGE, "key", "filler/" + i);
          }
        });
    assertFull(() -> agent.send("PUT", "/v1/kv/cas?key=swapped&expected=kept", LARGE));
    assertFalse(agent.send("PUT", "/v1/kv/cas?key=swapped&expected=other", LARGE).flag("swapped"));
    agent.delete("/v1/kv/list", "prefix", "filler/");
  }

  private static void assertFull(Executable call) {
    assertEquals(ErrorCode.STORE_FULL, assertThrows(AdminClient.Refused.class, call).code());
  }

  String state(String member) throws IOException {
    return Caller.of(calls.agent("n1")).call(MembersApi.MEMBERS).stream()
        .filter(each -> each.name().equals(member))
        .map(MembersApi.MemberInfo::state)
        .findFirst()
        .orElse("unknown");
  }

  boolean hasService(String member) throws IOException {
    try {
      return !calls.get("/v1/services/" + member).list("instances").isEmpty();
    } catch (AdminClient.Refused e) {
      if (e.status() != 404) {
        throw e;
      }
      return false;
    }
  }

  /// Checks the keys, and that the counter has the shares of both members that contributed.
  void dataIsKept(String agent) throws Exception {
    AdminClient client = calls.agent(agent);
    assertEquals("kept", client.get("/v1/kv", "key", "swapped").text("value"));
    assertEquals("leased", client.get("/v1/kv", "key", "leased").text("value"));
    assertEquals(List.of(), client.get("/v1/kv/list", "prefix", "filler/").list("keys"));
    assertEquals(2, client.get(COUNTER).number("count"));
  }

  /// An update of all replicas succeeds only if it ignores the written-off member.
  void theWriteOffHolds() throws Exception {
    assertEquals("left", state(WRITTEN_OFF));
    assertFalse(hasService(WRITTEN_OFF));
    calls.post("/v1/crdt/add?amount=1&consistency=all&name=members");
  }
}
