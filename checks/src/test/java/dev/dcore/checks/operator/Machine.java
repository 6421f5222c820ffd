package dev.dcore.checks.operator;

import java.util.List;
import java.util.Locale;

/// A member, as its operator configures it. The text form is `m4 lasting 4 seeds-only`, where the
/// last word is optional.
///
/// @param address a number that stands for its address
/// @param seedsOnly whether it gets neither `voters` nor `expect`
record Machine(String name, Kind kind, int address, boolean seedsOnly) {
  enum Kind {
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
        words.get(0), Kind.parse(words.get(1)), Integer.parseInt(words.get(2)), words.size() > 3);
  }

  List<String> words() {
    return List.of(name, kind.word(), String.valueOf(address), "seeds-only")
        .subList(0, seedsOnly ? 4 : 3);
  }

  boolean mayVote() {
    return kind == Kind.LASTING || kind == Kind.UNMARKED;
  }

  Machine withOtherMark() {
    return new Machine(
        name, kind == Kind.LASTING ? Kind.UNMARKED : Kind.LASTING, address, seedsOnly);
  }
}
