package dev.dcore.checks.operator;

import java.util.List;
import java.util.Locale;

/// A member, as its operator configures it. The text form is `s4 lasting agent a 4`.
///
/// @param agent whether it is an agent, and not embedded in a program
/// @param zone its zone, which it publishes only if the layout has zones
/// @param address a number that stands for its address. The seeds have the lowest ones
record Machine(String name, Kind kind, boolean agent, String zone, int address) {
  /// The operator keeps the disks of servers, and may delete all others at any time.
  enum Kind {
    /// A server that says nothing about its disk.
    SERVER,
    /// A server that is marked as lasting.
    LASTING,
    UNMARKED,
    TEMPORARY,
    WITHOUT_REPLICA;

    static Kind parse(String word) {
      return valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  static Machine parse(List<String> words) {
    return new Machine(
        words.get(0),
        Kind.parse(words.get(1)),
        words.get(2).equals("agent"),
        words.get(3),
        Integer.parseInt(words.get(4)));
  }

  List<String> words() {
    return List.of(name, kind.word(), agent ? "agent" : "embedded", zone, String.valueOf(address));
  }

  boolean isServer() {
    return kind == Kind.SERVER || kind == Kind.LASTING;
  }

  Machine marked() {
    return new Machine(name, Kind.LASTING, agent, zone, address);
  }
}
