package dev.dcore.bench.features;

import java.util.EnumMap;
import java.util.Map;

/// A row of [Features].
///
/// @param gets the plain gets that one operation needs at least
/// @param puts the plain puts that it needs at least
/// @param sized whether the operation carries a value, and so is measured with each size
/// @param loads the load for each interface that has the feature
record Feature(String name, int gets, int puts, boolean sized, Map<Via, Load> loads) {
  /// Prepares a turn, which is not timed, and returns the operation that its callers repeat.
  @FunctionalInterface
  interface Load {
    Turn.Operation prepare(Turn turn) throws Exception;
  }

  static Feature needing(int gets, int puts, String name) {
    return new Feature(name, gets, puts, false, Map.of());
  }

  Feature withValues() {
    return new Feature(name, gets, puts, true, loads);
  }

  /// A member and a client share their API.
  Feature java(Load load) {
    return with(Via.MEMBER, load).with(Via.CLIENT, load);
  }

  Feature http(Load load) {
    return with(Via.HTTP, load);
  }

  Feature command(Load load) {
    return with(Via.COMMAND, load);
  }

  private Feature with(Via via, Load load) {
    Map<Via, Load> all = new EnumMap<>(Via.class);
    all.putAll(loads);
    all.put(via, load);
    return new Feature(name, gets, puts, sized, all);
  }

  /// Describes the needs, as in `get, 2 puts`.
  String needs() {
    return gets == 0 || puts == 0
        ? count(gets, "get") + count(puts, "put")
        : count(gets, "get") + ", " + count(puts, "put");
  }

  private static String count(int number, String noun) {
    return number == 0 ? "" : number == 1 ? noun : number + " " + noun + "s";
  }
}
