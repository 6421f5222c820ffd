package dev.dcore.bench.page;

import java.util.List;

/// One load, and the systems that the page compares under it.
///
/// @param label for the reader
/// @param ours the first is compared with the peers
record Measurement(
    String label, String unit, boolean lowerIsBetter, List<Subject> ours, List<Subject> peers) {
  /// One system under that load.
  ///
  /// @param figure the name of its row in the results
  /// @param note how it differs, above all in durability
  record Subject(String title, String figure, String note) {}
}
