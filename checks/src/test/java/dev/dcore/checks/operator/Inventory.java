package dev.dcore.checks.operator;

import dev.dcore.checks.operator.Step.Verb;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// What the operator knows: which machines exist and run, who votes, and what it may do next.
///
/// Members may start, stop, crash and be cut off in any order. The operator is careful only with
/// disks: it keeps a majority of the voters' disks, unless it lets the survivors take over. A new
/// disk under a voter's name counts once its member has been ready.
final class Inventory {
  private final Layout layout;
  private final Map<String, Machine> machines = new LinkedHashMap<>();
  private final Map<String, Integer> lastAddresses = new TreeMap<>();
  private final Set<String> running = new TreeSet<>();
  private final Set<String> cutOff = new TreeSet<>();

  /// The machines that have not been ready since their disks were empty.
  private final Set<String> fresh = new TreeSet<>();

  /// The machines that had every write at the last check.
  private final Set<String> checked = new TreeSet<>();

  private List<String> voters;

  /// The list of a change whose outcome is unknown until the next check. Usually the voters.
  private List<String> proposed;

  /// The list in the members' options, which the operator updates only for a restore.
  private List<String> configured;

  /// Whether the first store, or a restored one, has yet to be checked. It needs all its voters.
  private boolean beginning = true;

  /// Whether members have at most stopped gracefully since the last check.
  private boolean calm;

  private boolean backedUp;
  private Verb last = Verb.ADD;

  Inventory(Layout layout) {
    this.layout = layout;
    layout.founders().forEach(this::add);
    voters = names(_ -> true);
    proposed = voters;
    configured = voters;
  }

  Machine machine(String name) {
    return Objects.requireNonNull(machines.get(name), name);
  }

  List<String> names(Predicate<String> which) {
    return machines.keySet().stream().filter(which).toList();
  }

  boolean runs(String name) {
    return running.contains(name);
  }

  List<String> voters() {
    return voters;
  }

  List<String> proposed() {
    return proposed;
  }

  List<String> configured() {
    return configured;
  }

  boolean isCalm() {
    return calm;
  }

  boolean isPartitioned() {
    return !cutOff.isEmpty();
  }

  /// Whether `expect` is yet to choose the voters.
  boolean leavesChoice() {
    return isBootstrapping() && !layout.named();
  }

  private boolean isBootstrapping() {
    return beginning && !backedUp;
  }

  /// Whether this name has a disk that holds its vote, if it has one.
  boolean hasDisk(String name) {
    return machines.containsKey(name) && machine(name).mayVote() && !fresh.contains(name);
  }

  boolean hasLostMajority() {
    return !isBootstrapping() && !isMajority(this::hasDisk);
  }

  /// Returns the addresses of the seeds. New members cannot find the store through a seed that is
  /// stopped or empty, so they then get all voters.
  List<Integer> seeds() {
    String first = voters.getFirst();
    boolean suffices =
        isBootstrapping()
            || (hasDisk(first) && runs(first))
            || ((hasDisk(first) || configured.size() > 1)
                && fresh.stream().allMatch(first::equals));
    return (layout.oneSeed() && suffices ? List.of(first) : voters)
        .stream().map(lastAddresses::get).toList();
  }

  /// Returns the members on which the store must work: all that run, or during a partition the
  /// voters on the majority's side.
  List<String> served() {
    if (!isSettled()) {
      Predicate<String> isBack = name -> runs(name) || !machines.containsKey(name);
      boolean whole = voters.stream().allMatch(isBack) && proposed.stream().allMatch(isBack);
      return whole && !isPartitioned() ? names(this::runs) : List.of();
    }
    for (boolean side : List.of(false, true)) {
      Predicate<String> votes =
          name -> runs(name) && hasDisk(name) && cutOff.contains(name) == side;
      if (isMajority(votes)) {
        return names(isPartitioned() ? votes.and(voters::contains) : this::runs);
      }
    }
    return List.of();
  }

  /// Returns as much of a step as the operator may take.
  Optional<Step> allowed(Step wish) {
    List<String> names = new ArrayList<>();
    for (String name : wish.words()) {
      if (machines.containsKey(name) && appliesTo(wish.verb(), name, names)) {
        names.add(name);
      }
    }
    boolean allowed =
        switch (wish.verb()) {
          case START, STOP, CRASH, DELETE, MARK, READY, TAKE_OVER -> !names.isEmpty();
          case ADD -> mayAdd(wish.machine());
          case DESTROY -> mayDestroy();
          case CUT -> !isPartitioned() && !names.isEmpty() && names.size() < machines.size();
          case HEAL -> isPartitioned();
          case WAIT -> wish.seconds() > 0;
          case FAULTS -> !isPartitioned() && !running.isEmpty();
          case CHECK -> last != Verb.CHECK && !served().isEmpty();
          case VOTERS -> names.equals(wish.words()) && mayPropose(names);
          case WRITE_OFF -> !running.isEmpty();
          case BACKUP -> calm && !served().isEmpty();
          case RESTORE -> backedUp && isSettled() && voters.stream().allMatch(this::hasDisk);
        };
    boolean isEarly = isBootstrapping() && wish.verb() != Verb.ADD && wish.verb() != Verb.CHECK;
    return Optional.of(names.isEmpty() ? wish : new Step(wish.verb(), names))
        .filter(_ -> allowed && !isEarly);
  }

