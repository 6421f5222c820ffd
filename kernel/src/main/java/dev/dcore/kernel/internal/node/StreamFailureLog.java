package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/// Logs peers whose streams are full or keep breaking. A series of failures (an *episode*) is
/// logged only once, because a loaded node would otherwise report it a hundred times a second.
final class StreamFailureLog {
  /// An episode ends after this long without a failure. This is longer than the transport's timeout
  /// for a peer that does not read, so repeated timeouts count as one episode.
  static final long EPISODE_GAP_NANOS = Duration.ofSeconds(90).toNanos();

  /// Broken streams are reported only if they keep breaking for this long. If the peer has simply
  /// stopped, the failure detector notices within this time, and no warning is logged.
  static final long GRACE_NANOS = Duration.ofSeconds(10).toNanos();

  /// Maximum number of tracked addresses; the oldest is evicted first. A limit is needed because a
  /// remote node can ask for replies at any address.
  private static final int PEERS_MAX = 1_000;

  private record Episode(long sinceNanos, long lastNanos, boolean reported) {}

  private static final class Episodes extends LinkedHashMap<Address, Episode> {
    private static final long serialVersionUID = 1;

    @Override
    protected boolean removeEldestEntry(Map.Entry<Address, Episode> eldest) {
      return size() > PEERS_MAX;
    }
  }

  private final Map<Address, Episode> full = new Episodes();
  private final Map<Address, Episode> broken = new Episodes();
  private final Consumer<TraceEvent> trace;

  StreamFailureLog(Consumer<TraceEvent> trace) {
    this.trace = trace;
  }

  /// Records that a frame was rejected because its stream is full.
  void onRefused(long nowNanos, Address to) {
    if (shouldReport(full, to, nowNanos, 0)) {
      trace.accept(new RuntimeTrace.StreamRefused(to.toString()));
    }
  }

  /// Records that the stream to a peer has broken.
  ///
  /// @param alive whether the failure detector considers the peer alive. The detector uses
  ///   datagrams, so a peer can be alive although its streams fail
  void onClosed(long nowNanos, Address to, String reason, boolean alive) {
    if (!alive) {
      broken.remove(to);
    } else if (shouldReport(broken, to, nowNanos, GRACE_NANOS)) {
      trace.accept(new RuntimeTrace.StreamsFail(to.toString(), reason));
    }
  }

  /// Records a failure, and returns true once per episode, when it has lasted for `graceNanos`.
  private static boolean shouldReport(
      Map<Address, Episode> episodes, Address to, long nowNanos, long graceNanos) {
    Episode before = episodes.get(to);
    Episode known =
        before == null || nowNanos - before.lastNanos > EPISODE_GAP_NANOS
            ? new Episode(nowNanos, nowNanos, false)
            : before;
    boolean due = !known.reported && nowNanos - known.sinceNanos >= graceNanos;
    episodes.put(to, new Episode(known.sinceNanos, nowNanos, known.reported || due));
    return due;
  }
}
