package dev.dcore.cli.doctor;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.CommandLineTest;
import dev.dcore.cli.Dcore;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.cluster.ClusterPlan;
import dev.dcore.cli.store.GroupStatuses;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.internal.diagnostics.Finding;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import dev.dcore.node.internal.members.MembersApi.ViewInfo;
import dev.dcore.node.internal.members.MembersApi.ViewMember;
import dev.dcore.node.internal.operations.doctor.StoreChecks;
import dev.dcore.node.internal.operations.doctor.ViewChecks;
import dev.dcore.node.internal.store.Votes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class DoctorTest {
  @TempDir private Path directory;

  @Test
  void aStableViewWithoutALivingMajorityIsWrong() throws Exception {
    ViewMember alive = new ViewMember("n1", "0a", 1, 1, "h:1", "alive");
    ViewMember dead = new ViewMember("n2", "0b", 1, 1, "h:2", "dead");
    ViewMember replaced = new ViewMember(null, "0c", 1, 1, null, null);
    ViewMember left = new ViewMember("n4", "0d", 1, 1, "h:4", "left");

    assertEquals("", stuck(alive, alive, dead));
    assertEquals("", stuck(alive, left, left), "the others begin a lineage");
    assertTrue(stuck(alive, replaced).contains("1 of its 2 members are alive (missing: 0c): run"));
    assertTrue(
        stuck(alive, dead, left).contains("1 of its 3 members are alive (missing: n2): run"));
  }

  private static String stuck(ViewMember... members) {
    ViewInfo view = new ViewInfo("a", 1, true, List.of(members));
    return ViewChecks.findStuckView(view).map(Finding::sentence).orElse("");
  }

  @Test
  @Needs("posix")
  void anEmptyDirectoryIsHealthy() {
    assertTrue(levels().stream().noneMatch(level -> level == Finding.Level.WRONG), this::said);
  }

  @Test
  void aDamagedRecordIsWrong() throws Exception {
    Files.writeString(directory.resolve(ClusterFile.NAME), "{");
    assertWrong("cluster.json");
  }

  @Test
  void aFileFromTheFutureIsWrong() throws Exception {
    Path file = Files.writeString(directory.resolve("agent.log"), "");
    Files.setLastModifiedTime(file, FileTime.from(Instant.now().plus(Duration.ofDays(1))));
    assertWrong("agent.log");
  }

  /// Only root can read `lost+found`. The future-dated file makes the test effective as root too.
  @Test
  @Needs("posix")
  void whatTheFileSystemKeepsInTheDirectoryIsSkipped() throws Exception {
    Path kept = Files.createDirectory(directory.resolve("lost+found"));
    Path file = Files.writeString(kept.resolve("#12"), "");
    Files.setLastModifiedTime(file, FileTime.from(Instant.now().plus(Duration.ofDays(1))));
    Files.setPosixFilePermissions(kept, Set.of());

    assertTrue(said().contains("no file in " + directory + " is from the future"), this::said);
  }

  @Test
  void anUnrecordedNodeGetsANote() throws Exception {
    new ClusterFile("dcore", "gossip", List.of(), List.of(), List.of(), 0, "", false)
        .write(directory);
    Files.createDirectories(directory.resolve("guest"));
    Files.writeString(directory.resolve("guest/identity.0"), "");
    Finding last = new DirectoryChecks(directory).check().getLast();
    assertEquals(Finding.Level.NOTE, last.level());
    assertTrue(last.sentence().contains("guest"), last::toString);
  }

  @Test
  void theParentOfAnAgentsDirectoryIsNotCalledHealthy() throws Exception {
    var _ = Node.identity(directory.resolve("a"));

    assertWrong("the agent in " + directory.resolve("a") + " was not checked");
  }

  @Test
  void anAgentThatDiedIsWrongAndOneThatWasStoppedIsNot() throws Exception {
    ClusterFile cluster = ClusterPlan.make(directory, request()).cluster();
    Files.createDirectories(directory.resolve("n2"));
    Files.writeString(directory.resolve("n2/agent.json"), "{}");
    List<Finding> found = new AgentChecks(directory).check(cluster);
    assertEquals(2, found.size(), found::toString);
    assertEquals("n2", found.getFirst().check());
    assertEquals(Finding.Level.WRONG, found.getFirst().level());
  }

  @Test
  void anAgentWhoseIdentityIsDamagedIsWrong() throws Exception {
    ClusterFile cluster = ClusterPlan.make(directory, request()).cluster();
    Path home = Files.createDirectories(directory.resolve("n1"));
    Files.writeString(home.resolve("identity.0"), "damaged");
    Files.writeString(home.resolve("identity.1"), "damaged");
    Finding first = new AgentChecks(directory).check(cluster).getFirst();
    assertEquals(Finding.Level.WRONG, first.level());
    assertTrue(first.sentence().contains(home.toString()), first::toString);
  }

  @Test
  void replicasInTroubleAndVotersThatAreGoneAreWrong() throws Exception {
    List<Finding> found = new ArrayList<>();
    StoreChecks checks = new StoreChecks(found);
    String group =
        """
        {"name": "%s", "commit": %d, "notes": %s, "failing": %s, "stopped": %s,
         "voters": ["n1", "n2", "n3"], "voterIds": ["0a", "0b", "0c"]}
        """;
    checks.replica("n1", GroupStatuses.of(group.formatted("n1", 7, null, null, null)), false);
    checks.replica(
        "n2", GroupStatuses.of(group.formatted("n2", 7, "\"full\"", "\"full\"", null)), false);
    checks.replica(
        "n3", GroupStatuses.of(group.formatted("n3", 9, null, null, "\"damaged\"")), false);
    assertTrue(
        found.getLast().sentence().matches(".*: damaged; .*dcore restore.*"), found::toString);
    BiFunction<String, Boolean, String> remedy = (id, majority) -> id + " " + majority;
    checks.voters(Set.of("0a", "0b", "0c"), Set.of("0a", "0b", "0d"), remedy);

    assertEquals(List.of("n2", "n3", "store"), found.stream().map(Finding::check).toList());
    assertTrue(found.stream().allMatch(each -> each.level() == Finding.Level.WRONG));
    assertTrue(found.getLast().sentence().contains("n3 (0c)"), found::toString);
    assertTrue(found.getLast().sentence().endsWith("0c true"), found::toString);
    checks.voters(Set.of("0a", "0d", "0e"), Set.of("0a", "0d", "0e"), remedy);
    assertTrue(found.getLast().sentence().endsWith("0c false"), found::toString);
    checks.voters(Set.of("0a", "0b", "0c"), Set.of("0a", "0b", "0c"), remedy);
    assertEquals("2 of 3 voters answer, so the store survives no loss", found.getLast().sentence());
  }

  @Test
  void aVoterThatIsNotAliveAddsNoToleranceThoughANewLeaderCountsItAsHeard() throws Exception {
    String follower =
        """
        {"name": "%s", "id": "%s", "votes": true, "mode": "probe", "match": 0, "heardMillis": 5}
        """;
    String leader =
        """
        {"name": "n1", "role": "leader", "leader": "n1", "followers": [%s, %s],
         "voters": ["n1", "n2", "n3"], "voterIds": ["0a", "0b", "0c"]}
        """
            .formatted(follower.formatted("n2", "0b"), follower.formatted("n3", "0c"));
    StoreChecks checks = new StoreChecks(new ArrayList<>());
    checks.replica("n1", GroupStatuses.of(leader), false);
    assertEquals(new Votes(3, 3), checks.votes(Set.of()));

    checks.voters(Set.of(), Set.of("0a", "0c"), (_, _) -> "start it");

    assertEquals(new Votes(3, 2), checks.votes(Set.of()));
  }

  @Test
  void aReplicaThatAFullDiskHasStoppedNeedsNoRestore() throws Exception {
    List<Finding> found = new ArrayList<>();
    String status = "{\"stopped\": \"free some space\", \"diskFull\": true}";
    new StoreChecks(found).replica("n1", GroupStatuses.of(status), false);
    assertTrue(found.getLast().sentence().endsWith(": free some space"), found::toString);
  }

  @Test
  void aVoterThatIsGoneIsStartedReplacedOrRestored() throws Exception {
    ClusterFile three = ClusterPlan.make(directory, request()).cluster();
    String n1 = Node.identity(directory.resolve("n1")).toString();
    String n3 = Node.identity(directory.resolve("n3")).toString();
    ClusterFile two = three.with(three.nodes().subList(0, 2)).withVoters(List.of(n1, n3));
    two.write(directory);
    AgentChecks checks = new AgentChecks(directory);
    checks.check(two);

    assertEquals("start it with `dcore up --detach`", checks.remedy(n1, true, false));
    assertTrue(checks.remedy(n3, true, true).contains("`dcore voters --remove " + n3 + "`"));
    assertTrue(checks.remedy("0c", true, false).contains("run `dcore up --detach` first"));
    assertTrue(checks.remedy("0c", true, true).contains("lost: the new agent with its name"));
    assertTrue(checks.remedy("0c", false, true).contains("dcore restore"));
    assertTrue(checks.remedy("0c", false, true).contains("highest term"));
    assertFalse(checks.remedy("0c", false, false).contains("restore"), "a stopped voter may do");
    assertTrue(new AgentChecks(directory.resolve("n1")).remedy("0c", false, true).contains("each"));
    Finding leftover = new DirectoryChecks(directory).check().getLast();
    assertTrue(leftover.sentence().contains("keep it until"), leftover::toString);
  }

  @Test
  void theDirectoryOfOneAgentIsLookedAt() throws Exception {
    var _ = Node.identity(directory);
    assertTrue(said().contains("no agent is running in"), this::said);
    Files.writeString(
        directory.resolve("agent.json"),
        """
        {"name": "a", "cluster": "dcore", "address": "127.0.0.1:1", "admin": "127.0.0.1:2",
         "pid": 1, "startedAt": "2001-01-01T00:00:00Z"}
        """);
    Dcore.Ended ended = CommandLineTest.run("doctor", "--data-dir", directory.toString());
    assertEquals(1, ended.exitCode(), ended::out);
    String start = "`dcore agent --data-dir " + directory + "`";
    assertTrue(ended.out().contains("a did not shut down cleanly"), ended::out);
    assertTrue(ended.out().contains("start it with " + start), ended::out);
  }

  @Test
  void aStoreThatHasNotBegunIsWrong() throws Exception {
    try (Agent agent =
        Agent.start(
            Node.builder().name("a").expect(3),
            directory,
            NodeBuilder.listenAddress("127.0.0.1:0"))) {
      agent.node().awaitUp(PATIENCE);
      new Dcore(directory)
          .look(
              doctor ->
                  doctor.exitCode() == 1
                      && doctor.out().contains("store has not begun")
                      && !doctor.out().contains("did not return its metrics"),
              "doctor",
              "--data-dir=" + directory);
    }
  }

  @Test
  void aRiskIsNotedOnceHoweverManyAgentsSeeIt() throws Exception {
    List<Finding> found = new ArrayList<>();
    StoreChecks checks = new StoreChecks(found);
    for (String name : List.of("n1", "n2")) {
      String status = "{\"name\": \"%s\", \"risks\": [\"losing the zone b\"]}".formatted(name);
      checks.replica(name, GroupStatuses.of(status), false);
    }

    assertEquals(List.of(Finding.note("store", "losing the zone b")), found);
  }

  @Test
  void aLeaderlessStoreIsReported() throws Exception {
    assertEquals(List.of(), leader("\"n2\""));
    assertTrue(leader("null").getFirst().sentence().contains("the store has no leader"));
  }

  @Test
  void aQuorumPolicyThatStopsWritesIsWrong() throws Exception {
    List<Finding> found = new ArrayList<>();
    new StoreChecks(found)
        .replica(
            "n1",
            GroupStatuses.of(
                """
                {"name": "n1", "commit": 1, "failing": null, "stopped": null, "leader": "n1",
                 "notes": "writes wait: the policy requires voters in 2 zones"}
                """),
            true);

    assertEquals(List.of(Finding.Level.WRONG), found.stream().map(Finding::level).toList());
    assertTrue(found.getFirst().sentence().contains("dcore quorum set none"), found::toString);
  }

  private static List<Finding> leader(String known) throws Exception {
    List<Finding> found = new ArrayList<>();
    StoreChecks checks = new StoreChecks(found);
    checks.replica(
        "n1",
        GroupStatuses.of(
            """
            {"name": "n1", "commit": 1, "notes": null, "failing": null, "stopped": null,
             "leader": %s}
            """
                .formatted(known)),
        false);
    checks.leader();
    return found;
  }

  @Test
  void aDisagreementNamesTheAgentsAndTheMember() {
    MemberInfo alive = row("n2", "alive", 5);
    assertEquals(
        "n1 sees n2 alive in incarnation 5, and n3 sees it dead in incarnation 5",
        ViewChecks.difference("n1", List.of(alive), "n3", List.of(row("n2", "dead", 5))));
    assertEquals(
        "n3 does not know n2, which n1 knows",
        ViewChecks.difference("n1", List.of(alive), "n3", List.of()));
    assertEquals(
        "n1 does not know n2, which n3 knows",
        ViewChecks.difference("n1", List.of(), "n3", List.of(alive)));
  }

  private static MemberInfo row(String name, String state, long incarnation) {
    return new MemberInfo(
        name, "id-" + name, state, "up", "h:1", incarnation, null, null, Map.of(), null);
  }

  private static ClusterPlan.Request request() {
    return new ClusterPlan.Request(2, null, "gossip", null, true, List.of(), List.of());
  }

  private List<Finding.Level> levels() {
    return new DirectoryChecks(directory).check().stream().map(Finding::level).toList();
  }

  private String said() {
    return new DirectoryChecks(directory).check().toString();
  }

  private void assertWrong(String named) {
    assertTrue(
        new DirectoryChecks(directory)
            .check().stream()
                .anyMatch(
                    found ->
                        found.level() == Finding.Level.WRONG && found.sentence().contains(named)),
        this::said);
  }
}
