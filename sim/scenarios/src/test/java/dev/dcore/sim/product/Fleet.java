package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.Dcore;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Security;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.persistence.SimDisk;
import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// The machines of one cluster in a [Year]. A new machine has a new name, an empty disk and a
/// certificate, and its seeds are the members that are running.
final class Fleet {
  /// The label of every fleet. They also share a CA, so only their cluster ids keep them apart.
  private static final String LABEL = "dcore";

  private static final Duration GRACE = Duration.ofSeconds(2);

  /// How long former members stay listed: longer than any process but the [Role#VETERAN] runs.
  static final Duration LISTED = Year.DAY.multipliedBy(3).dividedBy(2);

  enum Role {
    /// A lasting member, which holds the CA key.
    AGENT,
    /// A temporary member, which the next deployment replaces.
    INSTANCE,
    /// A temporary member that is never restarted, so that leaks accumulate in its heap and files.
    /// It lists former members for longer, or it would reap them on behalf of all others.
    VETERAN
  }

  /// Adds the programs that a node runs.
  interface Programs {
    void install(Role role, Incarnation incarnation, NodeBuilder node);
  }

  private final String name;
  private final int voters;
  private final Path authority;
  private final RunState runState;
  private final Programs programs;
  private final Map<Incarnation, Role> running = new LinkedHashMap<>();

  /// When each machine that is not running stopped.
  private final Map<String, Long> stoppedNanos = new TreeMap<>();

  private int starts;
  private int longestList;

  Fleet(String name, int voters, Path authority, RunState runState, Programs programs)
      throws IOException {
    this.name = name;
    this.voters = voters;
    this.authority = authority;
    this.runState = runState;
    this.programs = programs;
    if (!Authority.isIn(authority)) {
      Credentials.makeAuthority(authority, LABEL);
    }
  }

  void bootstrap() throws Exception {
    for (int i = 0; i < voters; i++) {
      launch(provision(Role.AGENT), Role.AGENT, 0);
    }
    for (Incarnation each : running()) {
      awaitReady(each);
    }
  }

  /// Starts a new machine, and waits until it can use the store.
  ///
  /// @param port 0 for one that has never been used
  Incarnation add(Role role, int port) throws Exception {
    return awaitReady(launch(provision(role), role, port));
  }

  void restart(Incarnation agent, boolean crashes) throws Exception {
    int port = stop(agent, crashes);
    awaitReady(launch(agent.name, Role.AGENT, port));
  }

  static void moveVotes(List<Incarnation> from, List<Incarnation> to) throws InterruptedException {
    Group group = to.getFirst().node().group().orElseThrow();
    Eventually.retry(
        "the votes cannot be moved",
        () -> Dcore.await(group.changeVoters(ids(to), ids(from)).thenApply(_ -> true)));
  }

  private static List<NodeId> ids(List<Incarnation> members) {
    return members.stream().map(each -> each.node().members().getFirst().id()).toList();
  }

  /// Stops a machine for good, and returns its port.
  int remove(Incarnation member, boolean crashes) {
    SimDisk disk = disk(member);
    int port = stop(member, crashes);
    runState.loseFiles(member.name);
    disk.wipe();
    return port;
  }

  /// The running members, in the order of their starts.
  List<Incarnation> running() {
    return List.copyOf(running.keySet());
  }

  List<Incarnation> running(Role role) {
    return running().stream().filter(each -> running.get(each) == role).toList();
  }

  static SimDisk disk(Incarnation member) {
    return World.current().simulation().processes().stream()
        .filter(each -> each.name().equals(member.name))
        .findFirst()
        .orElseThrow()
        .disk();
  }

