package dev.dcore.sim.guided;

/// The ways in which [Coverage] looks at a run. A state of a view is a pair of things that met.
/// Pairs name no node, and are few enough that a rare one means something.
enum View {
  /// An [event][EventKinds] or the type of a message, alone.
  ACTION(false),

  /// A fault that a node suffers, and its last message.
  FAULT(false),

  /// An event or the type of a message, and the previous one of its node.
  SEQUENCE(true),

  /// A branch of the user's code, and the branch before it.
  BRANCHES(true);

  /// Whether a pair is another state when it occurs for the 2nd, 4th, 8th or 16th time, as in AFL.
  final boolean counted;

  View(boolean counted) {
    this.counted = counted;
  }
}
