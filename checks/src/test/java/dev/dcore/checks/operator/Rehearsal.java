package dev.dcore.checks.operator;

import dev.dcore.checks.operator.Complaint.Kind;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.service.Trial;
import java.io.OutputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Performs a plan in virtual time, on the release that is on the class path, and collects the
/// complaints. The only faults are those of the plan.
final class Rehearsal {
  /// How long users wait for a cluster in which everything runs.
  private static final Duration RETURN_MAX = Duration.ofMinutes(2);

  /// How long users wait for a failover.
  private static final Duration FAILOVER_MAX = Duration.ofSeconds(30);

  /// Longer than the lease of a lock, as the manual asks.
  private static final Duration RESTORE_PAUSE = Duration.ofSeconds(15);

  /// How often each member is used during a wait.
  private static final int USES_PER_WAIT = 3;

  @FunctionalInterface
  private interface Attempt {
    void run() throws Exception;
  }

  private final Plan plan;
  private final @Nullable Consumer<String> diary;
  private final Inventory inventory;
  private final List<Complaint> complaints = new ArrayList<>();
  private final Users users = new Users(this::complain);
  private @Nullable Simulation simulation;
  private @Nullable Members members;
  private int begun;
  private List<String> backedUp = List.of();

  /// The voters that the operator saw last, the longest-serving first.
  private final Set<String> seniority = new LinkedHashSet<>();

  /// Whether a member has warned of the majority's end since the last check.
  private boolean warned;

  /// Whether a restore has yet to be checked.
  private boolean restored;

  private Rehearsal(Plan plan, @Nullable Consumer<String> diary) {
    this.plan = plan;
    this.diary = diary;
    this.inventory = new Inventory(plan.layout());
  }

  /// @param schedule the seed of the nodes' ids, and of the delays of threads, messages and disks
  /// @param diary receives the steps and the members' notable events
  static List<Complaint> run(Plan plan, long schedule, @Nullable Consumer<String> diary) {
    Rehearsal rehearsal = new Rehearsal(plan, diary);
    FaultChoice none = new FaultChoice(List.of(), FaultChoice.Strength.NONE);
    Simulated.Outcome outcome =
        Simulated.attempt(
            new Trial(schedule, 0, none, run -> rehearsal.simulation = run), rehearsal::perform);
    if (!outcome.why().isEmpty()) {
      rehearsal.complain(Kind.FAILURE, outcome.why());
      rehearsal.note(outcome.details());
    }
    return List.copyOf(rehearsal.complaints);
  }

  private void perform() throws Exception {
    members = new Members(plan.layout(), Objects.requireNonNull(simulation), users, this::onEvent);
    start(names(plan.layout().founders()));
    check();
    for (Step step : plan.steps()) {
      if (hasEnded()) {
        break;
      }
      begun++;
      note("> " + step);
      perform(step);
    }
    members().running().forEach(node -> members().crash(node.name()));
  }

  private void perform(Step step) throws Exception {
    if (step.verb() == Step.Verb.CHECK) {
      check(); // A check is judged by the promises that held before it.
    }
    if (!inventory.take(step).filter(step::equals).isPresent()) {
      throw new IllegalArgumentException("a careful operator would not " + step);
    }
    switch (step.verb()) {
      case ADD -> start(List.of(step.machine().name()));
      case START -> start(step.words());
      case STOP -> members().stop(step.words());
      case CRASH -> step.words().forEach(members()::crash);
      case DELETE -> members().delete(step.words());
      case CUT -> members().cut(step.words());
      case HEAL -> members().heal();
      case WAIT -> pass(Duration.ofSeconds(step.seconds()));
      case OUTAGE -> outage(step.words().getFirst());
      case TAKE_OVER -> takeOver();
      case BACKUP -> backUp();
      case RESTORE -> restore();
      case MARK, CHECK -> {}
    }
    if (step.verb() == Step.Verb.STOP || step.verb() == Step.Verb.CRASH) {
      use();
    }
  }

  private void start(List<String> names) throws Exception {
    for (String name : names) {
      members().start(inventory.machine(name), inventory.seeds());
    }
  }

