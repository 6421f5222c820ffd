package dev.dcore.sim.searched;

import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import java.util.List;
import java.util.function.Consumer;

/// A node's inputs other than messages. The cues fire in order, each at any point in a run.
///
/// A protocol's own timers would fire forever. A script lists only the few that matter, which keeps
/// the search small enough to finish.
final class Script<C> {
  private final Timers<C> timers;
  private List<C> rest = List.of();

  Script(Host host, Consumer<C> perform) {
    timers =
        host.timers(
            cue -> {
              play(rest);
              perform.accept(cue);
            });
  }

  void play(List<C> cues) {
    if (!cues.isEmpty()) {
      timers.set(cues.getFirst(), 1);
      rest = List.copyOf(cues.subList(1, cues.size()));
    }
  }
}
