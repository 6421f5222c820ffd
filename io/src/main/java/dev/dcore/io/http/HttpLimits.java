package dev.dcore.io.http;

import dev.dcore.io.internal.platform.OpenFiles;
import dev.dcore.kernel.annotations.Internal;
import java.time.Duration;

/// The limits of an [HttpPort]. The process's memory budget for clients may impose lower limits.
///
/// @param connectionsMax the maximum number of open connections. At the limit, the oldest idle
///   connections are closed
/// @param requestWait how long a new connection may take to send its first request
/// @param idleWait how long an idle connection is kept alive. It must exceed the clients' idle
///   timeout, or a connection could be closed while its next request is in flight
/// @param stallWait how long a client may stall while it sends a body or reads a response. This is
///   also how long a request may wait for memory
/// @param workBytesMax the memory budget for all requests in progress. It covers large request
///   bodies and the data that is loaded to build large responses
/// @param answerBytesMax the memory budget for large responses that clients have not read yet
@Internal
public record HttpLimits(
    int connectionsMax,
    Duration requestWait,
    Duration idleWait,
    Duration stallWait,
    long workBytesMax,
    long answerBytesMax) {
  /// Lower bound of the default connection limit, used if the open-file limit is low or unknown.
  private static final int CONNECTIONS_MIN = 2_048;

  /// Upper bound of the default connection limit: enough for over ten thousand watchers.
  private static final int CONNECTIONS_MAX = 16_384;

  /// The default limits. Each memory budget fits 64 of the store's largest values; further requests
  /// and responses wait. The connection limit is high, so that a client can open a connection per
  /// thread and per watch.
  public static final HttpLimits DEFAULT =
      new HttpLimits(
          connectionsFor(OpenFiles.max(OpenFiles.LIMITS).orElse(0)),
          Duration.ofSeconds(10),
          Duration.ofMinutes(2),
          Duration.ofSeconds(20),
          32L << 20,
          32L << 20);

  /// Returns the default connection limit for a process that may open this many files. A quarter of
  /// the file descriptors is left for the store and for connections to other nodes.
  static int connectionsFor(long openFilesMax) {
    return Math.clamp(openFilesMax / 4 * 3, CONNECTIONS_MIN, CONNECTIONS_MAX);
  }
}
