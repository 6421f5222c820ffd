package dev.dcore.bench.page;

import java.util.List;

/// One workload on the benchmark page, and the systems that ours is compared with. The saved
/// results have one row per system, named `LOAD: SYSTEM`.
///
/// @param label the workload's title on the page
/// @param load the workload's name in the results
/// @param peers the other systems' names in the results
/// @param showsLowest whether the page shows each system's lowest start instead of its median
record Measurement(
    String label, String unit, String load, List<String> peers, boolean showsLowest) {
  Measurement(String label, String unit, String load, String... peers) {
    this(label, unit, load, List.of(peers), false);
  }

  /// Returns the name of a system's row in the results.
  String figure(String system) {
    return load + ": " + system;
  }

  /// Returns the measurement of another metric of the same workload, such as `p99`.
  Measurement aspect(String name) {
    return new Measurement(label, unit, load + ", " + name, peers, showsLowest);
  }

  /// Returns a copy that compares our system with the given one only.
  Measurement against(String peer) {
    return new Measurement(label, unit, load, List.of(peer), showsLowest);
  }

  /// Returns a copy that shows the start with the lowest result.
  Measurement lowest(String newLabel) {
    return new Measurement(newLabel, unit, load, peers, true);
  }
}
