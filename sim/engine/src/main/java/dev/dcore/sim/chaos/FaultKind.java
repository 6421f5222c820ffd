package dev.dcore.sim.chaos;

import dev.dcore.kernel.annotations.Api;

/// The kinds of faults that the simulator injects. [#CONNECTION_RESET], [#IDLE_DROP],
/// [#DNS_FAILURE], [#SLOW_DNS] and [#REPLY_STALL] affect only programs that use simulated sockets.
@Api
public enum FaultKind {
  /// The process is killed, and later restarts with the same disk.
  CRASH,
  /// The machine loses power, so unsynced data may be lost.
  POWER_LOSS,
  /// The process is frozen while its clock keeps running, as in a long garbage collection.
  PAUSE,
  /// The whole machine is frozen, including its clock.
  SUSPEND,
  /// A machine's clock runs fast or slow.
  CLOCK_DRIFT,
  /// A process handles each input slowly.
  SLOW_PROCESS,
  /// A node leaves the cluster gracefully, and later restarts.
  LEAVE,
  /// The network splits into two sides that cannot reach each other.
  PARTITION,
  /// One node cannot send to another, but still receives from it.
  ONE_WAY_CUT,
  /// One node either cannot receive from any other node, or cannot send to any.
  DEAF_OR_MUTE,
  /// Datagrams are lost.
  LOSS,
  /// Datagrams arrive twice.
  DUPLICATION,
  /// Datagrams arrive out of order.
  REORDERING,
  /// Network latency increases.
  SLOW_NETWORK,
  /// The process is killed, and restarts on a disk whose operations often fail.
  DISK_ERRORS,
  /// All machines lose power at once.
  POWER_LOSS_OF_ALL,
  /// A disk delays some operations, or hangs completely.
  DISK_STALLS,
  /// Some disk writes and syncs fail while the process is running.
  DISK_FAILURES,
  /// A disk runs out of space.
  DISK_FULL,
  /// A TCP connection is reset, often between a request and its reply.
  CONNECTION_RESET,
  /// An idle TCP connection is dropped, and neither end is notified.
  IDLE_DROP,
  /// A machine's name lookups fail.
  DNS_FAILURE,
  /// A machine's name lookups take seconds.
  SLOW_DNS,
  /// A request or a reply between two machines is late, or the reply stops halfway and never ends.
  REPLY_STALL,
  /// A process has a fraction of a core, and pays for its messages, log entries and TLS handshakes.
  /// This fault is injected only if it is named.
  STARVATION,
  /// A protocol's node loses power, and never returns. This fault is injected only if it is named.
  PERMANENT_CRASH,
  /// A protocol's node loses its disk, and returns with the same name and a new id. This fault is
  /// injected only if it is named.
  DISK_LOSS,
  /// A new node joins a protocol's cluster. This fault is injected only if it is named.
  LATE_JOIN
}
