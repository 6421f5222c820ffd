package dev.dcore.checks.operator;

import java.util.List;
import java.util.stream.Collectors;

/// A layout, and what its operator does once the founders have started. The text form is one line,
/// with a semicolon before each step.
record Plan(Layout layout, List<Step> steps) {
  Plan {
    steps = List.copyOf(steps);
  }

  static Plan parse(String text) {
    List<String> parts = List.of(text.split(";"));
    return new Plan(
        Layout.parse(parts.getFirst()), parts.stream().skip(1).map(Step::parse).toList());
  }

  @Override
  public String toString() {
    return layout + steps.stream().map(step -> "; " + step).collect(Collectors.joining());
  }
}
