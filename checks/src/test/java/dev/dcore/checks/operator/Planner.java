package dev.dcore.checks.operator;

import dev.dcore.checks.operator.Machine.Kind;
import dev.dcore.checks.operator.Step.Verb;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/// Draws a plan from a seed: a layout, and a few of the things that happen to clusters. It only
/// wishes for steps, and the [Inventory] drops those that no careful operator would take.
final class Planner {
  /// The cost of a run grows with its members and with the time for which they run.
  private static final int MEMBERS_MAX = 9;

  /// One partition in this many lasts for over an hour.
  private static final int LONG_PARTITION_ODDS = 4;

  private final Random random;
  private final Layout layout;
  private final Inventory inventory;
  private final List<Step> steps = new ArrayList<>();

  /// The kinds of the members that are not servers, and whether those are agents.
  private final List<Kind> kinds;

  private final List<Boolean> agents;
  private int lastNumber;

  private Planner(long seed) {
    // Random's sequence is specified, but neighbouring seeds begin alike.
    random = new Random(new SplittableRandom(seed).nextLong());
    int expect = oneOf(1, 1, 2, 3, 3, 3, 3, 3, 3, 4, 5);
    layout =
        new Layout(
            expect,
            oneOf(Kind.SERVER, Kind.LASTING),
            random.nextInt(3) > 0,
            oneOf(1, expect),
            random.nextBoolean(),
            oneOf(500, 2_000),
            oneOf(60, 600, 3_600));
    inventory = new Inventory(layout);
    lastNumber = expect;
    kinds =
        oneOf(
            List.of(Kind.UNMARKED),
            List.of(Kind.UNMARKED),
            List.of(Kind.TEMPORARY),
            List.of(Kind.TEMPORARY, Kind.WITHOUT_REPLICA),
            List.of(Kind.UNMARKED, Kind.TEMPORARY, Kind.WITHOUT_REPLICA));
    agents = oneOf(List.of(true), List.of(false), List.of(true, false));
  }

  static Plan plan(long seed) {
    return new Planner(seed).draw();
  }

  private Plan draw() {
    List<Runnable> events =
        List.of(
            this::scaleOut,
            this::scaleIn,
            this::deploy,
            this::restart,
            this::night,
            this::replaceInTurn,
            this::replaceAtOnce,
            this::recreateServer,
            this::scaleServers,
            this::markServers,
            this::partition,
            this::replaceZone,
            this::restore,
            this::jumble);
    if (random.nextInt(5) > 0) {
      scaleOut();
    }
    for (int left = random.nextInt(2, 6); left > 0; left--) {
      oneOf(events).run();
      if (random.nextInt(3) > 0) {
        settle();
      }
    }
    settle();
    if (random.nextInt(3) == 0) {
      loseEachZone();
    }
    return new Plan(layout, steps);
  }

  // ---------------------------------------------------------------------------------------- Events

  private void scaleOut() {
    for (int left = random.nextInt(1, 5); left > 0 && hasRoom(); left--) {
      add(fresh(oneOf(kinds), oneOf(agents), oneOf(Layout.ZONES)));
    }
    pause();
  }

  private void scaleIn() {
    List<Machine> surplus = some(others());
    takeDown(surplus);
    wish(Verb.DELETE, surplus);
    pause();
  }

  /// Replaces all members but the servers.
  private void deploy() {
    List<Machine> old = others();
    boolean newFirst = random.nextBoolean();
    if (newFirst) {
      old.forEach(each -> add(successor(each)));
      pause();
    }
    takeDown(old);
    wish(Verb.DELETE, old);
    if (!newFirst) {
      old.forEach(this::recreate);
    }
    pause();
  }

  private void restart() {
    List<Machine> group = group();
    takeDown(group);
    pause();
    bringUp(group);
  }

  /// Everything stops, and only the servers are sure to keep their disks.
  private void night() {
    List<Machine> others = others();
    for (List<Machine> group : shuffled(List.of(inventory.servers(), others))) {
      takeDown(group);
      sleep(oneOf(0, 2, 20));
    }
    List<Machine> deleted = random.nextInt(4) > 0 ? others : some(others);
    wish(Verb.DELETE, deleted);
    sleep(oneOf(60, 10 * 3_600, 60 * 3_600));
    bringUp(inventory.machines(_ -> true));
    deleted.forEach(this::recreate);
  }

