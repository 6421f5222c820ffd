package dev.dcore.checks.operator;

import static dev.dcore.checks.operator.Judge.await;

import dev.dcore.checks.guides.Readers;
import dev.dcore.checks.operator.Complaint.Kind;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.service.Trial;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Performs an operator's steps in virtual time, until the first complaint. The only faults are
/// those of the steps.
final class Rehearsal {
  /// How often each member is used during a wait.
  private static final int USES_PER_WAIT = 3;

  private final Simulation simulation;
  private final List<Step> begun;
  private final @Nullable Consumer<String> diary;
  private final Inventory inventory;
  private final Users users;
  private final Readers readers;
  private final Members members;
  private final Judge judge;
  private List<String> backedUp = List.of();

  private Rehearsal(
      Layout layout,
      Simulation simulation,
      List<Step> begun,
      BiConsumer<Kind, String> complain,
      @Nullable Consumer<String> diary)
      throws IOException {
    this.simulation = simulation;
    this.begun = begun;
    this.diary = diary;
    inventory = new Inventory(layout);
    users = new Users(complain);
    if (diary != null) {
      simulation.observe(Observer.both(simulation.observer(), new FaultNotes()));
    }
    Path home = Files.createTempDirectory("operator");
    readers =
        new Readers(
            layout.guides(),
            home,
            text -> complain.accept(Kind.MISLED, text),
            text -> complain.accept(Kind.STUCK, text));
    members = new Members(layout, simulation, home, users, readers, this::onEvent);
    judge = new Judge(inventory, members, users, complain);
  }

  /// @param operator calls [#attempt] for each step
  /// @param diary receives the steps and the members' notable events
  static Optional<Complaint> run(
      Layout layout,
      long schedule,
      Consumer<Rehearsal> operator,
      @Nullable Consumer<String> diary) {
    List<Step> begun = new ArrayList<>();
    List<Complaint> complaints = new ArrayList<>();
    BiConsumer<Kind, String> complain =
        (kind, text) -> {
          complaints.add(new Complaint(kind, text, new Plan(layout, begun), schedule));
          if (diary != null) {
            diary.accept("COMPLAINT " + text);
          }
        };
    AtomicReference<Simulation> simulation = new AtomicReference<>();
    FaultChoice none = new FaultChoice(List.of(), FaultChoice.Strength.NONE);
    FaultChoice faults = layout.guides().isEmpty() ? none : FaultChoice.DRAWN;
    Simulated.Outcome outcome =
        Simulated.attempt(
            new Trial(schedule, 0, faults, simulation::set),
            () -> new Rehearsal(layout, simulation.get(), begun, complain, diary).host(operator));
    if (!outcome.why().isEmpty()) {
      complain.accept(Kind.FAILURE, outcome.why());
      if (diary != null) {
        diary.accept(outcome.details());
      }
    }
    return complaints.stream().findFirst();
  }

  Inventory inventory() {
    return inventory;
  }

  /// Performs as much of a step as the [Inventory] allows, and returns whether that is anything.
  boolean attempt(Step wish) {
    Step step = inventory.allowed(wish).orElse(null);
    if (step == null) {
      return false;
    }
    begun.add(step);
    note("> " + step);
    try {
      perform(step);
    } catch (Exception e) {
      throw new IllegalStateException("the step `" + step + "` fails with " + e, e);
    }
    return true;
  }

  /// The last step is the one that judges, so a plan that skips it would pass in vain.
  void replay(List<Step> steps) {
    steps.subList(0, steps.size() - 1).forEach(this::attempt);
    if (!attempt(steps.getLast())) {
      throw new IllegalArgumentException("the last step is not allowed: " + steps.getLast());
    }
  }

  private void host(Consumer<Rehearsal> operator) throws Exception {
    start(inventory.voters());
    operator.accept(this);
    members.running().forEach(node -> members.crash(node.name()));
  }

  private void perform(Step step) throws Exception {
    List<String> names = step.words();
    List<String> served = inventory.served();
    inventory.begin(step);
    readers.onStep();
    switch (step.verb()) {
      case ADD -> start(List.of(step.machine().name()));
      case START -> start(names);
      case STOP -> members.stop(names);
      case CRASH -> names.forEach(members::crash);
      case DELETE -> members.delete(names);
      case DESTROY -> loseMajority();
      case MARK -> {}
      case CUT -> members.cut(names);
      case HEAL -> members.heal();
      case WAIT -> pass(Duration.ofSeconds(step.seconds()));
      case READY -> awaitReady(names);
      case FAULTS -> suffer(Duration.ofSeconds(step.seconds()));
      case CHECK -> check();
      case VOTERS -> changeVoters(served);
      case WRITE_OFF -> writeOff(members.running().getLast(), members.deletedOr(_ -> false));
      case TAKE_OVER -> takeOver(members.node(names.getFirst()));
      case BACKUP -> backUp();
      case RESTORE -> restore();
    }
    members.seeds(inventory.seeds());
    if (step.verb() == Step.Verb.STOP || step.verb() == Step.Verb.CRASH) {
      use();
    }
  }

  private void start(List<String> names) throws Exception {
    members.seeds(inventory.seeds());
    for (String name : names) {
      members.start(inventory.machine(name), inventory.configured());
    }
  }

  private void pass(Duration time) throws InterruptedException {
    readers.onWait(time);
    for (int i = 0; i < USES_PER_WAIT; i++) {
      use();
      Thread.sleep(time.dividedBy(USES_PER_WAIT));
    }
  }

