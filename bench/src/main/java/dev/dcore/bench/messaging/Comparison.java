package dev.dcore.bench.messaging;

import dev.dcore.bench.figures.Figure;

/// Specifies a ratio for the report: one system's result divided by another's under the same load.
///
/// @param subject the system in the numerator
/// @param baseline the system in the denominator
/// @param inFlight the number of requests in flight, or 0 for one-way messages
/// @param latency whether to compare median latency instead of throughput
/// @param target the highest acceptable latency ratio, or the lowest acceptable throughput ratio
record Comparison(
    MessageSystem subject, MessageSystem baseline, int inFlight, boolean latency, double target) {
  static Comparison ofRates(
      MessageSystem subject, MessageSystem baseline, int inFlight, double atLeast) {
    return new Comparison(subject, baseline, inFlight, false, atLeast);
  }

  static Comparison ofLatencies(
      MessageSystem subject, MessageSystem baseline, int inFlight, double atMost) {
    return new Comparison(subject, baseline, inFlight, true, atMost);
  }

  Figure figure() {
    String name = subject.title() + " ÷ " + baseline.title() + ": " + load(inFlight);
    return latency
        ? Figure.atMost("p50, " + name, "ratio", target)
        : Figure.atLeast(name, "ratio", target);
  }

  static String load(int inFlight) {
    return inFlight == 0 ? "messages without an answer" : "requests, " + inFlight + " in flight";
  }
}
