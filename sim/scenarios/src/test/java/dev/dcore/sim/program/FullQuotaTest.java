package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Configuration;
import dev.dcore.node.Node;
import dev.dcore.node.Setting;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.context.Pass;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Teams at their limits: what they can still do, what they see, and that others are unaffected.
@Tag("slow")
@ExtendWith(InSimulator.class)
final class FullQuotaTest {
  private static final String KEY = "billing/rules";
  private static final int AMPLE = 1 << 20;
  private static final Duration SETTLE = Duration.ofSeconds(3);

  /// The step in which the room grows, so that each write of a change is the first not to fit.
  private static final int STEP_BYTES = 40;

  @TempDir private Path directory;
  private Node node;
  private AdminClient owner;
  private Configuration settings;

  @BeforeEach
  void start() throws Exception {
    SecuredAgents.certify(directory, "n1");
    Path home = directory.resolve("n1");
    node = Node.builder().name("n1").expect(1).dataDirectory(home).admin().start();
    owner = AdminClient.of(AgentFacts.read(home).orElseThrow(), home);
    settings = node.configuration();
    node.keyValues().put("first", "write");
    Thread.sleep(SETTLE);
    limit("billing/", AMPLE);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void aSettingThatDoesNotFitIsRefusedWithoutATrace() throws Exception {
    setWithGrowingRoom("first");
    limit("billing/", AMPLE);
    Setting<String> setting = settings.setting(KEY, String.class, "default");
    setWithGrowingRoom("second");
    assertEquals("second", setting.get());
    assertEquals(2, settings.history(KEY).getLast().change().number());
  }

  private void setWithGrowingRoom(String value) throws Exception {
    long before = used();
    // Small steps, because a verdict takes only a few bytes.
    for (int room = 150; ; room += 8) {
      limit("billing/", before + room);
      try {
        var _ = settings.set(KEY, utf8(value));
        assertTrue(room > 300, "a change takes two keys");
        return;
      } catch (KvStoreFailed e) {
        assertEquals(ErrorCode.STORE_FULL, e.code(), e::toString);
        assertEquals(before, used());
      }
    }
  }

  @Test
  void aSettingCanBeDeletedWithAnyRoom() throws Exception {
    Setting<String> setting = settings.setting(KEY, String.class, "default");
    int room = -STEP_BYTES;
    do {
      limit("billing/", AMPLE);
      var _ = settings.set(KEY, new byte[0], "a");
      owner.delete("/v1/config/history", "key", KEY);
      limit("billing/", used() + room);
      assertTrue(settings.delete(KEY, "é".repeat(60)).isPresent());
      assertEquals(Optional.empty(), settings.get(KEY));
      assertEquals("default", setting.get());
      room += STEP_BYTES;
    } while (settings.history(KEY).size() == 1);

    assertTrue(room > 300, "the history stays only if the deletion fits");
    limit("billing/", AMPLE);
    var _ = settings.rollback(KEY, 0, "a");
    assertEquals("", setting.get());
  }

  @Test
  void aProgramThatStartsAtAFullQuotaUsesTheStoredValue() throws Exception {
    var _ = settings.set(KEY, utf8("stored"));
    limit("billing/", 0);
    assertEquals("stored", settings.setting(KEY, String.class, "default").get());
  }

  @Test
  void aPurgeKeepsOnlyTheCurrentValueWithItsTrueAuthor() throws Exception {
    AdminClient team = granted("billing", "billing/");
    team.send("PUT", "/v1/config", new byte[10_000], "key", KEY);
    team.send("PUT", "/v1/config", utf8("small"), "key", KEY, "by", "ann");
    assertEquals(1, team.delete("/v1/config/history", "key", KEY).number("removed"));
    assertEquals("billing (ann) at n1", settings.get(KEY).orElseThrow().change().by());
    assertTrue(used() < 1_000);

    team.delete("/v1/config", "key", KEY);
    limit("billing/", 0);
    assertEquals(2, team.delete("/v1/config/history", "key", KEY).number("removed"));
    assertEquals(0, used());
    limit("billing/", AMPLE);
    assertEquals(1, settings.set(KEY, utf8("again")).number());
  }

  @Test
  void aMisspeltKindGetsAWarning() throws Exception {
    assertEquals(1, limit("queue:billing/", 1).texts("warnings").size());
    assertEquals(List.of(), limit("all:queue:billing/", 1).texts("warnings"));
  }

  @Test
  void aTeamSeesOnlyItsOwnUsage() throws Exception {
    for (String prefix : List.of("billing", "billing/eu/", "shop/")) {
      limit(prefix, AMPLE);
    }
    AdminClient billing = granted("billing", "billing/");
    billing.post("/v1/lease", "ttl", 60_000);
    AdminClient shop = granted("shop", "queues:shop/");
    Pass.lasting("shop", Role.OPERATE)
        .call(() -> MemberNode.of(node).etcd().leaseGrant(0, 60))
        .get();

    assertEquals(List.of("billing/", "billing/eu/"), listed(billing, "quotas", "prefix"));
    assertEquals(List.of("shop/"), listed(shop, "quotas", "prefix"));
    assertEquals(List.of(), listed(granted("mesh", "services:"), "quotas", "prefix"));
    assertEquals(List.of("billing"), listed(billing, "leases", "holder"));
    assertEquals(List.of("shop"), listed(shop, "leases", "holder"));
    assertEquals(List.of("billing", "shop"), listed(owner, "leases", "holder"));
  }

  @Test
  void aTeamTakesOnlyItsShareOfAggregatesAndLosesItWithItsToken() throws Exception {
    AdminClient billing = granted("billing", "billing/");
    for (int i = 0; i < 32; i++) {
      publish(billing, "billing/" + i);
    }
    var refused = assertThrows(AdminClient.Refused.class, () -> publish(billing, "billing/more"));
    assertEquals(ErrorCode.LIMIT_EXCEEDED, refused.code());
    publish(billing, "billing/0");
    publish(granted("shop", "shop/"), "shop/0");

    owner.delete("/v1/access", "name", "billing");
    Thread.sleep(SETTLE);
    assertEquals(List.of("shop/0"), List.copyOf(node.aggregates().all().keySet()));
  }

  private static void publish(AdminClient team, String name) throws IOException {
    team.send("PUT", "/v1/aggregate", new byte[0], "name", name, "value", 1);
  }

  private AdminClient granted(String name, String prefix) throws IOException {
    JsonObject grant = owner.post("/v1/access", "name", name, "write", prefix);
    return new AdminClient("n1", owner.address(), grant.exact("token"), owner.trust());
  }

  private JsonObject limit(String prefix, long bytes) throws IOException {
    return owner.send("PUT", "/v1/quota", new byte[0], "prefix", prefix, "bytes", bytes);
  }

  private long used() throws IOException {
    return owner.get("/v1/quota").list("quotas").getFirst().number("usedBytes");
  }

  private static List<?> listed(AdminClient caller, String list, String field) throws IOException {
    return caller.get("/v1/quota").list(list).stream().map(each -> each.get(field)).toList();
  }
}
