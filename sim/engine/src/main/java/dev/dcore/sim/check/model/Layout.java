package dev.dcore.sim.check.model;

import java.util.Arrays;

/// The layout of the `int[]` in which the model checker encodes a state of the whole cluster. Most
/// methods return an index into that array. The diagram gives each section's length for `n` nodes.
///
/// ```text
/// +--------+-------+---------+--------------+---------+---------------+---------+
/// | locals | times | globals | timers fired | history | faults so far | network |
/// +--------+-------+---------+--------------+---------+---------------+---------+
///     n        n        1           n            1            5          any
/// ```
///
/// Locals (node states), times, globals and the history are ids from [Nodes], [Clocks], [Globals]
/// and [Histories]. The sections up to and including `globals` form the *view*, which is all that
/// the checked properties can see.
///
/// The network has one entry per message in flight: twice the message's id, plus 1 if a crash has
/// broken its stream. Stream messages come first, sorted by sender and receiver and then in the
/// order of sending. Datagrams follow, sorted by id.
record Layout(int nodes) {
  int time(int node) {
    return nodes + node;
  }

  int globals() {
    return 2 * nodes;
  }

  int fired(int node) {
    return 2 * nodes + 1 + node;
  }

  int history() {
    return 3 * nodes + 1;
  }

  int crashes() {
    return history() + 1;
  }

  int losses() {
    return history() + 2;
  }

  int duplicates() {
    return history() + 3;
  }

  int suspicions() {
    return history() + 4;
  }

  int pauses() {
    return history() + 5;
  }

  int network() {
    return history() + 6;
  }

  int[] view(int[] state) {
    return Arrays.copyOf(state, globals() + 1);
  }

  /// Sorts the network entries into their canonical order, after entries were appended or replaced.
  ///
  /// @param from the first entry that may be out of place
  void sort(int[] state, int from, Nodes registry) {
    int first = network();
    for (int i = from; i < state.length; i++) {
      int entry = state[i];
      int rank = rank(entry, registry);
      int position = i;
      for (; position > first && rank(state[position - 1], registry) > rank; position--) {
        state[position] = state[position - 1];
      }
      state[position] = entry;
    }
  }

  /// Returns the sort key of a network entry. Equal datagrams have the same key, and so do all
  /// messages on one stream.
  int rank(int entry, Nodes registry) {
    Message message = registry.message(entry >> 1);
    // The keys of stream messages are negative, so that they sort before all datagrams.
    return message.stream() ? (message.from() - nodes) * nodes + message.to() : entry;
  }
}
