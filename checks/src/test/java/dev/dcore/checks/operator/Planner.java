package dev.dcore.checks.operator;

import dev.dcore.checks.operator.Machine.Kind;
import dev.dcore.checks.operator.Step.Verb;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/// Draws a layout from a seed, and a few of the things that happen to clusters. It only wishes for
/// steps, and the [Inventory] drops those that no careful operator would take.
final class Planner {
  /// The cost of a run grows with its members and with the time for which they run.
  private static final int MEMBERS_MAX = 7;

  /// One partition in this many lasts for over an hour.
  private static final int LONG_PARTITION_ODDS = 50;

  private final Random random;
  private final Rehearsal rehearsal;
  private final Inventory inventory;
  private int lastNumber;

  private Planner(long seed, Rehearsal rehearsal) {
    this.random = random(~seed);
    this.rehearsal = rehearsal;
    this.inventory = rehearsal.inventory();
    this.lastNumber = inventory.voters().size();
  }

  static Layout layout(long seed) {
    Random random = random(seed);
    return new Layout(
        List.of(1, 2, 3, 3, 3, 3, 3, 3, 4, 5).get(random.nextInt(10)),
        random.nextBoolean(),
        random.nextBoolean() ? Kind.LASTING : Kind.UNMARKED,
        random.nextBoolean(),
        random.nextBoolean() ? 500 : 2_000,
        random.nextBoolean() ? 60 : 3_600,
        List.of());
  }

  static void operate(long seed, Rehearsal rehearsal) {
    new Planner(seed, rehearsal).operate();
  }

  static void operateUnderFaults(long seed, Rehearsal rehearsal) {
    new Planner(seed, rehearsal).operateUnderFaults();
  }

  /// Random's sequence is specified, but neighbouring seeds begin alike.
  private static Random random(long seed) {
    return new Random(new SplittableRandom(seed).nextLong());
  }

  private void operate() {
    if (random.nextInt(3) > 0) {
      scaleUp();
    }
    wish(Verb.CHECK);
    for (int left = random.nextInt(2, 6); left > 0; left--) {
      oneOf(events()).run();
      if (left == 1 || random.nextInt(3) > 0) {
        settle();
      }
    }
  }

  /// One period of the simulator's faults and one event, in either order. Many short runs find more
  /// than a few long ones.
  private void operateUnderFaults() {
    wish(Verb.CHECK);
    if (random.nextInt(3) == 0) {
      add(oneOf(List.of(Kind.values())));
    }
    Runnable faults = () -> wish(Verb.FAULTS, List.of(oneOf("15", "20", "40")));
    shuffled(List.of(faults, oneOf(events()))).forEach(Runnable::run);
    settle();
  }

  // ---------------------------------------------------------------------------------------- Events

  private List<Runnable> events() {
    return List.of(
        this::scaleUp,
        this::scaleDown,
        this::scaleToZero,
        this::restart,
        this::replaceDisk,
        this::replaceDisksInTurn,
        this::changeVoters,
        this::replaceVotersAtOnce,
        this::partition,
        this::loseMajority,
        this::restore,
        this::jumble);
  }

  private void scaleUp() {
    for (int left = random.nextInt(1, 4); left > 0 && hasRoom(); left--) {
      add(oneOf(List.of(Kind.values())));
    }
    pause();
  }

  private void scaleDown() {
    List<String> surplus = some(learners());
    takeDown(surplus);
    wish(Verb.DELETE, some(surplus));
    pause();
    writeOffSometimes();
  }

  /// Everything stops, and only the voters are sure to return.
  private void scaleToZero() {
    takeDown(all());
    List<Machine> deleted = delete(some(learners()));
    sleep(oneOf(5, 10 * 3_600, 60 * 3_600));
    inSomeOrder(Verb.START, random.nextBoolean() ? all() : inventory.voters());
    some(deleted).forEach(this::recreate);
    wish(Verb.CHECK);
  }

