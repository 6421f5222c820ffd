package dev.dcore.node.internal.remote;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.internal.store.watch.WatchMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchOptions;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Events;
import dev.dcore.node.internal.remote.RemoteApi.Notice;
import dev.dcore.node.internal.store.KvApi;
import dev.dcore.node.internal.store.MachineWatches;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A client's watches, and the HTTP streams that feed them. Thread-safe.
///
/// Each watch opens a stream of its own, so the agent authorizes and audits every watch. When a
/// stream reaches the revision of another one with the same agent, range and options, both would
/// carry the same updates from there on. It then takes over the other's watches, and the other is
/// closed. So a change crosses the network and is decoded once, however many watches want it.
///
/// A stream is read at the pace of its fastest watch. A watch that falls too far behind leaves the
/// stream, and later opens a new one that resumes from the store's history. So does a watch whose
/// stream fails, unless it opened that stream itself.
///
/// Invariant: a watch on a stream has been given every update up to the stream's last one, and none
/// after it.
final class WatchStreams {
  /// A stream is read while one of its watches has less than this queued. Reading ahead lets a busy
  /// watch take many updates each time that its thread wakes.
  private static final int READ_AHEAD_BYTES = 32 << 10;

  /// A watch leaves its stream once it has this much queued, in at least [#LAG_UPDATES_MIN]
  /// updates.
  private static final int LAG_BYTES_MAX = 256 << 10;

  /// Without this minimum, every large value would drive all but the fastest watch off the stream.
  private static final int LAG_UPDATES_MIN = 4;

  /// The estimated memory of a decoded update, beyond its encoded size.
  private static final int UPDATE_OVERHEAD_BYTES = 192;

  private static final String CLOSED_BY_CLIENT = "the client has closed it";

  private final Failover failover;
  private final Scheduler scheduler;
  private final Duration timeout;
  private final BooleanSupplier canResume;

  // These fields and the state of all streams and watches are guarded by this object.
  private final Set<Stream> streams = new LinkedHashSet<>();
  private final Map<Point, Stream> byPoint = new HashMap<>();
  private boolean sharing;
  private boolean closed;

  /// What a stream carries from now on.
  ///
  /// @param subject the agent, the range and the options
  /// @param revision that of the stream's last update
  private record Point(String subject, long revision) {}

  /// @param canResume whether a watch can resume at any agent without a gap, which sharing relies
  ///   on. May block
  WatchStreams(
      Failover failover, Scheduler scheduler, Duration timeout, BooleanSupplier canResume) {
    this.failover = failover;
    this.scheduler = scheduler;
    this.timeout = timeout;
    this.canResume = canResume;
  }

  /// Opens a watch, and blocks until an agent has accepted it.
  KvStore.Batches<KvUpdate> open(KvWatch watch, WatchOptions options) throws IOException {
    Stream stream = connect(watch, options);
    Watcher watcher = new Watcher(watch.range(), options, stream.position);
    watcher.attach(stream);
    if (hasUnsharedStreams() && canResume.getAsBoolean()) {
      synchronized (this) {
        sharing = true;
      }
    }
    return watcher;
  }

  private synchronized boolean hasUnsharedStreams() {
    return !sharing && streams.size() > 1;
  }

  private Stream connect(KvWatch watch, WatchOptions options) throws IOException {
    Stream stream = failover.ask(true, timeout, agent -> connectTo(agent, watch, options));
    try {
      stream.position = present(stream.readLine().revision());
      return stream;
    } catch (IOException | RuntimeException e) {
      stream.events.close();
      throw e;
    }
  }

  /// An agent whose replica has stopped still forwards calls, but cannot serve a watch. Its refusal
  /// is converted to status 503, so that the client fails over.
  private Stream connectTo(AdminClient agent, KvWatch watch, WatchOptions options)
      throws IOException {
    String subject =
        agent.address() + RemoteApi.WATCH.target(request(new KvWatch(watch.range(), 0), options));
    try {
      return new Stream(
          agent, subject, Caller.of(agent).stream(RemoteApi.WATCH, request(watch, options)));
    } catch (AdminClient.Refused e) {
      if (MachineWatches.meansNoReplica(e.code()) && failover.isReplaceable(agent)) {
        throw new AdminClient.Refused(
            HttpURLConnection.HTTP_UNAVAILABLE, e.code(), String.valueOf(e.getMessage()));
      }
      throw e;
    }
  }

