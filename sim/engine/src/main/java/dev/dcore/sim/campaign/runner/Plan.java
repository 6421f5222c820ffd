package dev.dcore.sim.campaign.runner;

import java.util.ArrayList;
import java.util.List;

/// All settings of a simulated run except its seed. A plan and a seed together determine the run.
/// Each random decision in a run is called a *draw*. The options `--only` and `--forks` ([Draws])
/// override some of the draws.
///
/// @param <P> the implementing type
public interface Plan<P extends Plan<P>> {
  Dialect dialect();

  Draws draws();

  P with(Draws draws);

  /// Returns a short description of what is simulated, such as `raft, 5 nodes`.
  String subject();

  /// Returns the command line that runs a seed. It omits the options that correspond to [#draws].
  List<String> command(long seed);

  /// Returns copies of this plan that inject faults for less time, shortest first. Shrinking tries
  /// them to simplify a failing run.
  List<P> shorter();

  /// Returns a copy in which only the listed draws may differ from their fault-free values.
  default P withOnly(List<String> drawLabels) {
    return with(new Draws(drawLabels, draws().forks()));
  }

  default String title(long seed) {
    return subject() + ", seed " + seed;
  }

  /// Returns the command that replays a seed.
  default String replay(long seed) {
    List<String> words = new ArrayList<>();
    if (dialect() == Dialect.COMMAND) {
      words.addAll(ReplayCommand.environment(System.getProperties()));
    }
    words.addAll(command(seed));
    words.addAll(draws().options(dialect()));
    return String.join(" ", words);
  }
}