  private void restart() {
    List<String> group = group();
    takeDown(group);
    wish(Verb.MARK, random.nextInt(3) == 0 ? group : List.of());
    pause();
    wish(Verb.CHECK);
    inSomeOrder(Verb.START, group);
  }

  /// A member that must not vote may use the name for a while.
  private void replaceDisk() {
    List<String> lost = some(inventory.voters());
    takeDown(lost);
    for (Machine old : delete(lost)) {
      sleep(oneOf(0, 5, 60));
      writeOffSometimes();
      if (random.nextInt(3) == 0) {
        Kind kind = oneOf(Kind.TEMPORARY, Kind.TEMPORARY, Kind.WITHOUT_REPLICA);
        add(new Machine(old.name(), kind, old.address(), random.nextBoolean()));
        settle();
        takeDown(List.of(old.name()));
        delete(List.of(old.name()));
      }
      recreate(old);
    }
    sleep(oneOf(0, 1, 3));
  }

  /// A rolling update that keeps no disk, and waits only for the readiness probe.
  private void replaceDisksInTurn() {
    settle();
    for (String name : shuffled(inventory.voters())) {
      takeDown(List.of(name));
      delete(List.of(name)).forEach(this::recreate);
      wish(Verb.START, List.of(name));
      wish(Verb.READY, List.of(name));
    }
  }

  private void changeVoters() {
    List<String> old = inventory.voters();
    List<String> wanted = some(inventory.names(inventory::hasDisk));
    if (wish(Verb.VOTERS, wanted) && random.nextBoolean()) {
      List<String> removed = old.stream().filter(name -> !wanted.contains(name)).toList();
      takeDown(removed);
      some(delete(removed)).forEach(this::recreate);
    }
  }

  private void replaceVotersAtOnce() {
    List<String> old = inventory.voters();
    List<String> successors = new ArrayList<>();
    for (int left = oneOf(1, 3, 3); left > 0; left--) {
      successors.add(add(oneOf(Kind.LASTING, Kind.UNMARKED)));
    }
    wish(Verb.READY, successors);
    wish(Verb.VOTERS, successors);
    takeDown(old);
    wish(Verb.DELETE, old);
  }

  private void partition() {
    if (wish(Verb.CUT, group())) {
      sleep(oneOf(0, 2, 20));
      oneOf(List.<Runnable>of(this::jumble, this::changeVoters, this::takeOver, () -> {})).run();
      sleep(random.nextInt(LONG_PARTITION_ODDS) == 0 ? 3_900 : oneOf(5, 30, 30, 100));
      wish(Verb.CHECK);
      wish(Verb.HEAL);
    }
  }

  private void loseMajority() {
    if (learners().isEmpty()) {
      add(oneOf(Kind.LASTING, Kind.UNMARKED));
    }
    settle();
    cutSometimes();
    List<String> voters = shuffled(inventory.voters());
    takeDown(voters.subList(random.nextInt(voters.size() / 2 + 1), voters.size()));
    sleep(oneOf(0, 20));
    if (random.nextBoolean()) {
      takeOver();
    }
    if (wish(Verb.DESTROY)) {
      sleep(oneOf(0, 20));
      takeOver();
    }
    wish(Verb.HEAL);
    if (inventory.hasLostMajority()) {
      takeOver();
    }
  }

  private void takeOver() {
    var _ = shuffled(all()).stream().anyMatch(name -> wish(Verb.TAKE_OVER, List.of(name)));
  }

  private void restore() {
    settle();
    wish(Verb.BACKUP);
    oneOf(List.<Runnable>of(this::pause, this::scaleDown, this::changeVoters, this::replaceDisk))
        .run();
    settle();
    cutSometimes();
    wish(Verb.RESTORE);
    sleep(oneOf(0, 5, 45));
    settle();
  }