  private void replaceInTurn() {
    boolean newFirst = random.nextBoolean();
    settle();
    for (Machine old : shuffled(inventory.servers())) {
      if (newFirst) {
        add(successor(old));
        settle();
        sleep(oneOf(0, 0, 45));
      }
      wish(Verb.STOP, List.of(old));
      if (!wish(Verb.DELETE, List.of(old))) {
        wish(Step.of(Verb.TAKE_OVER));
      }
      if (!wish(Verb.DELETE, List.of(old)) && inventory.servers().contains(old)) {
        return;
      }
      if (!newFirst) {
        recreate(old);
        settle();
        sleep(oneOf(0, 0, 45));
      }
    }
  }

  private void replaceAtOnce() {
    List<Machine> old = inventory.servers();
    if (old.size() > Math.max(layout.expect(), 3)) {
      return;
    }
    Kind kind = random.nextInt(4) == 0 ? Kind.LASTING : serverKind();
    old.forEach(each -> add(fresh(kind, each.agent(), each.zone())));
    settle();
    sleep(oneOf(0, 10, 45));
    inSomeOrder(Verb.STOP, old);
    wish(Step.of(Verb.TAKE_OVER));
    wish(Verb.DELETE, old);
  }

  private void recreateServer() {
    List<Machine> lost = List.of(oneOf(oneOf(inventory.seeds(), inventory.servers())));
    takeDown(lost);
    if (wish(Verb.DELETE, lost)) {
      sleep(oneOf(0, 5, 60));
      recreate(lost.getFirst());
      sleep(oneOf(0, 60, Inventory.RECOVERY_SECONDS));
    }
  }

  private void scaleServers() {
    int surplus = inventory.servers().size() - layout.expect();
    if (surplus > 0 && random.nextBoolean()) {
      settle();
      List<Machine> old = shuffled(inventory.servers()).subList(0, surplus);
      inSomeOrder(Verb.STOP, old);
      wish(Verb.DELETE, old);
    } else {
      for (int left = random.nextInt(1, 5); left > 0 && hasRoom(); left--) {
        Kind kind = random.nextInt(8) == 0 ? Kind.LASTING : serverKind();
        add(fresh(kind, layout.agents(), Layout.ZONES.get(lastNumber % Layout.ZONES.size())));
      }
    }
    pause();
  }

  /// Restarts the servers one by one, as lasting ones.
  private void markServers() {
    for (Machine server : shuffled(inventory.servers())) {
      settle();
      for (Verb verb : List.of(Verb.STOP, Verb.MARK, Verb.START)) {
        wish(verb, List.of(server));
      }
    }
  }

  private void partition() {
    if (!wish(Verb.CUT, group())) {
      return;
    }
    if (random.nextInt(4) == 0) {
      jumble();
    }
    boolean isLong = random.nextInt(LONG_PARTITION_ODDS) == 0;
    sleep(isLong ? oneOf(3_900, 3_900, 7_500) : oneOf(5, 30, 100, 400));
    wish(Step.of(Verb.HEAL));
  }

  private void replaceZone() {
    String zone = oneOf(Layout.ZONES);
    List<Machine> old = inventory.machines(each -> each.zone().equals(zone));
    settle();
    takeDown(old);
    wish(Verb.DELETE, old);
    sleep(oneOf(5, 60));
    old.forEach(this::recreate);
    settle();
    loseEachZone();
  }

  private void loseEachZone() {
    if (layout.zones() && inventory.servers().size() >= Layout.ZONES.size()) {
      sleep(Inventory.RECOVERY_SECONDS);
      shuffled(Layout.ZONES).forEach(zone -> wish(Step.of(Verb.OUTAGE, zone)));
    }
  }

