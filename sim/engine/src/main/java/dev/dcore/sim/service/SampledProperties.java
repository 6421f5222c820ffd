package dev.dcore.sim.service;

import dev.dcore.sim.time.EventQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Evaluates the properties of one simulated run after every event. An `always` property is an
/// invariant, and a `sometimes` property is a situation that some run should reach.
final class SampledProperties {
  /// Maximum time between two evaluations. A periodic tick is needed because a condition that reads
  /// a clock can change without any event.
  static final long TICK_NANOS = Duration.ofMillis(20).toNanos();

  private record Property(String description, BooleanSupplier condition) {}

  private final EventQueue queue;
  private final Function<String, RunFailed> failureFactory;
  private final List<Property> invariants = new ArrayList<>();
  private final List<Property> unreachedSituations = new ArrayList<>();
  private final Map<String, Boolean> reached = new LinkedHashMap<>();
  private boolean watching;
  private boolean evaluating;

  /// Whether evaluation is suspended until the next tick. A condition that schedules events would
  /// otherwise trigger itself forever.
  private boolean suspended;

  /// Creates an empty set of properties.
  ///
  /// @param failureFactory a function that turns the description of a violation into the error to
  ///   throw
  SampledProperties(EventQueue queue, Function<String, RunFailed> failureFactory) {
    this.queue = queue;
    this.failureFactory = failureFactory;
  }

  void always(String invariant, BooleanSupplier condition) {
    invariants.add(new Property(invariant, condition));
    watch();
  }

  boolean hasInvariants() {
    return !invariants.isEmpty();
  }

  void sometimes(String situation, BooleanSupplier condition) {
    unreachedSituations.add(new Property(situation, condition));
    reached.putIfAbsent(situation, false);
    watch();
  }

  Map<String, Boolean> reached() {
    return new LinkedHashMap<>(reached);
  }

  private void watch() {
    if (!watching) {
      watching = true;
      queue.afterEachEvent(this::evaluate);
      tick();
    }
  }

  private void tick() {
    suspended = false;
    queue.in(TICK_NANOS, this::tick);
  }

  private void evaluate() {
    if (evaluating || suspended) { // A condition that advances time re-enters this method.
      return;
    }
    long scheduled = queue.scheduled();
    evaluating = true;
    try {
      for (Property invariant : invariants) {
        if (!invariant.condition().getAsBoolean()) {
          throw failureFactory.apply("it is not true that " + invariant.description());
        }
      }
      unreachedSituations.removeIf(this::recordIfReached);
    } finally {
      evaluating = false;
      suspended = queue.scheduled() != scheduled;
    }
  }

  private boolean recordIfReached(Property situation) {
    return reached.merge(
        situation.description(), situation.condition().getAsBoolean(), Boolean::logicalOr);
  }
}
