package dev.dcore.cli.sim.options;

import dev.dcore.kernel.internal.base.TypedText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses `--vary` into the values of each variable, and combines them. Invalid input throws an
/// [IllegalArgumentException] with a message for the user.
public final class Variables {
  private static final int COMBINATIONS_MAX = 10_000;

  private Variables() {}

  /// Parses arguments such as `voters=3,5`.
  ///
  /// @param builtIn the names whose letter case does not matter
  public static Map<String, List<String>> parse(List<String> arguments, List<String> builtIn) {
    Map<String, List<String>> variables = new LinkedHashMap<>();
    for (String input : arguments) {
      String[] parts = input.split("=", 2);
      if (parts.length < 2 || TypedText.word(parts[0]).isEmpty()) {
        throw new IllegalArgumentException(
            "--vary takes a name and values, such as voters=3,5,7, not \"" + input + "\"");
      }
      String name = TypedText.word(parts[0]);
      String lower = name.toLowerCase(Locale.ROOT);
      add(variables, builtIn.contains(lower) ? lower : name, parts[1]);
    }
    return variables;
  }

  /// Adds a variable, unless `input` is null.
  public static void add(Map<String, List<String>> variables, String name, @Nullable String input) {
    if (input != null && variables.put(name, Values.list(name, input)) != null) {
      throw new IllegalArgumentException(name + " is given twice: list all its values at once");
    }
  }

  /// Returns every combination of values. The last variable changes fastest.
  public static List<Map<String, String>> combinations(Map<String, List<String>> variables) {
    List<Map<String, String>> combinations = List.of(new LinkedHashMap<>());
    for (var variable : variables.entrySet()) {
      if ((long) combinations.size() * variable.getValue().size() > COMBINATIONS_MAX) {
        throw new IllegalArgumentException("a sweep can have 10,000 combinations at most");
      }
      List<Map<String, String>> extended = new ArrayList<>();
      for (Map<String, String> combination : combinations) {
        for (String value : variable.getValue()) {
          extended.add(new LinkedHashMap<>(combination));
          extended.getLast().put(variable.getKey(), value);
        }
      }
      combinations = extended;
    }
    return combinations;
  }
}
