package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.secrets.SecretSharing;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.store.access.AccessMachine;
import dev.dcore.kernel.internal.store.access.AccessMachine.Premise;
import dev.dcore.kernel.internal.store.access.Rights;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.security.Passes;
import dev.dcore.node.internal.security.SecurityFeature;
import dev.dcore.node.internal.store.ReplicaGroup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Each build gets a token under a new name, which is revoked when the build ends.
@Tag("slow")
@ExtendWith(InSimulator.class)
final class GrantedNamesTest {
  private static final Duration SETTLE = Duration.ofSeconds(30);

  @Test
  @Tag("soak")
  void theLastGrantCostsAboutWhatTheFirstDid() throws Exception {
    int names = Soak.size("dcore.grants.names", 600, 50_000);
    Path home = Files.createTempDirectory("cluster").resolve("n1");
    SecuredAgents.certify(home.getParent(), "n1");
    try (Node node = Node.builder().name("n1").dataDirectory(home).expect(1).admin().start()) {
      node.awaitUp(SETTLE).keyValues().put("first", "write");
      AdminClient owner = AdminClient.of(AgentFacts.read(home).orElseThrow(), home);

      grant(owner, name(-1));
      grant(owner, name(-2));
      Premise lasting = premise(node, name(-1));
      Premise revoked = premise(node, name(-2));
      owner.delete("/v1/access", "name", name(-2));
      long firstNanos = build(owner, 0, 20);
      build(owner, 20, names);
      long lastNanos = build(owner, names, names + 20);

      assertTrue(lastNanos < 2 * firstNanos, lastNanos + " ns after " + firstNanos);
      // Computing takes no virtual time. It is proportional to the size of the secrets.
      Secrets secrets = secrets(node);
      assertTrue(secrets.all("access/").size() < 520);
      assertTrue(secrets.encode().length < 256 << 10);
      for (int i = 0; i < names; i++) {
        assertEquals(Rights.NONE, passes(node).ofCertificate(name(i)).orElseThrow().rights());
      }
      assertTrue(passes(node).ofCertificate("gateway").isEmpty());

      long unfolded = secrets.all("access/").size();
      long storeBytes = ((ReplicaGroup) node.group().orElseThrow()).usage().get().heldBytes();
      assertTrue(storeBytes < (160 << 10) + 500 * unfolded, storeBytes + " bytes");
      assertTrue(storeAccepts(node, lasting));
      assertTrue(storeAccepts(node, Passes.unnamed("gateway")));
      assertTrue(storeAccepts(node, new Premise("access/granted-by-0.3", 1)));
      assertFalse(storeAccepts(node, revoked));
      assertFalse(storeAccepts(node, Passes.unnamed(name(-2))));
      grant(owner, name(-2));
      assertTrue(storeAccepts(node, premise(node, name(-2))));
      assertFalse(storeAccepts(node, revoked));
    }
  }

  private static Premise premise(Node node, String holder) throws Exception {
    return new Premise("access/" + holder, secrets(node).version("access/" + holder));
  }

  private static boolean storeAccepts(Node node, Premise premise) throws Exception {
    byte[] guard = AccessMachine.guard(List.of(premise));
    return node.group().orElseThrow().query(guard, ReadLevel.LINEARIZABLE).get().length == 0;
  }

  @Test
  void aBuildCanDeleteWhatItCreatedUnderItsPrefix() throws Exception {
    SecuredAgents agents = started();
    String token =
        agents.owner("n1").post("/v1/access", "name", "ci", "write", "ci/").exact("token");
    try (DcoreClient client = agents.client("n1", token)) {
      LinearizableStore locks = client.locks();
      locks.counter("ci/zero").add(0);
      locks.counter("ci/deleted").add(1);
      locks.counter("ci/deleted").delete();
      locks.barrier("ci/b", 1).await(SETTLE);
      locks.barrier("ci/b", 1).delete();
      locks.group("ci/g").announce(Map.of());
      locks.group("ci/g").withdraw();
      client.configuration().setting("ci/s", Integer.class, 1).release();
      client.configuration().purge("ci/s");
      assertThrows(KvStoreFailed.class, () -> locks.counter("other").delete());
      Thread.sleep(Duration.ofSeconds(1));

      var stored = StoreCalls.list(agents.node("n2").locks().store(), Bytes.utf8("dcore/"));
      assertEquals(
          List.of(),
          stored.stream()
              .map(it -> new String(it.key(), StandardCharsets.UTF_8))
              .filter(key -> key.contains("/ci"))
              .toList());
    }
    agents.stop();
  }