  private static RemoteApi.Watched request(KvWatch watch, WatchOptions options) {
    return new RemoteApi.Watched(WatchMessages.WATCHES.encode(watch), KvApi.Reports.of(options));
  }

  /// Returns whether a stream comes from one of these agents.
  boolean isAt(Predicate<AdminClient> agents) {
    return !streamsAt(agents).isEmpty();
  }

  /// Ends the watches whose streams come from one of these agents.
  void endAt(Predicate<AdminClient> agents) {
    List<Stream> ending;
    synchronized (this) { // No watch may move to another stream in between.
      ending = streamsAt(agents);
      for (Stream stream : ending) {
        stream.watchers.forEach(each -> each.fail(lost(CLOSED_BY_CLIENT, null)));
        stream.forget();
      }
    }
    ending.forEach(each -> each.events.close());
  }

  private synchronized List<Stream> streamsAt(Predicate<AdminClient> agents) {
    return streams.stream().filter(each -> agents.test(each.agent)).toList();
  }

  /// Ends all watches, and refuses new ones.
  void close() {
    synchronized (this) {
      closed = true;
    }
    endAt(_ -> true);
  }

  private static IOException lost(@Nullable String reason, @Nullable IOException cause) {
    return new IOException("the watch lost its connection to the agent: " + reason, cause);
  }

  /// Returns a field of the agent's response, or throws if the field is missing.
  private static <T> T present(@Nullable T field) throws IOException {
    if (field == null) {
      throw new IOException("the agent's answer is incomplete");
    }
    return field;
  }

  /// One connection. It is open for as long as it has watches.
  private final class Stream {
    final AdminClient agent;
    final Events<Notice> events;
    final Set<Watcher> watchers = new LinkedHashSet<>();
    private final String subject;

    /// The revision at which the stream started.
    long position;

    /// This stream's key in [#byPoint], if it has one.
    private @Nullable Point point;

    /// Whether a thread is reading.
    private boolean reading;

    Stream(AdminClient agent, String subject, Events<Notice> events) {
      this.agent = agent;
      this.subject = subject;
      this.events = events;
    }

    Notice readLine() throws IOException {
      try {
        return Objects.requireNonNull(
            events.next(Long.MAX_VALUE), "a read without a deadline timed out");
      } catch (IOException e) {
        throw lost(e.getMessage(), e);
      }
    }

    void startReading() {
      if (!reading) {
        reading = true;
        scheduler.execute(this::read);
      }
    }

    private void read() {
      try {
        while (readUpdate()) {
          // One update at a time, so that no variable retains it while the next one is awaited.
        }
      } catch (IOException | MalformedFrame | RuntimeException e) {
        synchronized (WatchStreams.this) {
          watchers.forEach(each -> each.onStreamFailed(e));
          forget();
        }
        events.close();
      }
    }

    /// Returns whether to read another update.
    private boolean readUpdate() throws IOException, MalformedFrame {
      byte[] encoded = present(readLine().notice());
      KvUpdate update = WatchMessages.UPDATES.decode(encoded);
      synchronized (WatchStreams.this) {
        if (watchers.isEmpty()) {
          return false; // The stream was closed during the read.
        }
        if (watchers.size() > 1 && !watchers.stream().allMatch(Watcher::isLagging)) {
          watchers.removeIf(Watcher::leaveIfLagging);
        }
        watchers.forEach(each -> each.add(update, encoded.length + UPDATE_OVERHEAD_BYTES));
        if (sharing) {
          advanceTo(new Point(subject, update.revision()));
        }
        reading = watchers.stream().anyMatch(Watcher::hasRoom);
        return reading;
      }
    }

    /// Records the stream's new point, and takes over the watches of a stream that is there too.
    private void advanceTo(Point next) {
      byPoint.remove(point, this);
      point = next;
      Stream twin = byPoint.put(next, this);
      if (twin != null) {
        twin.watchers.forEach(each -> each.moveTo(this));
        twin.forget();
        scheduler.execute(twin.events::close); // Closing a TLS socket can block.
      }
    }

    void forget() {
      watchers.clear();
      streams.remove(this);
      byPoint.remove(point, this);
    }
  }

