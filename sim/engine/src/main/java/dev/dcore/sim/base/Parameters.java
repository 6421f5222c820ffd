package dev.dcore.sim.base;

import dev.dcore.kernel.internal.base.TypedSpan;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The values that `--vary` gives to a user's file for one run.
public final class Parameters {
  private final Map<String, String> values;
  private final Set<String> asked = new TreeSet<>();

  /// @param values as the user typed them, by name
  public Parameters(Map<String, String> values) {
    this.values = new TreeMap<>(values);
  }

  /// @throws IllegalArgumentException if the value is not an integer
  public long get(String name, long defaultValue) {
    String value = ask(name);
    try {
      return value == null ? defaultValue : Long.parseLong(value);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(name + " must be an integer, not \"" + value + "\"", e);
    }
  }

  /// @throws IllegalArgumentException if the value is not a duration
  public Duration get(String name, Duration defaultValue) {
    String value = ask(name);
    return value == null
        ? defaultValue
        : Duration.ofNanos(Math.round(TypedSpan.nanos(name, value)));
  }

  private @Nullable String ask(String name) {
    asked.add(name);
    return values.get(name);
  }

  /// Returns the names that the file has asked for.
  public Set<String> asked() {
    return asked;
  }
}