  /// @param others the machines to which the step applies as well
  private boolean appliesTo(Verb verb, String name, List<String> others) {
    return switch (verb) {
      case START -> !runs(name);
      case STOP, CRASH -> runs(name);
      case DELETE -> !runs(name) && mayDelete(name, others);
      case MARK -> !runs(name) && machine(name).mayVote();
      case CUT -> true;
      case READY -> isSettled() && served().contains(name);
      case VOTERS -> hasDisk(name) && (runs(name) || voters.contains(name));
      case TAKE_OVER -> isSettled() && isSurvivor(name);
      case ADD, DESTROY, HEAL, WAIT, FAULTS, CHECK, WRITE_OFF, BACKUP, RESTORE -> false;
    };
  }

  private boolean mayAdd(Machine added) {
    return !hasLostMajority()
        && !machines.containsKey(added.name())
        && names(name -> machine(name).address() == added.address()).isEmpty();
  }

  private boolean mayDelete(String name, List<String> others) {
    return !(beginning && voters.contains(name))
        && isMajority(each -> hasDisk(each) && !each.equals(name) && !others.contains(each));
  }

  private boolean mayDestroy() {
    return isSettled()
        && fresh.isEmpty()
        && isMajority(this::hasDisk)
        && !isMajority(name -> runs(name) && hasDisk(name))
        && !names(this::isSurvivor).isEmpty();
  }

  private boolean mayPropose(List<String> list) {
    return isSettled()
        && !hasLostMajority()
        && list.stream().anyMatch(this::runs)
        && !list.stream().sorted().toList().equals(voters);
  }

  private boolean isSurvivor(String name) {
    return runs(name) && checked.contains(name) && hasDisk(name);
  }

  private boolean isSettled() {
    return !beginning && proposed.equals(voters);
  }

  private boolean isMajority(Predicate<String> which) {
    return 2 * voters.stream().filter(which).count() > voters.size()
        && 2 * proposed.stream().filter(which).count() > proposed.size();
  }

  /// Records a step, before it is performed.
  void begin(Step step) {
    List<String> names = step.words();
    switch (step.verb()) {
      case ADD -> add(step.machine());
      case START -> running.addAll(names);
      case STOP, CRASH -> names.forEach(running::remove);
      case DELETE -> delete(names);
      case MARK -> names.forEach(name -> machines.put(name, machine(name).withOtherMark()));
      case CUT -> cutOff.addAll(names);
      case HEAL -> cutOff.clear();
      case READY -> names.forEach(fresh::remove);
      case VOTERS -> proposed = names.stream().sorted().toList();
      case BACKUP -> backedUp = true;
      case RESTORE -> {
        running.addAll(voters);
        configured = voters;
        beginning = true;
      }
      case DESTROY, WAIT, FAULTS, CHECK, WRITE_OFF, TAKE_OVER -> {}
    }
    last = step.verb();
    calm &= List.of(Verb.STOP, Verb.WAIT, Verb.BACKUP, Verb.DESTROY, Verb.TAKE_OVER).contains(last);
  }

  void onChecked(List<String> names) {
    names.forEach(fresh::remove);
    checked.clear();
    checked.addAll(names);
    beginning = false;
    calm = !isPartitioned();
  }

  /// Records the list that a command or the bootstrap has produced.
  void onVoters(Collection<String> names) {
    voters = names.stream().sorted().toList();
    proposed = voters;
  }

  /// The operator relies on no machine until it has checked the new store.
  void onTakenOver(Collection<String> names) {
    onVoters(names);
    names.forEach(fresh::remove);
    checked.clear();
    calm = false;
  }

  void delete(List<String> names) {
    for (String name : names) {
      machines.remove(name);
      fresh.remove(name);
      checked.remove(name);
    }
  }

  private void add(Machine machine) {
    machines.put(machine.name(), machine);
    lastAddresses.put(machine.name(), machine.address());
    running.add(machine.name());
    fresh.add(machine.name());
  }
}