  private void pass(Duration time) throws InterruptedException {
    for (int i = 0; i < USES_PER_WAIT; i++) {
      use();
      Thread.sleep(time.dividedBy(USES_PER_WAIT));
    }
  }

  /// Uses every member, without waiting for the outcomes.
  private void use() {
    for (Node node : members().running()) {
      var _ = users.write(node);
      if (!isOwnMajority(node)) {
        var _ = users.update(node);
      }
    }
  }

  /// A member that expects no other cannot know of any until it has joined, as the manual says.
  private boolean isOwnMajority(Node node) {
    return plan.layout().expect() == 1 && node.members().size() == 1 && node.phase() != Phase.UP;
  }

  // ---------------------------------------------------------------------------------------- Checks

  private void check() throws Exception {
    restartStrays();
    List<String> failures = failuresOfStore();
    if (failures.size() == members().running().size() && warned && inventory.mayLackVotes()) {
      complain(Kind.NEEDS_TAKE_OVER, failures.getFirst());
      takeOver();
      failures = failuresOfStore();
    }
    if (!failures.isEmpty()) {
      boolean all = failures.size() == members().running().size();
      complain(all ? Kind.NO_STORE : Kind.LEFT_OUT, failures.getFirst());
    }
    if (!hasEnded()) {
      checkUpdates();
      note("the voters are " + readVoters());
    }
    warned = false;
    restored = false;
  }

  /// A new member whose seeds were deleted before it could join knows nobody, and nobody knows it.
  /// Its error says to restart it with other seeds.
  private void restartStrays() throws Exception {
    List<Machine> existing = inventory.machines(_ -> true);
    List<String> strays =
        members().running().stream()
            .filter(node -> node.members().size() == 1 && node.phase() != Phase.UP)
            .map(Node::name)
            .filter(name -> members().hasLostAllSeeds(name, existing))
            .toList();
    members().stop(strays);
    start(strays);
  }

  /// Returns a line for each member that cannot use the store.
  private List<String> failuresOfStore() throws InterruptedException {
    long deadline = deadline(RETURN_MAX);
    List<String> failures = new ArrayList<>();
    for (Node node : members().running()) {
      String failure = retry(deadline, () -> checkStore(node));
      if (failure != null) {
        failures.add(node.name() + ": " + failure);
      }
    }
    return failures;
  }

  private void checkStore(Node node) throws Exception {
    await(users.write(node));
    await(Users.catchUp(node));
    List<String> missing = users.missingWrites(node);
    if (!missing.isEmpty()) {
      complain(Kind.LOST_WRITE, lacks(node, missing));
    }
  }

  private void checkUpdates() throws Exception {
    long deadline = deadline(RETURN_MAX);
    List<String> expected = users.added();
    for (Node node : members().running()) {
      String failure = retry(deadline, () -> requireUpdates(node, expected));
      if (failure != null) {
        complain(Kind.LOST_UPDATE, failure);
        users.forget(expected);
        return;
      }
    }
    // Without marks, members that have vanished count in quorums until they are written off.
    for (Node node : inventory.isCertain() ? members().running() : List.<Node>of()) {
      String failure = retry(deadline, () -> await(users.update(node)));
      if (failure != null && writeOffLostSuccessor(node)) {
        deadline = deadline(RETURN_MAX);
        failure = retry(deadline, () -> await(users.update(node)));
      }
      if (failure != null) {
        complain(Kind.NO_QUORUM, node.name() + ": " + failure);
        return;
      }
    }
  }

  private static void requireUpdates(Node node, List<String> expected) throws Exception {
    List<String> missing = Users.missingUpdates(node, expected);
    if (!missing.isEmpty()) {
      throw new IllegalStateException(lacks(node, missing));
    }
  }

  private static String lacks(Node node, List<String> missing) {
    return "%s lacks %d, such as %s".formatted(node.name(), missing.size(), missing.getFirst());
  }

  private void outage(String zone) throws Exception {
    List<String> voters = readVoters();
    List<String> lost = names(inventory.machines(each -> each.zone().equals(zone)));
    Node survivor =
        servers().stream().filter(node -> !lost.contains(node.name())).findFirst().orElseThrow();
    members().cut(lost);
    if (retry(deadline(FAILOVER_MAX), () -> await(users.write(survivor))) != null) {
      complain(Kind.ZONE_NEEDED, "no write succeeds without " + lost + ", of the voters " + voters);
    }
    members().heal();
    check();
  }