  /// Steps that follow no procedure.
  private void jumble() {
    for (int left = random.nextInt(3, 9); left > 0; left--) {
      List<String> one = List.of(oneOf(all()));
      switch (random.nextInt(6)) {
        case 0, 1 -> takeDown(one);
        case 2 -> wish(Verb.START, one);
        case 3 -> wish(Verb.READY, one);
        case 4 -> delete(all()).forEach(this::recreate);
        default -> scaleUp();
      }
      sleep(oneOf(0, 0, 1, 10));
    }
  }

  // ----------------------------------------------------------------------------------------- Steps

  /// Brings the voters back, and checks the cluster.
  private void settle() {
    wish(Verb.HEAL);
    inSomeOrder(Verb.START, inventory.voters());
    inSomeOrder(Verb.START, inventory.proposed());
    wish(Verb.CHECK);
  }

  private void cutSometimes() {
    if (random.nextBoolean() && wish(Verb.CUT, group())) {
      sleep(oneOf(0, 2, 20));
    }
  }

  private void writeOffSometimes() {
    if (random.nextInt(4) == 0) {
      wish(Verb.WRITE_OFF);
    }
  }

  private void takeDown(List<String> group) {
    inSomeOrder(oneOf(Verb.STOP, Verb.STOP, Verb.CRASH), group);
  }

  private void inSomeOrder(Verb verb, List<String> group) {
    if (random.nextBoolean()) {
      wish(verb, shuffled(group));
      return;
    }
    int gapSeconds = oneOf(0, 3, 3, 15);
    for (String name : shuffled(group)) {
      if (wish(verb, List.of(name))) {
        sleep(gapSeconds);
      }
    }
  }

  /// Returns the machines that it could delete.
  private List<Machine> delete(List<String> names) {
    List<Machine> old = inventory.names(names::contains).stream().map(inventory::machine).toList();
    wish(Verb.DELETE, names);
    return old.stream().filter(each -> !all().contains(each.name())).toList();
  }

  private void recreate(Machine old) {
    int address = random.nextInt(3) == 0 ? ++lastNumber : old.address();
    add(new Machine(old.name(), old.kind(), address, old.seedsOnly()));
  }

  private String add(Kind kind) {
    lastNumber++;
    add(new Machine("m" + lastNumber, kind, lastNumber, random.nextBoolean()));
    return "m" + lastNumber;
  }

  private void add(Machine machine) {
    wish(Verb.ADD, machine.words());
  }

  /// Waits for a moment, or until temporary members are written off, or for over five minutes.
  private void pause() {
    sleep(random.nextInt(30) == 0 ? 360 : oneOf(0, 0, 3, 3, 3, 10, 10, 10, 45, 45, 100));
  }

  private void sleep(int seconds) {
    wish(Verb.WAIT, List.of(String.valueOf(seconds)));
  }

  private boolean wish(Verb verb) {
    return wish(verb, List.of());
  }

  private boolean wish(Verb verb, List<String> words) {
    return rehearsal.attempt(new Step(verb, words));
  }

  // --------------------------------------------------------------------------------------- Choices

  private boolean hasRoom() {
    return inventory.names(inventory::runs).size() < MEMBERS_MAX;
  }

  private List<String> all() {
    return inventory.names(_ -> true);
  }

  private List<String> learners() {
    return inventory.names(name -> !inventory.voters().contains(name));
  }

  /// Returns machines that share a fate: a role, or nothing.
  private List<String> group() {
    return oneOf(inventory.voters(), some(inventory.voters()), some(all()), some(all()));
  }

  private <T> List<T> some(List<T> all) {
    return all.isEmpty() ? all : shuffled(all).subList(0, random.nextInt(all.size()) + 1);
  }

  private <T> List<T> shuffled(List<T> all) {
    List<T> copy = new ArrayList<>(all);
    Collections.shuffle(copy, random);
    return copy;
  }

  private <T> T oneOf(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  @SafeVarargs
  private <T> T oneOf(T first, T second, T... more) {
    int index = random.nextInt(more.length + 2);
    return index == 0 ? first : index == 1 ? second : more[index - 2];
  }
}
