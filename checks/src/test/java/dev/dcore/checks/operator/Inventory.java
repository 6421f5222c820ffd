package dev.dcore.checks.operator;

import dev.dcore.checks.operator.Machine.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// What the operator knows from its own steps: which machines exist and run, what it may do next,
/// and what the product then promises. It never asks the product.
///
/// Members may start, stop and crash in any order, and all disks but the servers' may vanish. A
/// server's disk may be deleted once the server is *relieved*: it stopped gracefully in a ready
/// cluster, and enough lasting servers remained, or enough others took over. Any other deletion is
/// a *loss*, and only a minority of `expect` may be lost until the cluster has recovered.
final class Inventory {
  /// An absent voter is replaced after five minutes, by a learner that has kept up for 30 seconds.
  static final int RECOVERY_SECONDS = 360;

  /// How long a ready successor may take to get its vote, if no graceful stop hurries it.
  private static final int SUCCESSION_SECONDS = 45;

  private enum State {
    RUNNING,
    /// It crashed, or it stopped while the others may not have listened.
    DOWN,
    LEFT,
    RELIEVED
  }

  private final Layout layout;
  private final Map<String, Machine> machines = new LinkedHashMap<>();
  private final Map<String, State> states = new TreeMap<>();

  /// How many servers the cluster needs: as many as it expects, or as were restored.
  private int founders;

  /// The losses from which the cluster has not recovered, and how many of them were servers that
  /// had left and have no successor yet, or have one.
  private int losses;

  private int vacancies;
  private int successions;

  /// Whether a lost server was lasting. Only a lasting successor takes its vote at once.
  private boolean lastingLost;

  /// Whether a successor is ready, but has not had [#SUCCESSION_SECONDS].
  private boolean succeeding;

  /// The latest successors that are not lasting. They get no vote while they are stopped.
  private final Set<String> unmarkedSuccessors = new TreeSet<>();

  /// The servers that have left since the last check, with nothing else happening.
  private final Set<String> leavers = new TreeSet<>();

  /// Whether a graceful stop has ended the servers' majority since the last check.
  private boolean majorityLeft;

  /// Whether a server has been deleted after a graceful stop.
  private boolean hasReplacedServer;

  private final List<String> lostBesideReplacedServers = new ArrayList<>();

  private boolean partitioned;
  private boolean backedUp;

  /// Whether a check has passed, and members have at most stopped gracefully since.
  private boolean ready = true;

  /// Whether the only seed is new, and may not have been found yet. Members that joined it now
  /// could not know of the cluster.
  private boolean seedIsNew;

  /// For how long all servers have run and nothing has changed.
  private int calmSeconds;

  private boolean marked;
  private boolean certain = true;

  /// Whether the product may already let only lasting members vote, so that new servers need a
  /// mark.
  private boolean needsMarks;

  /// Whether an unmarked member has gone down, and may still have a vote.
  private boolean unmarkedWentDown;

  Inventory(Layout layout) {
    this.layout = layout;
    this.founders = layout.expect();
    layout.founders().forEach(this::put);
    marked = layout.servers() == Kind.LASTING;
  }

  /// Whether as many servers are lasting as the cluster expects.
  boolean isMarked() {
    return marked;
  }

  boolean needsMarks() {
    return marked || needsMarks;
  }

  /// Whether the product knows which disks last, so that its promises hold whatever earlier
  /// releases did.
  boolean isCertain() {
    return certain;
  }

  /// Whether the majority may depend on a server that would not be needed among servers alone.
  boolean mayLackVotes() {
    return !certain && unmarkedWentDown;
  }

  /// The crashed servers that were deleted while another had left, after an earlier replacement.
  List<String> lostBesideReplacedServers() {
    return lostBesideReplacedServers;
  }

  Machine machine(String name) {
    return Objects.requireNonNull(machines.get(name), name);
  }

  List<Machine> machines(Predicate<Machine> which) {
    return machines.values().stream().filter(which).toList();
  }

  boolean runs(Machine machine) {
    return states.get(machine.name()) == State.RUNNING;
  }

  /// Returns the servers that the cluster still relies on.
  List<Machine> servers() {
    return machines(each -> each.isServer() && states.get(each.name()) != State.RELIEVED);
  }

