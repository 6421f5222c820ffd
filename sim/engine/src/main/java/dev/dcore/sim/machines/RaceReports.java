package dev.dcore.sim.machines;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.base.Ending;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.ThreadObserver;
import dev.dcore.sim.threads.races.Race;
import dev.dcore.sim.threads.races.RaceOptions;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Turns the data races of one run into warnings or a failure, unless the user has accepted them.
public final class RaceReports {
  private static final int CALLERS_MAX = 6;

  /// The sites of the races that have failed a run in this JVM.
  private static final Set<String> RACY_SITES = new ConcurrentSkipListSet<>();

  private final World world;
  private final List<String> accepted = new ArrayList<>(RaceOptions.ofJvm().accepted());

  /// The variables and sites of the races so far. A loop may repeat a race millions of times.
  private final Set<List<String>> seen = new LinkedHashSet<>();

  private final Set<String> warned = new LinkedHashSet<>();
  private Predicate<Race> fails = _ -> RaceOptions.ofJvm().fails();
  private boolean isPlain;

  RaceReports(World world) {
    this.world = world;
  }

  /// Begins the detection. A traced replay also records who calls the sites that have raced.
  void start(Carrier carrier) {
    carrier.reportRacesTo(this::onRace);
    if (!carrier.observer.equals(ThreadObserver.NONE) && !RACY_SITES.isEmpty()) {
      carrier.detector().watch(List.copyOf(RACY_SITES), () -> carrier.really(RaceReports::callers));
    }
  }

  /// Call it on the thread of `main`, when that has returned.
  public void onMainReturned() {
    world.carrier().detector().onTestEnded();
  }

  private static String callers() {
    return Stream.of(Thread.currentThread().getStackTrace())
        .filter(Stacks::isUsers)
        .map(it -> it.getClassName() + "." + it.getMethodName() + "(" + Stacks.lineOf(it) + ")")
        .skip(1)
        .limit(CALLERS_MAX)
        .map(it -> "\n      called from " + it)
        .collect(Collectors.joining());
  }

  /// From now on, these races fail the run, and all others are warnings.
  public void failOn(Predicate<Race> races) {
    fails = races;
    seen.clear();
  }

  /// From now on, races are described [for an ordinary test][Race#plainDetails].
  public void describePlainly() {
    isPlain = true;
  }

  public void accept(String name) {
    if (!Race.isName(name)) {
      throw new IllegalArgumentException(
          "\"" + name + "\" does not name a race: give a field or a method, such as Stats.hits");
    }
    accepted.add(name);
  }

  private boolean isOfTest(Race race) {
    SimThread thread = world.carrier().running();
    return thread != null && world.carrier().really(() -> thread.actsForTest(race.owner()));
  }

  private void onRace(Race race) {
    if (!RaceOptions.ofJvm().isOn()
        || !seen.add(List.of(race.variable(), race.earlier().site(), race.later().site()))
        || accepted.stream().anyMatch(race::isNamed)
        || isOfTest(race)) {
      return;
    }
    long seed = world.simulation().seed();
    String details = ShownText.lines(isPlain ? race.plainDetails(seed) : race.details(seed));
    if (world.carrier().really(() -> fails.test(race))) {
      List<String> sites = List.of(race.earlier().site(), race.later().site());
      boolean _ = world.carrier().really(() -> RACY_SITES.addAll(sites));
      world.carrier().fail(Ending.RACE, race.title() + "; see " + race.lines(), details);
    } else if (warned.add(race.title())) {
      world.warn(new Caveat(race.title() + "\n" + details, Caveat.Kind.RACE));
    }
  }
}