  // ------------------------------------------------------------------------------------ Procedures

  private void takeOver() throws Exception {
    Node survivor = servers().getLast();
    boolean hasCommand =
        Stream.of(Group.class.getMethods()).anyMatch(it -> it.getName().equals("takeOver"));
    if (retry(deadline(FAILOVER_MAX), () -> await(users.write(survivor))) == null) {
      if (hasCommand && !inventory.isMarked()) {
        writeOffReplacedVoters(survivor);
      }
      return;
    }
    if (!hasCommand) {
      complain(Kind.NO_STORE, "the store has stopped, and this release cannot take it over");
      return;
    }
    if (!warned) {
      complain(Kind.NO_WARNING, "the store has stopped, and nobody has logged majority-ends");
    }
    String failure = retry(deadline(FAILOVER_MAX), () -> takeOverOn(survivor));
    if (failure != null) {
      complain(Kind.NO_STORE, "the take-over fails: " + failure);
    }
  }

  /// Unmarked servers keep their votes beside their successors. If the store runs on without them,
  /// the takeover's refusal says to write them off.
  private void writeOffReplacedVoters(Node survivor) throws Exception {
    List<String> replaced = new ArrayList<>(readVoters());
    replaced.retainAll(names(inventory.machines(Machine::isServer)));
    replaced.removeAll(names(inventory.servers()));
    for (String name : replaced) {
      var _ = retry(deadline(FAILOVER_MAX), () -> await(survivor.writeOff(name)));
    }
    // The manual says to keep their disks until the leader has moved the votes.
    for (int second = 0; second < 10 && !Collections.disjoint(readVoters(), replaced); second++) {
      pass(Duration.ofSeconds(1));
    }
  }

  /// While replaced servers could still return, a restarted server cannot catch up without a server
  /// that was lost meanwhile. The manual says to write off the lost server.
  ///
  /// @return whether the plan has led to this case
  private boolean writeOffLostSuccessor(Node survivor) throws Exception {
    List<String> lost = inventory.lostBesideReplacedServers();
    List<Member> dead =
        survivor.members().stream()
            .filter(each -> each.state() == MemberState.DEAD && lost.contains(each.name()))
            .toList();
    for (Member member : dead) {
      await(survivor.writeOff(member.id().toString()));
    }
    return !dead.isEmpty();
  }

  /// The takeover's refusal says to write off the voters that crashed, or that are no longer
  /// listed.
  private void takeOverOn(Node survivor) throws Exception {
    try {
      await(survivor.group().orElseThrow().takeOver());
    } catch (Exception refused) {
      writeOffAsAdvised(String.valueOf(refused.getMessage()), survivor);
      await(survivor.group().orElseThrow().takeOver());
    }
  }

  private void writeOffAsAdvised(String refusal, Node survivor) throws Exception {
    for (Node server : refusal.contains("write-off") ? servers() : List.<Node>of()) {
      for (NodeId voter :
          await(server.group().orElseThrow().status()).raft().configuration().all()) {
        if (server.members().stream().noneMatch(member -> member.id().equals(voter))) {
          await(server.writeOff(voter.toString()));
        }
      }
    }
    for (Member member : survivor.members()) {
      if (member.state() == MemberState.DEAD) {
        await(survivor.writeOff(member.id().toString()));
      }
    }
  }

  private void backUp() throws Exception {
    Node server = servers().getFirst();
    backedUp = users.written();
    String failure = retry(deadline(FAILOVER_MAX), () -> await(Users.catchUp(server)));
    if (failure != null) {
      complain(Kind.NO_STORE, server.name() + ": " + failure);
    }
    try (OutputStream out = Files.newOutputStream(members().backupFile())) {
      var _ = server.group().orElseThrow().backup(out);
    }
  }

