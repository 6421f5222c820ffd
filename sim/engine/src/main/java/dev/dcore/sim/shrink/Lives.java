package dev.dcore.sim.shrink;

import dev.dcore.sim.runtime.Fault;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Frees a shrunk run from the restarts that it needs only for a name.
///
/// Each *life* of a process has its own random streams, so a preemption in `shop/life-2` is drawn
/// only after a restart. The surprise `world/shop/life-2/begins#NANOS` replaces that restart: at
/// this time, the running process switches to the streams of its next life. No seed draws it.
final class Lives {
  private static final Pattern LIFE = Pattern.compile("(world/[^/]+/life-)(\\d+)/.*");

  private Lives() {}

  /// Returns variants of a run's surprises, in which later lives begin without the given faults.
  static List<List<String>> without(List<String> faults, Attempt run) {
    List<String> rest = run.surprises().stream().filter(each -> !faults.contains(each)).toList();
    List<String> lives =
        rest.stream()
            .map(LIFE::matcher)
            .filter(Matcher::matches)
            .flatMap(
                last ->
                    IntStream.rangeClosed(2, Integer.parseInt(last.group(2)))
                        .mapToObj(life -> last.group(1) + life + "/begins"))
            .distinct()
            .filter(life -> rest.stream().noneMatch(each -> each.startsWith(life)))
            .toList();
    if (lives.isEmpty() || faults.isEmpty()) {
      return List.of();
    }
    return Stream.concat(Stream.of(lives), lives.stream().map(List::of))
        .distinct()
        .flatMap(
            begun ->
                times(run)
                    .map(
                        nanos ->
                            Stream.concat(
                                    rest.stream(), begun.stream().map(life -> life + "#" + nanos))
                                .toList()))
        .toList();
  }

  /// A life may have to begin when it did, or earlier if the clients waited for the restart.
  private static Stream<Long> times(Attempt run) {
    Stream<Long> ofFaults =
        run.story().stream()
            .flatMap(
                each ->
                    each.what() instanceof Fault fault
                        ? Stream.of(each.atNanos() + fault.nanos(), each.atNanos())
                        : Stream.empty());
    return Stream.concat(Stream.of(0L), ofFaults).distinct();
  }
}