  @Test
  void aFullClusterMakesRoomAfterItsStart() throws Exception {
    SecuredAgents agents = started();
    fill(agents.node("n1"));
    agents.stop();

    agents.start();
    Thread.sleep(SETTLE);

    for (String agent : SecuredAgents.NAMES) {
      assertEquals(0, secrets(agents.node(agent)).all("access/").size());
      assertTrue(secrets(agents.node(agent)).binds(name(0)));
    }
    agents.stop();
  }

  @Test
  void aFoldedWithdrawalReachesAMemberThatWasAwayAndSurvivesRestores() throws Exception {
    SecuredAgents agents = started();
    Path beforeGrant = agents.backUp("n1");
    String token = grant(agents.owner("n1"), "eve");
    Path withGrant = agents.backUp("n1");
    agents.node("n3").close();
    agents.owner("n1").delete("/v1/access", "name", "eve");
    fill(agents.node("n1"));
    grant(agents.owner("n1"), "alice");
    assertFalse(secrets(agents.node("n1")).accessVersions().containsKey("access/eve/named"));
    Path folded = agents.backUp("n1");
    agents.stop();
    assertWithdrawnAfterStart(agents, token);

    agents.restore(withGrant, true);
    assertWithdrawnAfterStart(agents, token);

    agents.install("n3");
    agents.restore(beforeGrant, true);
    assertWithdrawnAfterStart(agents, token);

    for (String agent : SecuredAgents.NAMES) {
      agents.install(agent);
    }
    agents.restore(folded, false);
    assertWithdrawnAfterStart(agents, token);
  }

  private static void assertWithdrawnAfterStart(SecuredAgents agents, String token)
      throws Exception {
    agents.start();
    Thread.sleep(Duration.ofSeconds(10));
    for (String agent : SecuredAgents.NAMES) {
      Passes passes = passes(agents.node(agent));
      assertEquals(Rights.NONE, passes.ofCertificate("eve").orElseThrow().rights());
      assertNotEquals(Rights.NONE, passes.ofCertificate("alice").orElseThrow().rights());
      assertTrue(passes.ofCertificate("gateway").isEmpty());
      assertTrue(storeAccepts(agents.node(agent), premise(agents.node(agent), "alice")));
      AdminClient eve = agents.http(agent, token);
      assertEquals(
          ErrorCode.UNAUTHENTICATED,
          assertThrows(AdminClient.Refused.class, () -> eve.get("/v1/members")).code());
    }
    agents.stop();
  }

  private static SecuredAgents started() throws Exception {
    SecuredAgents agents = new SecuredAgents();
    agents.start();
    agents.node("n1").keyValues().put("first", "write");
    Thread.sleep(Duration.ofSeconds(2));
    return agents;
  }

  /// Fills the secrets with the marks that release 0.5 left behind.
  private static void fill(MemberNode node) throws Exception {
    SortedMap<String, byte[]> marks = new TreeMap<>();
    for (int i = 0; i < 7_000; i++) {
      marks.put("access/" + name(i) + "/named", Bytes.utf8("1"));
    }
    assertEquals("", node.ask(new SecretSharing.Change(marks)).get());
    var token = new SecretSharing.Change(new TreeMap<>(Map.of("join/1", new byte[1])));
    assertNotEquals("", node.ask(token).get());
  }

  /// Returns the virtual nanoseconds that the builds took.
  private static long build(AdminClient owner, int from, int to) throws IOException {
    long start = System.nanoTime();
    for (int i = from; i < to; i++) {
      grant(owner, name(i));
      owner.delete("/v1/access", "name", name(i));
    }
    return System.nanoTime() - start;
  }

  private static String grant(AdminClient owner, String name) throws IOException {
    return owner.post("/v1/access", "name", name, "role", "operate").exact("token");
  }

  private static String name(int build) {
    return "integration-tests-build-" + new UUID(build, build);
  }

  private static Secrets secrets(Node node) throws Exception {
    return node.ask(new SecretSharing.Read()).get();
  }

  private static Passes passes(Node node) {
    return SecurityFeature.of(MemberNode.of(node).features()).passes();
  }
}
