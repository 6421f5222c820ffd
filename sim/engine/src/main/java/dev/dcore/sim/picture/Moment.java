package dev.dcore.sim.picture;

import org.jspecify.annotations.Nullable;

/// One entry in the timeline of a simulated run: an event, a message, or a period such as a fault.
///
/// @param node the index of the process, or [#NO_NODE]
/// @param peer the receiver of a message, or [#NO_NODE]
/// @param toNanos the end time; equal to `fromNanos` for an instantaneous event
/// @param protocol the source of an event or message, such as `Raft`
/// @param text the text to display. It is either an event's name and fields, or a phrase that is
///   meant to follow the node's name.
/// @param effect null unless this is an event or a message of a run whose fields are recorded
record Moment(
    Kind kind,
    int node,
    int peer,
    long fromNanos,
    long toNanos,
    String protocol,
    String text,
    StateRecorder.@Nullable Effect effect) {
  static final int NO_NODE = -1;

  Moment(
      Kind kind, int node, int peer, long fromNanos, long toNanos, String protocol, String text) {
    this(kind, node, peer, fromNanos, toNanos, protocol, text, null);
  }

  /// The kinds of entries, in increasing order of importance.
  enum Kind {
    DETAIL,
    /// A message that arrived.
    MESSAGE,
    /// A message that did not arrive.
    LOST,
    NOTABLE,
    WARNING,
    /// A node is down.
    DOWN,
    /// A node is the Raft leader.
    LEADER,
    FAULT,
    /// An invariant is violated.
    BROKEN;

    /// Whether entries of this kind are so frequent that some may be dropped.
    boolean isFrequent() {
      return compareTo(NOTABLE) < 0;
    }
  }

  /// Returns a copy that ends at the given time.
  Moment until(long end) {
    return new Moment(kind, node, peer, fromNanos, end, protocol, text, effect);
  }

  /// Returns a copy in which the process index `oldIndex` is replaced by `newIndex`.
  Moment renumbered(int oldIndex, int newIndex) {
    return new Moment(
        kind,
        node == oldIndex ? newIndex : node,
        peer == oldIndex ? newIndex : peer,
        fromNanos,
        toNanos,
        protocol,
        text,
        effect);
  }

  /// Returns a copy of this message that is marked as never delivered.
  Moment lost() {
    return new Moment(Kind.LOST, node, peer, fromNanos, fromNanos, protocol, text);
  }

  Moment withText(String newText) {
    return newText.equals(text)
        ? this
        : new Moment(kind, node, peer, fromNanos, toNanos, protocol, newText, effect);
  }
}