  private void restore() {
    settle();
    wish(Step.of(Verb.BACKUP));
    oneOf(List.<Runnable>of(this::pause, this::deploy, this::replaceInTurn)).run();
    settle();
    wish(Step.of(Verb.RESTORE));
    settle();
  }

  /// Steps that follow no procedure.
  private void jumble() {
    for (int left = random.nextInt(3, 9); left > 0; left--) {
      Verb verb = oneOf(Verb.STOP, Verb.STOP, Verb.CRASH, Verb.START, Verb.DELETE, Verb.ADD);
      if (verb != Verb.ADD) {
        wish(verb, List.of(oneOf(inventory.machines(_ -> true))));
      } else if (hasRoom()) {
        add(fresh(oneOf(serverKind(), oneOf(kinds)), oneOf(agents), oneOf(Layout.ZONES)));
      }
      sleep(oneOf(0, 0, 2, 10, 40));
    }
  }

  // ----------------------------------------------------------------------------------------- Steps

  /// Starts what is stopped, and checks the cluster.
  private void settle() {
    bringUp(inventory.servers());
    if (steps.isEmpty() || steps.getLast().verb() != Verb.CHECK) {
      wish(Step.of(Verb.CHECK));
    }
  }

  private void takeDown(List<Machine> group) {
    inSomeOrder(oneOf(Verb.STOP, Verb.STOP, Verb.CRASH), group);
  }

  private void bringUp(List<Machine> group) {
    inSomeOrder(Verb.START, group);
  }

  private void inSomeOrder(Verb verb, List<Machine> group) {
    if (random.nextBoolean()) {
      wish(verb, shuffled(group));
      return;
    }
    int gapSeconds = oneOf(0, 2, 15);
    for (Machine machine : shuffled(group)) {
      if (wish(verb, List.of(machine))) {
        sleep(gapSeconds);
      }
    }
  }

  /// Replaces a deleted machine. The new one may get its name, and its address.
  private void recreate(Machine old) {
    if (inventory.machines(old::equals).isEmpty()) {
      Machine next = successor(old);
      String name = oneOf(old.name(), next.name());
      int address = oneOf(old.address(), old.address(), next.address());
      add(new Machine(name, next.kind(), old.agent(), old.zone(), address));
    }
  }

  private Machine successor(Machine old) {
    return fresh(old.isServer() ? serverKind() : old.kind(), old.agent(), old.zone());
  }

  private Machine fresh(Kind kind, boolean agent, String zone) {
    lastNumber++;
    String prefix = kind == Kind.SERVER || kind == Kind.LASTING ? "s" : "m";
    return new Machine(prefix + lastNumber, kind, agent, zone, lastNumber);
  }

  private void add(Machine machine) {
    wish(new Step(Verb.ADD, machine.words()));
  }

  /// Waits for a moment, or for longer than a promotion or the replacement of a voter takes.
  private void pause() {
    sleep(oneOf(0, 3, 10, 10, 45, 45, 45, 45, 90, Inventory.RECOVERY_SECONDS));
  }

  private void sleep(int seconds) {
    wish(Step.of(Verb.WAIT, String.valueOf(seconds)));
  }

  private boolean wish(Verb verb, List<Machine> machines) {
    return wish(new Step(verb, machines.stream().map(Machine::name).toList()));
  }

  private boolean wish(Step step) {
    return inventory.take(step).map(steps::add).isPresent();
  }

  // --------------------------------------------------------------------------------------- Choices

  private Kind serverKind() {
    return inventory.needsMarks() ? Kind.LASTING : Kind.SERVER;
  }

  private boolean hasRoom() {
    return inventory.machines(inventory::runs).size() < MEMBERS_MAX;
  }

  private List<Machine> others() {
    return inventory.machines(Predicate.not(Machine::isServer));
  }

  /// Returns machines that share a fate: a role, a zone, or nothing.
  private List<Machine> group() {
    String zone = oneOf(Layout.ZONES);
    return oneOf(
        inventory.servers(),
        others(),
        inventory.machines(each -> each.zone().equals(zone)),
        some(inventory.machines(_ -> true)));
  }

  private List<Machine> some(List<Machine> all) {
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
