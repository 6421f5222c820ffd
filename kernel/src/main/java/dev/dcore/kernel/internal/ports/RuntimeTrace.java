package dev.dcore.kernel.internal.ports;

import dev.dcore.kernel.internal.base.TraceName;
import dev.dcore.kernel.monitoring.TraceRecord;

/// The events that a node's runtime writes to its diagnostic trace.
public sealed interface RuntimeTrace extends TraceRecord {
  /// A protocol state machine has received an input.
  @TraceName("step")
  record Stepped(String protocol, String input) implements RuntimeTrace {
    @Override
    public Level level() {
      return Level.STEP;
    }
  }

  /// A protocol has produced an effect. `to` names the I/O interface or the other protocol that
  /// handles it.
  @TraceName("effect")
  record Routed(String effect, String to) implements RuntimeTrace {
    @Override
    public Level level() {
      return Level.STEP;
    }
  }

  /// A frame was dropped, for example because it is malformed or belongs to another cluster.
  record FrameDropped(String from, String reason) implements RuntimeTrace {}

  /// A service's message was not sent, because it exceeds the limit.
  record MessageTooLarge(String type, int bytes, int limit) implements RuntimeTrace, Warning {}

  /// The connection to a peer accepts no more frames. The event is not repeated while the condition
  /// lasts.
  record StreamRefused(String to) implements RuntimeTrace, Warning {}

  /// Connections to a live member keep breaking or cannot be opened. The event is not repeated
  /// while the condition lasts.
  record StreamsFail(String to, String reason) implements RuntimeTrace, Warning {}

  /// The node has loaded or created its identity. `boot` counts the node's starts.
  record Booted(String id, long boot) implements RuntimeTrace, Notable {}

  /// The cluster's id could not be saved. After a restart, the node gets the id from the members in
  /// its saved member list.
  record ClusterNotKept(String reason) implements RuntimeTrace, Warning {}

  /// The saved list of members cannot be read, and is ignored.
  record SnapshotIgnored(String reason) implements RuntimeTrace, Warning {}

  /// The member list could not be saved. The save is retried.
  record SnapshotNotSaved(String reason) implements RuntimeTrace, Warning {}

  /// A service's durable key-value storage cannot write. After a disk error, it reopens.
  record KeysStopped(String keys, String reason) implements RuntimeTrace, Warning {}

  /// The node has stopped itself.
  record Halted(String reason) implements RuntimeTrace, Warning {}
}
