package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static dev.dcore.kernel.internal.store.access.AccountChange.addRole;
import static dev.dcore.kernel.internal.store.access.AccountChange.addUser;
import static dev.dcore.kernel.internal.store.access.AccountChange.changePassword;
import static dev.dcore.kernel.internal.store.access.AccountChange.deleteUser;
import static dev.dcore.kernel.internal.store.access.AccountChange.enable;
import static dev.dcore.kernel.internal.store.access.AccountChange.grantPermission;
import static dev.dcore.kernel.internal.store.access.AccountChange.grantRole;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.backup.KeptAccounts;
import dev.dcore.io.internal.backup.RestoreOptions;
import dev.dcore.kernel.internal.protocols.secrets.SecretSharing;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.access.AccessMachine;
import dev.dcore.kernel.internal.store.access.AccessMachine.Premise;
import dev.dcore.kernel.internal.store.access.AccountChange;
import dev.dcore.kernel.internal.store.access.Accounts;
import dev.dcore.kernel.internal.store.etcd.EtcdLimits;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.etcd.EtcdAccounts;
import dev.dcore.node.internal.etcd.EtcdService;
import dev.dcore.node.internal.store.OfflineRestore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// What a restored store learns of the rights that changed after its backup.
@Tag("slow")
@ExtendWith(InSimulator.class)
final class RestoredRightsTest {
  /// Ample for a join, an election and a snapshot.
  private static final Duration SETTLE = Duration.ofSeconds(8);

  private final Map<String, Node> nodes = new TreeMap<>();
  private final List<String> notes = new ArrayList<>();

  @TempDir private Path root;

  @Test
  void withdrawalsSurviveRepeatedRestoresInPlace() throws Exception {
    start("a");
    for (int i = 0; i < 24; i++) { // The backup then has several parts.
      nodes.get("a").keyValues().put("large/" + i, "x".repeat(100_000));
    }
    addUsersAndBackUp();
    // A restore must read past the commands of state machines that it does not have.
    var _ = group().submit(NamedMachines.request("users-own", AccessMachine.advance("x", 1))).get();
    change("a", deleteUser("leaver"), changePassword("root", utf8("2")), enable());
    stop();

    restore("a");
    restore("a");
    start("a");

    assertEquals("true [root:2[root]]", accounts("a"));
    assertEquals(notes.getFirst(), notes.getLast());
    assertTrue(notes.getLast().endsWith(": authentication, user leaver, user root"), "" + notes);
    assertTrue(KeptAccounts.read(root.resolve("a")).isEmpty());
  }

  @Test
  void theFirstCopyAtAnEmptyMachineHasTheLatestThatAnyMachineKnew() throws Exception {
    start("a", "stale");
    addUsersAndBackUp();
    change("a", changePassword("leaver", utf8("2")));
    nodes.remove("stale").close();
    change("a", deleteUser("leaver"));
    stop();

    restore("a", "stale", "empty");
    launch("stale", "empty", "a");

    assertEquals("false [root:1[root]]", accounts("empty"));
  }

  @Test
  void aDirectoryThatIsOlderThanTheBackupBringsNothingBack() throws Exception {
    start("a", "stale");
    change("a", addUser("early", utf8("1")));
    nodes.remove("stale").close();
    change("a", deleteUser("early"));
    addUsersAndBackUp();
    stop();

    restore("stale");
    start("stale");

    assertEquals("false [leaver:1[], root:1[root]]", accounts("stale"));
    assertEquals(List.of(), notes);
  }

  @Test
  void aMemberThatReturnsLateAddsItsWithdrawalAndUndoesNoNewChange() throws Exception {
    start("a", "stale", "away");
    addUsersAndBackUp();
    change("a", changePassword("root", utf8("2")));
    nodes.remove("stale").close();
    change("a", deleteUser("leaver"));
    Thread.sleep(SETTLE);
    nodes.remove("away").close(); // Otherwise it would inherit the only vote.
    stop();
    restore("stale");
    start("stale");
    change("stale", changePassword("root", utf8("3")), addUser("new", utf8("1")));

    start("away");

    assertEquals("false [new:1[], root:3[root]]", accounts("stale"));
  }

  @Test
  void aLearnerThatHasOnlyItsLogFollowsARestoreFromAnotherInstallation() throws Exception {
    start("a");
    addUsersAndBackUp();
    stop();
    start("b", "learner");
    nodes.remove("learner").close();
    stop();
    // This file is never synced. Without it, the learner applies nothing when it starts.
    Files.delete(root.resolve("learner/committed"));

    restore("b");
    start("b", "learner");

    assertEquals("false [leaver:1[], root:1[root]]", accounts("learner"));
  }

  @Test
  void aNewInstallationGetsTheBackupsOtherUsersUnlessItMayHaveDeletedThem() throws Exception {
    start("a");
    change("a", addRole("app"), addUser("app", utf8("1")), grantRole("app", "app"));
    addUsersAndBackUp();
    stop();
    start("grown");
    var all = new Accounts.Permission(true, true, new byte[1], new byte[1]);
    change("grown", addUser("root", utf8("2")), addRole("app"), grantPermission("app", all));
    stop();
    start("shrunk");
    change("shrunk", addUser("leaver", utf8("2")), deleteUser("leaver"));
    stop();

    restore("grown");
    start("grown");
    assertEquals("false [app:1[], leaver:1[], root:2[]]", accounts("grown"));
    stop();
    restore("shrunk");
    start("shrunk");
    assertEquals("false []", accounts("shrunk"));
  }