  /// Checks that no member lists a stranger, or a former member that is overdue for reaping.
  void checkMemberLists() {
    long now = Simulated.nanos();
    for (Incarnation each : running()) {
      check(each.isRunning(), "%s has stopped: %s", each, each.node().phaseDetail());
      List<Member> members = each.node().members();
      longestList = Math.max(longestList, members.size());
      for (Member member : members) {
        check(
            member.name().startsWith(name), "%s lists %s of another cluster", each, member.name());
        Duration gone = Duration.ofNanos(now - stoppedNanos.getOrDefault(member.name(), now));
        check(
            running.get(each) == Role.VETERAN || gone.compareTo(LISTED.multipliedBy(2)) < 0,
            "%s has not reaped %s after %d s",
            each,
            member.name(),
            gone.toSeconds());
      }
    }
  }

  /// The length of the longest member list that [#checkMemberLists] has seen.
  int longestList() {
    return longestList;
  }

  /// Simulated streams have no TLS handshake, so an expired certificate would go unnoticed.
  void checkCertificates() throws NodeFailed {
    List<Security.Certificate> all = running().getFirst().node().security().certificates();
    for (Incarnation each : running()) {
      check(
          all.stream()
              .anyMatch(it -> it.member().equals(each.name) && it.ends().isAfter(Instant.now())),
          "%s has no valid certificate",
          each);
    }
  }

  /// Describes the difference between the voters and the running agents, if there is one.
  Optional<String> findMisplacedVote() throws DcoreException, InterruptedException {
    List<Incarnation> agents = running(Role.AGENT);
    Group group = agents.getFirst().node().group().orElseThrow();
    var actual = new TreeSet<>(Dcore.await(group.status()).raft().configuration().all());
    var expected = new TreeSet<>(ids(agents));
    return actual.equals(expected)
        ? Optional.empty()
        : Optional.of(actual + " vote instead of " + expected);
  }

  private String provision(Role role) throws IOException {
    String member =
        String.format(Locale.ROOT, "%s-%s-%04d", name, role, starts).toLowerCase(Locale.ROOT);
    Path directory = authority.resolveSibling(member);
    Path credentials = directory.resolve(Credentials.DIRECTORY);
    Credentials.issue(
        authority, new Peer(LABEL, member, Node.identity(directory)), List.of(), credentials);
    if (role == Role.AGENT) {
      Authority.load(authority).copyTo(credentials);
    }
    return member;
  }

  private Incarnation launch(String member, Role role, int port) throws Exception {
    long listedNanos = LISTED.toNanos() * (role == Role.VETERAN ? 3 : 1);
    NodeBuilder node =
        Node.builder()
            .name(member)
            .dataDirectory(authority.resolveSibling(member))
            .bind("127.0.0.1:" + port)
            .expect(voters)
            .electionTimeout(Duration.ofSeconds(voters > 1 ? 2 : 10)) // Heartbeats cost CPU time.
            .history(Year.HISTORY)
            .stopTimeout(Deployment.STOP_TIMEOUT)
            .swim(SwimConfig.DEFAULT.keepingGoneMembers(listedNanos, listedNanos));
    running().forEach(each -> node.seeds(each.node().address().toString()));
    Incarnation incarnation = new Incarnation(member, ++starts);
    if (role == Role.AGENT) {
      node.lasting();
    } else {
      incarnation.temporary = true;
      node.temporary(GRACE);
    }
    programs.install(role, incarnation, node);
    incarnation.started(node.start());
    running.put(incarnation, role);
    stoppedNanos.remove(member);
    return incarnation;
  }

  private static Incarnation awaitReady(Incarnation member) throws InterruptedException {
    Eventually.retry(
        member + " cannot use the store",
        () -> member.node().awaitUp(Year.DAY).keyValues().get("ready"));
    return member;
  }

  private int stop(Incarnation member, boolean crashes) {
    Node node = member.node();
    if (crashes) {
      runState.recordDisturbance();
    } else {
      Deployment.close(runState, member);
    }
    MemberNode.of(node).platform().crash();
    running.remove(member);
    stoppedNanos.put(member.name, Simulated.nanos());
    member.forgetNode();
    return node.address().port();
  }
}