  /// One watch, with the updates that its caller has not taken yet.
  private final class Watcher implements KvStore.Batches<KvUpdate> {
    private final KeyRange range;
    private final WatchOptions options;
    private final long position;

    /// Null if the watch has ended, or has left its stream and not resumed yet.
    private @Nullable Stream stream;

    /// Whether another watch opened that stream.
    private boolean isGuest;

    private List<KvUpdate> queued = new ArrayList<>();
    private long queuedBytes;

    /// The revision of the last update that was queued.
    private long lastRevision;

    /// The call of [#next] that is waiting for an update.
    private @Nullable CompletableFuture<List<KvUpdate>> waiting;

    private @Nullable Exception failure;

    Watcher(KeyRange range, WatchOptions options, long position) {
      this.range = range;
      this.options = options;
      this.position = position;
    }

    /// Puts this watch on a new stream, or closes the stream if the watch has ended meanwhile.
    void attach(Stream opened) {
      synchronized (WatchStreams.this) {
        if (!closed && failure == null) {
          stream = opened;
          isGuest = false;
          opened.watchers.add(this);
          streams.add(opened);
          serve();
          return;
        }
      }
      opened.events.close();
      throw RemoteKvStore.closed();
    }

    void moveTo(Stream host) {
      stream = host;
      isGuest = true;
      host.watchers.add(this);
    }

    /// A guest resumes, because the agent may have closed the stream for stalling before the guest
    /// joined it.
    void onStreamFailed(Exception reason) {
      stream = null;
      failure = isGuest ? null : reason;
      serve();
    }

    boolean hasRoom() {
      return queuedBytes < READ_AHEAD_BYTES;
    }

    boolean isLagging() {
      return queuedBytes >= LAG_BYTES_MAX && queued.size() >= LAG_UPDATES_MIN;
    }

    boolean leaveIfLagging() {
      if (isLagging()) {
        stream = null;
      }
      return stream == null;
    }

    void add(KvUpdate update, int bytes) {
      queued.add(update);
      queuedBytes += bytes;
      lastRevision = update.revision();
      serve();
    }

    void fail(Exception reason) {
      stream = null;
      failure = reason;
      serve();
    }

    /// Answers the waiting call, or else starts what will. The answer gets a thread of its own,
    /// because its callbacks may block, and includes the updates that arrive until that thread
    /// runs.
    private void serve() {
      CompletableFuture<List<KvUpdate>> call = waiting;
      if (call == null) {
        return;
      }
      if (closed || failure != null || !queued.isEmpty()) {
        waiting = null;
        scheduler.execute(() -> RemoteKvStore.complete(call, this::take));
      } else if (stream != null) {
        stream.startReading();
      } else {
        KvWatch rest = new KvWatch(range, lastRevision + 1);
        scheduler.execute(() -> resume(rest));
      }
    }

    @Override
    public long position() {
      return position;
    }

    @Override
    public CompletableFuture<List<KvUpdate>> next() {
      CompletableFuture<List<KvUpdate>> call = new CompletableFuture<>();
      synchronized (WatchStreams.this) {
        waiting = call;
        serve();
      }
      return call;
    }

    private List<KvUpdate> take() throws Exception {
      synchronized (WatchStreams.this) {
        if (closed) {
          throw RemoteKvStore.closed();
        }
        if (failure != null && queued.isEmpty()) {
          throw failure;
        }
        List<KvUpdate> batch = queued;
        queued = new ArrayList<>();
        queuedBytes = 0;
        if (stream != null) {
          stream.startReading();
        }
        return batch;
      }
    }

    private void resume(KvWatch rest) {
      try {
        Stream opened = connect(rest, options);
        if (opened.position < rest.from() - 1) {
          // This may be a new store, whose first changes the watch would skip.
          opened.events.close();
          throw lost("the agent has not caught up with the watch", null);
        }
        attach(opened);
      } catch (IOException | RuntimeException e) {
        synchronized (WatchStreams.this) {
          fail(e);
        }
      }
    }

    @Override
    public void end() {
      Stream left;
      synchronized (WatchStreams.this) {
        left = stream;
        queued.clear();
        fail(lost(CLOSED_BY_CLIENT, null));
        if (left == null) {
          return;
        }
        left.watchers.remove(this);
        if (!left.watchers.isEmpty()) {
          return;
        }
        left.forget();
      }
      left.events.close();
    }
  }
}