  /// Restores the servers, while embedded members keep running. If the other members may get most
  /// votes, they are all stopped, and start with empty directories.
  private void restore() throws Exception {
    List<String> servers = names(inventory.servers());
    List<String> voters = readVoters();
    // Without marks, only the founders keep their votes when they stop.
    long kept = inventory.isMarked() ? voters.size() : plan.layout().expect();
    boolean outvoted =
        2 * seniority.stream().limit(kept).filter(servers::contains).count() < voters.size();
    List<String> others =
        names(inventory.machines(each -> inventory.runs(each) && (outvoted || each.agent())))
            .stream()
            .filter(name -> !servers.contains(name))
            .toList();
    List<NodeId> ids = servers().stream().map(Members::idOf).toList();
    members().stop(Stream.concat(servers.stream(), others.stream()).toList());
    users.onRestore(backedUp);
    restored = true;
    Group.restore(members().backupFile(), servers.stream().map(members()::directory).toList(), ids);
    members().delete(outvoted ? others : List.of());
    pass(RESTORE_PAUSE);
    start(servers);
    start(others);
    forceAbsentToLeave();
  }

  /// A restored store waits for every member that has not left, and its error says so.
  private void forceAbsentToLeave() throws Exception {
    List<NodeId> running = members().running().stream().map(Members::idOf).toList();
    for (Node server : servers()) {
      for (Member member : server.members()) {
        if (member.state() != MemberState.LEFT && !running.contains(member.id())) {
          var _ = await(server.forceLeave(member.id().toString()));
        }
      }
    }
  }

  // --------------------------------------------------------------------------------------- Helpers

  private void complain(Kind kind, String text) {
    boolean certain =
        switch (kind) {
          case NO_STORE, LOST_WRITE -> inventory.isCertain() || restored;
          case LOST_UPDATE, NO_QUORUM -> inventory.isCertain();
          case NEEDS_TAKE_OVER -> false;
          case ZONE_NEEDED -> inventory.isMarked();
          case LEFT_OUT, TWO_STORES, TWO_HOLDERS, NO_WARNING, FAILURE -> true;
        };
    if (!hasEnded()) {
      complaints.add(new Complaint(kind, begun, certain, text));
      note(kind + ": " + text);
    }
  }

  private boolean hasEnded() {
    return complaints.stream().anyMatch(each -> each.kind().endsRun());
  }

  private void onEvent(String member, TraceEvent event) {
    boolean isWarning = event.level() == TraceEvent.Level.WARNING;
    warned |= isWarning && event.name().equals("majority-ends");
    if (diary != null && (isWarning || event.level() == TraceEvent.Level.NOTABLE)) {
      note("  " + member + (isWarning ? " WARNS " : " ") + event);
    }
  }

  private void note(String text) {
    if (diary != null && simulation != null) {
      diary.accept(
          "%9.3f %s".formatted(simulation.queue().nowNanos() / 1e9, simulation.named(text)));
    }
  }

  /// Returns the current voters, and updates the [#seniority] from them.
  private List<String> readVoters() throws Exception {
    var status = await(servers().getFirst().group().orElseThrow().status());
    List<String> voters =
        status.raft().configuration().all().stream().map(members()::nameOf).sorted().toList();
    seniority.addAll(names(inventory.servers()));
    seniority.addAll(voters);
    seniority.retainAll(voters);
    return voters;
  }

  private List<Node> servers() {
    return names(inventory.servers()).stream().map(members()::node).toList();
  }

  private Members members() {
    return Objects.requireNonNull(members);
  }

  private static List<String> names(List<Machine> machines) {
    return machines.stream().map(Machine::name).toList();
  }

  private static long deadline(Duration time) {
    return Simulated.nanos() + time.toNanos();
  }

  /// Makes at least one attempt, and returns why the last one failed, or null if one succeeded.
  private static @Nullable String retry(long deadlineNanos, Attempt attempt)
      throws InterruptedException {
    while (true) {
      try {
        attempt.run();
        return null;
      } catch (Exception e) {
        if (Simulated.nanos() >= deadlineNanos) {
          return String.valueOf(e.getMessage());
        }
      }
      Thread.sleep(Duration.ofSeconds(1));
    }
  }

  private static <T> T await(CompletableFuture<T> future) throws Exception {
    return future.get(RETURN_MAX.toSeconds(), TimeUnit.SECONDS);
  }
}
