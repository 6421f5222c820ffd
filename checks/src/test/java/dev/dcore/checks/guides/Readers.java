package dev.dcore.checks.guides;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.chaos.FaultPlan;
import dev.dcore.sim.chaos.FaultSchedule;
import dev.dcore.sim.files.DiskUser;
import dev.dcore.sim.machines.ProgramFaults;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.SimThread;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs some [Subject]s on every member of a simulated cluster, and on a client with a machine of
/// its own. Without subjects it does nothing.
public final class Readers {
  @FunctionalInterface
  public interface Restart {
    void start(String member) throws Exception;
  }

  enum Phase {
    /// Programs repeat their rounds, whatever happens to the cluster.
    FREE,
    /// Each program must complete one more round.
    ROUND,
    VERIFY
  }

  private static final String CLIENT = "client";

  /// Covers a restored store's wait, a visibility timeout and a minute's backoff in a row.
  private static final Duration WAIT_MAX = Duration.ofMinutes(3);

  private static final List<FaultKind> ABSENCES =
      List.of(FaultKind.PAUSE, FaultKind.SUSPEND, FaultKind.DEAF_OR_MUTE);

  /// Longer than a session and a visibility timeout.
  private static final Duration ABSENCE_MAX = Duration.ofSeconds(45);

  private static final Duration POLL = Duration.ofMillis(250);
  private static final int WORK_MILLIS_MAX = 3_000;

  /// Times the number of programs, so that each subject has about one round in two seconds.
  private static final int THINK_MILLIS_MAX = 4_000;

  private static final Duration LONG_OUTAGE = Duration.ofHours(2);

  private final Map<Subject, Guide> guides = new TreeMap<>();
  private final List<Model> models = new ArrayList<>();
  private final Map<String, Reader> running = new TreeMap<>();
  private final Random random;
  private final Path home;
  private final Consumer<String> misled;
  private final Consumer<String> stuck;
  private Phase phase = Phase.FREE;
  private boolean isEstablished;
  private boolean hasConsumers = true;
  private boolean isAbsenceDue;
  private int era;
  private long busyUntilNanos;

  /// @param home the parent of the members' data directories
  /// @param misled is told when a reader sees what its page rules out
  /// @param stuck is told when a reader cannot use its pattern, although the cluster is whole
  public Readers(
      List<Subject> subjects, Path home, Consumer<String> misled, Consumer<String> stuck) {
    long seed = World.current().simulation().seed();
    this.random = new Random(new SplittableRandom(seed).split().nextLong());
    this.home = home;
    this.misled = misled;
    this.stuck = stuck;
    for (Subject subject : subjects) {
      models.add(new Model(this, text -> misled.accept(subject + ": " + text)));
      guides.put(subject, subject.guide.apply(models.getLast()));
    }
  }

  // -------------------------------------------------------------------------------------- Machines

  public boolean exist() {
    return !guides.isEmpty();
  }

  public void configure(NodeBuilder builder) {
    if (exist()) {
      builder.admin();
      guides.values().forEach(guide -> guide.configure(builder));
    }
  }

  public void onStarted(Node node) {
    if (exist()) {
      run(new Reader(this, node.name(), node, MemberNode.of(node).platform()));
    }
  }

  /// Ends the process of a machine, with all its threads.
  public void end(String name) {
    Reader reader = running.remove(name);
    if (reader != null) {
      reader.platform().crash();
    }
  }

  /// Must run on the client's machine.
  private DcoreClient startClient() throws IOException {
    DcoreClient client = DcoreClient.connect(home);
    Platform.current().launched(client::close, client::close);
    run(new Reader(this, CLIENT, client, Platform.current()));
    return client;
  }

  private void run(Reader reader) {
    running.put(reader.name(), reader);
    guides.forEach(
        (subject, guide) -> {
          if (reader.isMember() || guide.runsOnClients()) {
            reader.run(subject, guide);
          }
        });
  }

  // ------------------------------------------------------------------------------------- Operation

  /// Programs are busy after each step of the operator, and slow down while nothing happens.
  public void onStep() {
    busyUntilNanos = Simulated.nanos();
  }

  /// Keeps an outage of hours cheap. The client would retry throughout, and so would the threads
  /// that the simulator leaves to a killed node.
  public void onWait(Duration time) throws InterruptedException {
    if (exist() && time.compareTo(LONG_OUTAGE) > 0) {
      Thread.sleep(Duration.ofMinutes(1));
      end(CLIENT);
      Thread.sleep(Duration.ofMinutes(1));
      Carrier.current().threads().stream()
          .filter(thread -> thread.home() instanceof DiskUser process && !process.isAlive())
          .forEach(SimThread::freeze);
    }
  }

  public void onBackup() {
    ledgers().forEach(Ledger::onBackup);
  }