  /// Returns the servers at the layout's seed addresses, or all servers once those are gone.
  List<Machine> seeds() {
    List<Machine> seeds =
        servers().stream().filter(each -> each.address() <= layout.seeds()).toList();
    return seeds.isEmpty() ? servers() : seeds;
  }

  /// Takes as much of a step as is allowed, and returns that.
  Optional<Step> take(Step wish) {
    Optional<Step> step = allowed(wish);
    step.ifPresent(this::apply);
    return step;
  }

  Optional<Step> allowed(Step wish) {
    List<String> names = new ArrayList<>();
    for (String name : wish.namesMachines() ? wish.words() : List.<String>of()) {
      if (machines.containsKey(name)
          && appliesTo(wish.verb(), machine(name))
          && (wish.verb() != Step.Verb.DELETE || mayDelete(name, names))) {
        names.add(name);
      }
    }
    boolean allowed =
        switch (wish.verb()) {
          case START, STOP, CRASH, DELETE, MARK -> !names.isEmpty();
          case CUT -> !partitioned && !names.isEmpty() && names.size() < machines.size();
          case HEAL -> partitioned;
          case WAIT -> wish.seconds() > 0;
          case ADD -> mayAdd(wish.machine());
          case CHECK -> isWhole();
          case OUTAGE -> maySurviveAnyZone();
          case TAKE_OVER -> mayTakeOver();
          case BACKUP -> ready && isWhole();
          case RESTORE -> backedUp && ready && isWhole() && losses == 0;
        };
    return Optional.of(wish.namesMachines() ? new Step(wish.verb(), names) : wish)
        .filter(_ -> allowed);
  }

  private boolean appliesTo(Step.Verb verb, Machine machine) {
    if (verb == Step.Verb.MARK) {
      return machine.kind() == Kind.SERVER && !runs(machine);
    }
    return verb == Step.Verb.CUT
        || runs(machine) == (verb == Step.Verb.STOP || verb == Step.Verb.CRASH);
  }

  /// @param others the machines that are deleted with it
  private boolean mayDelete(String name, List<String> others) {
    return !isLoss(name)
        || (losses + others.stream().filter(this::isLoss).count() < layout.minority()
            && (!succeeding || states.get(name) == State.LEFT));
  }

  private boolean isLoss(String name) {
    return servers().contains(machine(name));
  }

  private boolean mayAdd(Machine added) {
    return !seedIsNew
        && !(needsMarks() && added.kind() == Kind.SERVER)
        // A lone node that expects one member, and is its own seed, rightly begins a cluster.
        && (added.address() > layout.seeds() || (added.isServer() && layout.minority() > 0))
        && machines(each -> each.name().equals(added.name()) || each.address() == added.address())
            .isEmpty();
  }

  private boolean isWhole() {
    return !partitioned && servers().stream().allMatch(this::runs);
  }

  /// Returns the running servers that may hold the votes.
  private List<Machine> counted() {
    return machines(each -> runs(each) && (marked ? each.kind() == Kind.LASTING : each.isServer()));
  }

  private long lastingCount() {
    return machines(each -> runs(each) && each.kind() == Kind.LASTING).size();
  }

  private boolean maySurviveAnyZone() {
    List<Machine> counted = counted();
    return layout.zones()
        && founders % 2 == 1
        && isWhole()
        && losses == 0
        && calmSeconds >= RECOVERY_SECONDS
        && Layout.ZONES.stream()
            .map(zone -> counted.stream().filter(each -> each.zone().equals(zone)).count())
            .allMatch(count -> 2 * count < counted.size());
  }

  private boolean mayTakeOver() {
    return !leavers.isEmpty() && losses == 0 && counted().size() >= founders;
  }

