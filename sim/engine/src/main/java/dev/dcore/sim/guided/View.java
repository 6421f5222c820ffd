package dev.dcore.sim.guided;

/// The kinds of coverage that [Coverage] records to guide the search for bugs.
///
/// Coverage is measured in abstract *states*. Each constant says what counts as a state: either a
/// single observation, or a pair of observations. A state does not include the node on which it was
/// observed. This keeps the number of states small, so that reaching a rare state really indicates
/// unusual behaviour.
enum View {
  /// A single [event][EventKinds] or message type.
  ACTION(false),

  /// A fault, paired with the type of the last message that the affected node sent.
  FAULT(false),

  /// Two consecutive events, or message types, of one node.
  SEQUENCE(true),

  /// A branch taken in the user's code, paired with the branch taken before it.
  BRANCHES(true);

  /// Whether the 2nd, 4th, 8th and 16th occurrences of a state count as new states, like the hit
  /// counts of the AFL fuzzer.
  final boolean countsHits;

  View(boolean countsHits) {
    this.countsHits = countsHits;
  }
}