  public void onRestore() {
    era++;
    ledgers().forEach(Ledger::onRestore);
  }

  public void onMajorityLost() {
    era++;
    ledgers().forEach(Ledger::onMajorityLost);
  }

  /// Lets the simulator's random faults strike all machines, and waits until those run again. The
  /// first program that is at [work][#work] also has a long absence.
  ///
  /// @param restart starts the named member again
  public void sufferFaults(Duration time, Restart restart) throws Exception {
    busyUntilNanos = Simulated.nanos() + time.toNanos();
    for (Reader reader : running()) {
      reader.platform().onReboot(() -> reboot(reader.name(), restart));
    }
    ProgramFaults faults = World.current().programFaults();
    faults.beginFor(time);
    isAbsenceDue = true;
    Thread.sleep(time);
    isAbsenceDue = false;
    faults.end();
    while (!faults.left().isZero()) {
      Thread.sleep(POLL);
    }
    // From now on, a member that stops by itself stays down, and fails the next check.
    running().forEach(reader -> reader.platform().onReboot(null));
  }

  private Void reboot(String name, Restart restart) throws Exception {
    if (name.equals(CLIENT)) {
      var _ = startClient();
    } else {
      restart.start(name);
    }
    return null;
  }

  /// Requires that every program works, and sees what its model expects. The cluster must be whole.
  /// Half of the time, workers and subscribers are then closed until the next check.
  public void check() throws Exception {
    if (!exist()) {
      return;
    }
    if (!running.containsKey(CLIENT)) {
      var _ = Platform.current().launch(CLIENT, home.resolve(CLIENT), this::startClient);
    }
    hasConsumers = true;
    complete(Phase.ROUND);
    complete(Phase.VERIFY);
    ledgers().forEach(Ledger::onChecked);
    isEstablished = true;
    hasConsumers = random.nextBoolean();
    enter(Phase.FREE);
  }

  private void complete(Phase next) throws InterruptedException {
    enter(next);
    long deadlineNanos = Simulated.nanos() + WAIT_MAX.toNanos();
    for (Reader reader : running()) {
      for (Reader.Loop loop : reader.loops()) {
        while (!loop.isDone && Simulated.nanos() < deadlineNanos) {
          Thread.sleep(POLL);
        }
        if (!loop.isDone) {
          fail(loop.subject + ": on " + reader.name() + ", ", loop.failure);
        }
      }
    }
  }

  private void fail(String where, @Nullable Exception failure) {
    String text = where + Objects.requireNonNullElse(failure, "a call does not return");
    if (failure instanceof Guide.Unmet && phase == Phase.VERIFY) {
      misled.accept(where + failure.getMessage());
    } else {
      stuck.accept(text);
    }
    throw new AssertionError(text);
  }

  private void enter(Phase next) {
    phase = next;
    onStep();
    running().forEach(reader -> reader.loops().forEach(Reader.Loop::onPhase));
  }

  private List<Ledger> ledgers() {
    return models.stream().flatMap(model -> model.ledgers().stream()).toList();
  }

  // ------------------------------------------------------------------------------ For the programs

  List<Reader> running() {
    return List.copyOf(running.values());
  }

  Phase phase() {
    return phase;
  }

  boolean isEstablished() {
    return isEstablished;
  }

  boolean hasConsumers() {
    return hasConsumers;
  }

  int era() {
    return era;
  }

  Random random() {
    return random;
  }

  void work() throws InterruptedException {
    if (isAbsenceDue) {
      isAbsenceDue = false;
      beginAbsence(Carrier.current().home().name());
    }
    Thread.sleep(phase == Phase.FREE ? random.nextInt(WORK_MILLIS_MAX) : 0);
  }

  private void beginAbsence(String machine) {
    Simulation simulation = World.current().simulation();
    SimProcess victim =
        simulation.processes().stream().filter(it -> it.name().equals(machine)).findFirst().get();
    FaultKind kind = ABSENCES.get(random.nextInt(ABSENCES.size()));
    long nanos = random.nextLong(ABSENCE_MAX.toNanos() / 5, ABSENCE_MAX.toNanos());
    new FaultSchedule(simulation, FaultPlan.ofConsensus(0, busyUntilNanos))
        .strike(kind, victim, nanos, simulation.choices("absence"));
  }

  Duration thinkTime() {
    if (phase != Phase.FREE) {
      return Duration.ofMillis(random.nextInt(THINK_MILLIS_MAX / 8, THINK_MILLIS_MAX / 2));
    }
    long quietNanos = Math.max(0, Simulated.nanos() - busyUntilNanos);
    return Duration.ofMillis(random.nextInt(THINK_MILLIS_MAX * running.size()))
        .plusNanos(quietNanos / 2);
  }
}
