package dev.dcore.sim.pairs;

/// When a feature is used, relative to the condition.
enum Round {
  BEFORE,
  /// After the backup, so that the restore undoes it.
  UNSAVED,
  /// As the condition sets in.
  DURING,
  /// Once leases and failovers have run their course. This round gives the table's cell.
  SETTLED,
  LIFTED;

  /// All rounds' values have the same length, so that overwriting one needs no room.
  @SuppressWarnings("EnumOrdinal") // The number only has to be distinct.
  String value(String name) {
    return name + "-" + ordinal();
  }
}
