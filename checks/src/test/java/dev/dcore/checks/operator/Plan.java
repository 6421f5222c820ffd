package dev.dcore.checks.operator;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// A layout, and what its operator does once the cluster runs. The text form is one line, with a
/// semicolon before each step.
record Plan(Layout layout, List<Step> steps) {
  Plan {
    steps = List.copyOf(steps);
  }

  /// Returns the plan of those steps that an operator [may take][Inventory#allowed].
  static Plan allowed(Layout layout, List<Step> wishes) {
    Inventory inventory = new Inventory(layout);
    List<Step> steps = new ArrayList<>();
    wishes.forEach(wish -> inventory.take(wish).ifPresent(steps::add));
    return new Plan(layout, steps);
  }

  static Plan parse(String text) {
    List<String> parts = List.of(text.split(";"));
    return new Plan(
        Layout.parse(parts.getFirst()), parts.stream().skip(1).map(Step::parse).toList());
  }

  /// Returns the plan that ends after this many steps.
  Plan first(int count) {
    return new Plan(layout, steps.subList(0, count));
  }

  boolean adds(Machine.Kind kind) {
    return steps.stream()
        .anyMatch(step -> step.verb() == Step.Verb.ADD && step.machine().kind() == kind);
  }

  @Override
  public String toString() {
    return layout + steps.stream().map(step -> "; " + step).collect(Collectors.joining());
  }
}