  private void apply(Step step) {
    if (step.verb() == Step.Verb.STOP || step.verb() == Step.Verb.CRASH) {
      unmarkedWentDown |= step.words().stream().anyMatch(it -> machine(it).kind() == Kind.UNMARKED);
    }
    switch (step.verb()) {
      case ADD -> onAdd(step.machine());
      case START -> change(step.words(), State.RUNNING);
      case STOP -> onStop(step.words());
      case CRASH -> change(step.words(), State.DOWN);
      case DELETE -> step.words().forEach(this::onDelete);
      case MARK -> step.words().forEach(name -> machines.put(name, machine(name).marked()));
      case CUT, HEAL -> {
        partitioned = step.verb() == Step.Verb.CUT;
        disturb();
      }
      case WAIT -> onWait(step.seconds());
      case CHECK -> onCheck();
      case TAKE_OVER -> change(List.copyOf(leavers), State.RELIEVED);
      case BACKUP -> backedUp = true;
      case RESTORE -> {
        founders = Math.max(founders, servers().size());
        disturb();
      }
      case OUTAGE -> ready = false;
    }
    needsMarks |= machines(each -> each.kind() == Kind.LASTING).size() >= founders;
  }

  private void onAdd(Machine added) {
    put(added);
    disturb();
    seedIsNew = seeds().equals(List.of(added));
    certain &= marked || added.kind() != Kind.UNMARKED;
    if (vacancies > 0 && (lastingLost ? added.kind() == Kind.LASTING : added.isServer())) {
      if (successions == 0) {
        unmarkedSuccessors.clear();
      }
      if (added.kind() != Kind.LASTING) {
        unmarkedSuccessors.add(added.name());
      }
      vacancies--;
      successions++;
    }
  }

  private void onStop(List<String> names) {
    boolean wasWhole = isWhole();
    names.forEach(name -> states.put(name, ready ? State.LEFT : State.DOWN));
    calmSeconds = 0;
    List<String> servers = names.stream().filter(name -> machine(name).isServer()).toList();
    if (ready && wasWhole && losses == 0 && lastingCount() >= founders) {
      servers.forEach(name -> states.put(name, State.RELIEVED));
    } else if (ready) {
      leavers.addAll(servers);
      majorityLeft |= leavers.size() > layout.minority();
      if (succeeding && leavers.stream().anyMatch(unmarkedSuccessors::contains)) {
        servers.stream()
            .filter(name -> !unmarkedSuccessors.contains(name))
            .forEach(name -> states.put(name, State.DOWN));
      }
    }
  }

  private void onDelete(String name) {
    if (isLoss(name)) {
      losses++;
      lastingLost |= machine(name).kind() == Kind.LASTING;
      // Without a majority, the departure may not have been recorded.
      vacancies += states.get(name) == State.LEFT && !majorityLeft ? 1 : 0;
      calmSeconds = 0;
    }
    if (machine(name).isServer() && states.get(name) != State.DOWN) {
      hasReplacedServer = true;
    } else if (machine(name).isServer() && hasReplacedServer && hasServerThatLeft()) {
      lostBesideReplacedServers.add(name);
    }
    leavers.remove(name);
    machines.remove(name);
    states.remove(name);
  }

  private boolean hasServerThatLeft() {
    return machines(Machine::isServer).stream()
        .map(each -> states.get(each.name()))
        .anyMatch(state -> state == State.LEFT || state == State.RELIEVED);
  }

  private void onWait(int seconds) {
    calmSeconds += isWhole() ? seconds : 0;
    succeeding &= calmSeconds < SUCCESSION_SECONDS;
    if (calmSeconds >= RECOVERY_SECONDS && counted().size() >= founders) {
      recover();
      unmarkedWentDown = false;
    }
  }

  private void onCheck() {
    ready = true;
    seedIsNew = false;
    majorityLeft = false;
    leavers.clear();
    if (lastingCount() >= founders) {
      marked = true;
      certain = true;
    }
    // A rolling replacement waits only until each successor is ready.
    if (losses > 0 && successions == losses) {
      recover();
      succeeding = true;
    }
  }

  private void recover() {
    losses = 0;
    lastingLost = false;
    vacancies = 0;
    successions = 0;
  }

  private void put(Machine machine) {
    machines.put(machine.name(), machine);
    states.put(machine.name(), State.RUNNING);
  }

  private void change(List<String> names, State state) {
    names.forEach(name -> states.put(name, state));
    disturb();
  }

  private void disturb() {
    ready = false;
    leavers.clear();
    calmSeconds = 0;
  }
}