  private void suffer(Duration time) throws Exception {
    readers.sufferFaults(
        time, name -> members.start(inventory.machine(name), inventory.configured()));
  }

  private void check() throws Exception {
    if (!inventory.isPartitioned()) {
      readers.check();
    }
    judge.check();
  }

  /// Uses every member, without waiting for the outcomes.
  private void use() {
    for (Node node : members.running()) {
      var _ = users.write(node);
      var _ = users.update(node);
    }
  }

  private void awaitReady(List<String> names) throws Exception {
    for (String name : names) {
      judge.awaitReady(members.node(name));
      judge.checkVoters(List.of(name));
    }
  }

  /// The change must succeed if the store works on all new voters. Otherwise the operator goes on
  /// without waiting for it.
  private void changeVoters(List<String> served) throws Exception {
    List<String> wanted = inventory.proposed();
    Node node = members.node(wanted.stream().filter(inventory::runs).findFirst().orElseThrow());
    if (served.containsAll(wanted)) {
      judge.eventually(Kind.FAILURE, node, () -> await(requestChange(node, wanted)));
      inventory.onVoters(wanted);
    } else {
      var _ = requestChange(node, wanted);
    }
  }

  private CompletableFuture<Void> requestChange(Node node, List<String> wanted) {
    List<NodeId> ids = wanted.stream().map(members::id).toList();
    Group group = node.group().orElseThrow();
    return Users.catchUp(node)
        .thenCompose(_ -> group.status())
        .thenCompose(
            status -> {
              List<NodeId> old = status.raft().configuration().all();
              List<NodeId> add = ids.stream().filter(id -> !old.contains(id)).toList();
              List<NodeId> remove = old.stream().filter(id -> !ids.contains(id)).toList();
              return add.isEmpty() && remove.isEmpty()
                  ? CompletableFuture.completedFuture(null)
                  : group.changeVoters(add, remove);
            });
  }

  private void writeOff(Node node, List<NodeId> gone) throws Exception {
    for (NodeId id : gone) {
      // The node may have forgotten the member, or may not know yet that it is dead.
      await(node.writeOff(id.toString()).exceptionally(_ -> null));
    }
  }

  /// Voters that stop gracefully first pass everything on to the running replicas.
  private void loseMajority() throws IOException {
    if (!inventory.isCalm()) {
      users.onMajorityLost();
      readers.onMajorityLost();
    }
    deleteStoppedVoters();
  }

  private void deleteStoppedVoters() throws IOException {
    List<String> stopped =
        inventory.names(name -> inventory.voters().contains(name) && !inventory.runs(name));
    inventory.delete(stopped);
    members.delete(stopped);
  }

  /// While the voters' disks exist, the operator writes nobody off, and the product must refuse if
  /// a takeover could do harm. Otherwise it writes off whatever does not run, and the takeover must
  /// succeed unless members are cut off.
  private void takeOver(Node node) throws Exception {
    if (inventory.voters().stream().anyMatch(name -> inventory.runs(name) && hasLeft(node, name))) {
      note("not asked, because it would write off a voter that has restarted");
      return;
    }
    if (inventory.hasLostMajority() && !inventory.isPartitioned()) {
      judge.eventually(Kind.NO_STORE, node, () -> requestTakeOver(node));
    } else {
      try {
        requestTakeOver(node);
      } catch (ExecutionException refused) {
        note("refused: " + refused.getMessage());
        return;
      }
    }
    deleteStoppedVoters(); // The manual forbids starting them again.
    inventory.onTakenOver(judge.votersSeenBy(node));
    note("the voters are " + inventory.voters());
  }

  private static boolean hasLeft(Node node, String name) {
    return node.members().stream()
        .anyMatch(it -> it.name().equals(name) && it.state() == MemberState.LEFT);
  }

  private Void requestTakeOver(Node node) throws Exception {
    if (inventory.hasLostMajority()) {
      writeOff(node, members.deletedOr(name -> !inventory.runs(name)));
    }
    return await(node.group().orElseThrow().takeOver());
  }

  private void backUp() throws Exception {
    Node node =
        members.node(inventory.served().stream().filter(inventory::hasDisk).findFirst().get());
    backedUp = users.written();
    readers.onBackup();
    judge.eventually(Kind.NO_STORE, node, () -> await(Users.catchUp(node)));
    try (OutputStream out = Files.newOutputStream(members.backupFile())) {
      var _ = node.group().orElseThrow().backup(out);
    }
  }

  private void restore() throws Exception {
    List<String> voters = inventory.voters();
    members.stop(members.running().stream().map(Node::name).filter(voters::contains).toList());
    users.onRestore(backedUp);
    readers.onRestore();
    Group.restore(
        members.backupFile(),
        voters.stream().map(members::directory).toList(),
        voters.stream().map(members::id).toList());
    start(voters);
  }

  private void onEvent(String member, TraceEvent event) {
    boolean isWarning = event.level() == TraceEvent.Level.WARNING;
    if (diary != null && (isWarning || event.level() == TraceEvent.Level.NOTABLE)) {
      note("  " + member + (isWarning ? " WARNS " : " ") + event);
    }
  }

  private final class FaultNotes implements Observer {
    @Override
    public void struck(Fault fault) {
      note("! " + fault.words() + " for " + fault.nanos() / 1_000_000 + " ms");
    }
  }

  private void note(String text) {
    if (diary != null) {
      diary.accept(
          "%9.3f %s".formatted(simulation.queue().nowNanos() / 1e9, simulation.named(text)));
    }
  }
}
