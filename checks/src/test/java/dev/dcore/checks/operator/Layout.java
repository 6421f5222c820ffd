package dev.dcore.checks.operator;

import dev.dcore.checks.guides.Subject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The members `m1` to `mN` that a plan begins with, and the options of all members.
///
/// @param named whether members get the voters' names, and not only their number with `expect`
/// @param oneSeed whether the first voter is the only seed. Otherwise all voters are seeds
/// @param graceSeconds the time until a temporary member is written off
/// @param guides the manual's patterns that run on the members
record Layout(
    int voters,
    boolean named,
    Machine.Kind kind,
    boolean oneSeed,
    int electionMillis,
    int graceSeconds,
    List<Subject> guides) {

  static Layout parse(String text) {
    Map<String, String> values = new TreeMap<>();
    for (String pair : text.strip().split(" +", -1)) {
      values.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
    }
    return new Layout(
        Integer.parseInt(values.getOrDefault("voters", values.get("expect"))),
        values.containsKey("voters"),
        Machine.Kind.parse(values.getOrDefault("kind", "unmarked")),
        values.getOrDefault("seeds", "all").equals("one"),
        Integer.parseInt(values.getOrDefault("election", "500")),
        Integer.parseInt(values.getOrDefault("grace", "3600")),
        Stream.ofNullable(values.get("guides"))
            .flatMap(names -> Stream.of(names.split(",")))
            .map(Subject::valueOf)
            .toList());
  }

  /// Returns the cluster of the manual's examples.
  static Layout ofManual(boolean named, List<Subject> guides) {
    return new Layout(3, named, Machine.Kind.UNMARKED, false, 500, 3_600, guides);
  }

  List<Machine> founders() {
    return IntStream.rangeClosed(1, voters)
        .mapToObj(i -> new Machine("m" + i, kind, i, false))
        .toList();
  }

  @Override
  public String toString() {
    return "%s=%d kind=%s seeds=%s election=%d grace=%d%s"
        .formatted(
            named ? "voters" : "expect",
            voters,
            kind.word(),
            oneSeed ? "one" : "all",
            electionMillis,
            graceSeconds,
            guides.isEmpty()
                ? ""
                : guides.stream()
                    .map(Subject::name)
                    .collect(Collectors.joining(",", " guides=", "")));
  }
}