  @Test
  void aRestoreWarnsIfAuthenticationStaysDisabled() throws Exception {
    start("a");
    addUsersAndBackUp(enable());
    stop();
    start("tried");
    change("tried", addUser("smoke", utf8("2")), deleteUser("smoke"));
    stop();

    restore("tried");

    assertTrue(notes.getLast().contains("authentication stays disabled"), notes::toString);
  }

  @Test
  void noNodeStartsWithDamagedAccounts() throws Exception {
    start("a");
    addUsersAndBackUp();
    stop();
    restore("a");
    Path file = root.resolve("a/restore.access");
    Files.writeString(file, "AAAA" + Files.readString(file).substring(4));

    String why = assertThrows(NodeFailed.class, () -> start("a")).getMessage();

    assertTrue(why.contains("restore.access is damaged"), why);
  }

  @Test
  void theStoreRefusesAReplacedGrantAndAcceptsTheKeptOne() throws Exception {
    SecuredAgents.certify(root, "a", "b");
    start("a", "b");
    long replaced = grant("old");
    addUsersAndBackUp();
    long kept = grant("new");
    stop();

    restore("a", "b");
    start("a", "b");

    assertFalse(accepts(replaced));
    assertTrue(accepts(kept));
    assertTrue(notes.getFirst().endsWith("revoked here: alice"), notes::toString);
  }

  @Test
  void aRefusedRestoreAddsNoGrant() throws Exception {
    SecuredAgents.certify(root, "a", "b");
    start("a");
    long _ = grant("foreign");
    addUsersAndBackUp();
    stop();
    Path damaged = Files.writeString(root.resolve("b/restore.access"), "damaged");

    assertThrows(IOException.class, () -> restore("b"));
    Files.delete(damaged);
    start("b");

    assertEquals(0, nodes.get("b").ask(new SecretSharing.Read()).get().version("access/alice"));
  }

  private long grant(String value) throws Exception {
    Node node = nodes.get("a");
    var change = new SecretSharing.Change(new TreeMap<>(Map.of("access/alice", utf8(value))));
    assertEquals("", node.ask(change).get());
    Thread.sleep(Duration.ofSeconds(1));
    return node.ask(new SecretSharing.Read()).get().version("access/alice");
  }

  private boolean accepts(long version) throws Exception {
    byte[] guard = AccessMachine.guard(List.of(new Premise("access/alice", version)));
    return group().query(guard, ReadLevel.LINEARIZABLE).get().length == 0;
  }

  private Group group() {
    return nodes.get("a").group().orElseThrow();
  }

  private void addUsersAndBackUp(AccountChange... more) throws Exception {
    change(
        "a", addUser("root", utf8("1")), grantRole("root", "root"), addUser("leaver", utf8("1")));
    change("a", more);
    try (OutputStream out = Files.newOutputStream(root.resolve("backup"))) {
      long _ = group().backup(out);
    }
  }

  private void change(String name, AccountChange... changes) throws Exception {
    try (EtcdService service = MemberNode.of(nodes.get(name)).etcd(EtcdLimits.DEFAULT);
        EtcdAccounts accounts = service.accounts(() -> {})) {
      for (AccountChange change : changes) {
        var _ = Pass.lasting("test", Role.ADMINISTER).call(() -> accounts.change(change)).get();
      }
    }
    Thread.sleep(Duration.ofSeconds(1));
  }

  /// Describes the first copy that an etcd port would use: the switch, and the users.
  private String accounts(String name) throws Exception {
    try (EtcdService service = MemberNode.of(nodes.get(name)).etcd(EtcdLimits.DEFAULT);
        EtcdAccounts accounts = service.accounts(() -> {})) {
      Accounts first = accounts.refresh().get().accounts();
      return first.enabled()
          + " "
          + first.users().stream()
              .map(it -> it.name() + ":" + new String(it.passwordHash(), UTF_8) + it.roles())
              .toList();
    }
  }

  /// Restores each directory separately.
  private void restore(String... names) throws Exception {
    RestoreOptions options = new RestoreOptions("", 0, List.of(names), false, notes::add);
    for (String name : names) {
      OfflineRestore.run(root.resolve("backup"), List.of(root.resolve(name)), List.of(), options);
    }
  }

  private void start(String... names) throws Exception {
    for (String name : names) {
      launch(name);
      Thread.sleep(SETTLE);
    }
  }

  private void launch(String... names) throws Exception {
    for (String name : names) {
      NodeBuilder builder = Node.builder().name(name).dataDirectory(root.resolve(name)).expect(1);
      builder.seeds(nodes.values().stream().map(it -> "" + it.address()).toArray(String[]::new));
      nodes.put(name, builder.stateMachine("users-own", new AccessMachine()).start());
    }
  }

  @AfterEach
  void stop() {
    nodes.values().forEach(Node::close);
    nodes.clear();
  }
}
