package dev.dcore.checks.operator;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// The servers `s1` to `sN` that a plan begins with, and the options of all members.
///
/// @param seeds how many of those servers are seeds
/// @param zones whether members publish their zones
/// @param graceSeconds the time until a temporary member is written off
record Layout(
    int expect,
    Machine.Kind servers,
    boolean agents,
    int seeds,
    boolean zones,
    int electionMillis,
    int graceSeconds) {
  static final List<String> ZONES = List.of("a", "b", "c");

  static Layout parse(String text) {
    Map<String, String> values = new TreeMap<>();
    for (String pair : text.strip().split(" +", -1)) {
      values.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
    }
    return new Layout(
        Integer.parseInt(values.getOrDefault("expect", "3")),
        Machine.Kind.parse(values.getOrDefault("kind", "server")),
        Boolean.parseBoolean(values.getOrDefault("agents", "true")),
        Integer.parseInt(values.getOrDefault("seeds", "1")),
        Boolean.parseBoolean(values.getOrDefault("zones", "false")),
        Integer.parseInt(values.getOrDefault("election", "500")),
        Integer.parseInt(values.getOrDefault("grace", "3600")));
  }

  List<Machine> founders() {
    return IntStream.rangeClosed(1, expect)
        .mapToObj(i -> new Machine("s" + i, servers, agents, ZONES.get((i - 1) % ZONES.size()), i))
        .toList();
  }

  /// How many disks of servers may be lost at a time.
  int minority() {
    return (expect - 1) / 2;
  }

  Layout withExpect(int other) {
    return new Layout(
        other, servers, agents, Math.min(seeds, other), zones, electionMillis, graceSeconds);
  }

  @Override
  public String toString() {
    return "expect=%d kind=%s agents=%b seeds=%d zones=%b election=%d grace=%d"
        .formatted(expect, servers.word(), agents, seeds, zones, electionMillis, graceSeconds);
  }
}
