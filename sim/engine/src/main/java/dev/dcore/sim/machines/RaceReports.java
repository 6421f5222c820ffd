package dev.dcore.sim.machines;

import dev.dcore.kernel.base.ShownText;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.races.Race;
import dev.dcore.sim.threads.races.RaceOptions;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Turns the data races of one run into warnings or a failure, unless the user has accepted them.
public final class RaceReports {
  private final World world;
  private final List<String> accepted = new ArrayList<>(RaceOptions.ofJvm().accepted());

  /// The variables and sites of the races so far. A loop may repeat a race millions of times.
  private final Set<List<String>> seen = new LinkedHashSet<>();

  private final Set<String> warned = new LinkedHashSet<>();
  private boolean fails = RaceOptions.ofJvm().fails();

  RaceReports(World world) {
    this.world = world;
  }

  public void failFromNowOn() {
    fails = true;
    seen.clear();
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

  void onRace(Race race) {
    if (!RaceOptions.ofJvm().isOn()
        || !seen.add(List.of(race.variable(), race.earlier().site(), race.later().site()))
        || accepted.stream().anyMatch(race::isNamed)
        || isOfTest(race)) {
      return;
    }
    String details = ShownText.lines(race.details(world.simulation().seed()));
    if (fails) {
      world.carrier().fail(race.title() + "; see " + race.lines(), details);
    } else if (warned.add(race.title())) {
      world.warnInLines(race.title() + "\n" + details);
    }
  }
}
