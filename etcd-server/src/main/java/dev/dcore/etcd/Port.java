package dev.dcore.etcd;

import dev.dcore.io.internal.http.ConnectionTable;
import dev.dcore.io.internal.net.LoopThread;
import dev.dcore.io.internal.platform.NettyListener;
import dev.dcore.io.internal.security.Tls;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The network layer of the etcd-compatible server, [EtcdDoor]. It owns the listening socket, the
/// connections and their calls. They all run on one dedicated event loop, which never blocks on the
/// store. A periodic *sweep* rechecks certificates, and detects a lost leader and stalled clients.
final class Port {
  /// The limits that bound the server's memory.
  ///
  /// @param bytesMax the size of the [Budget] for messages
  /// @param callsMax the maximum number of open calls. Each takes about a kilobyte, plus its
  ///   messages
  /// @param sweepPeriod how often certificates, the leader and stalled clients are checked
  record Limits(long bytesMax, int connectionsMax, int callsMax, Duration sweepPeriod) {
    /// The default limits. The process-wide memory budget for clients may run out before they are
    /// reached.
    static final Limits DEFAULT =
        new Limits(Runtime.getRuntime().maxMemory() / 8, 8_192, 65_536, Duration.ofSeconds(1));
  }

  /// Streams that require a leader are ended after this many sweeps without a leader. The store
  /// itself waits a second before it reports a lost leader, so streams survive an ordinary
  /// election.
  private static final int LEADERLESS_SWEEPS_MAX = 2;

  /// A call is aborted if its client has stalled for more than this many sweeps, but only when
  /// memory is short or the node is stopping.
  private static final int STALLED_SWEEPS_MAX = 5;

  /// Maximum number of unauthenticated connections while memory is exhausted. They are accepted
  /// briefly, so that their clients receive an error message.
  private static final int WITHOUT_MEMORY_MAX = 32;

  /// The water marks of a socket's write buffer, high enough to batch many small responses.
  private static final WriteBufferWaterMark UNSENT_BYTES =
      new WriteBufferWaterMark(128 << 10, 256 << 10);

  /// While the port drains, short waits and streams get this long to finish. The port also stays
  /// open this long after the last call. That gives HTTP/1.1 clients time to receive `Connection:
  /// close`, and all clients time to disconnect.
  private static final long GRACE_NANOS = Duration.ofSeconds(1).toNanos();

  private static final Duration DRAIN_PERIOD = Duration.ofMillis(20);

  /// A connection counts as idle until its client has authenticated.
  final ConnectionTable<Connection> connections;

  private final LoopThread thread;
  private final Limits limits;
  final Budget budget;

  /// Limits the changes that watch streams have taken from the store, and have yet to send. They
  /// wait for [#budget], so counting them there could deadlock.
  final Budget changesBudget;

  private final NettyListener listener;
  private final CountDownLatch stopped = new CountDownLatch(1);

  // Only the event loop accesses these.
  private final Set<Call> calls = new LinkedHashSet<>();
  private @Nullable Routes routes;
  private @Nullable Supplier<Tls> certificates;
  private EtcdOptions options = EtcdOptions.DEFAULT;
  private int leaderlessSweeps;
  private boolean catchingUp = true;
  private boolean draining;
  private boolean stopping;

  /// Binds the port. Clients wait until [#serve] is called.
  Port(InetSocketAddress address, Limits limits) throws IOException {
    this.limits = limits;
    this.budget = new Budget(limits.bytesMax(), this::later);
    this.changesBudget = new Budget(limits.bytesMax(), this::later);
    this.thread = LoopThread.start("etcd");
    this.connections = new ConnectionTable<>(limits.connectionsMax(), WITHOUT_MEMORY_MAX);
    // Use one arena with 1 MiB chunks. Netty's default pool holds far more than one thread needs.
    ByteBufAllocator allocator = new PooledByteBufAllocator(true, 1, 1, 8 << 10, 7, 256, 64, true);
    this.listener =
        NettyListener.bind(
            thread,
            thread
                .server(allocator, channel -> connections.admit(new Connection(this, channel)))
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT_BYTES),
            address);
  }

  InetSocketAddress address() {
    return listener.address();
  }

  /// Begins to accept clients. Thread-safe.
  ///
  /// @param tls a supplier of the node's current certificates, or null to serve without TLS
  void serve(Routes newRoutes, EtcdOptions newOptions, @Nullable Supplier<Tls> tls) {
    later(
        () -> {
          routes = newRoutes;
          options = newOptions;
          certificates = tls;
          listener.accept();
          thread.after(limits.sweepPeriod(), this::sweep);
          var _ = newRoutes.service.caughtUp().thenRun(() -> later(this::onCaughtUp));
        });
  }

  Routes routes() {
    return Objects.requireNonNull(routes);
  }

  private void onCaughtUp() {
    catchingUp = false;
    connections.all().forEach(Connection::resume);
  }

  boolean isCatchingUp() {
    return catchingUp;
  }

  /// Runs a task on the loop after a delay.
  Future<?> schedule(long delayNanos, Runnable task) {
    return thread.schedule(delayNanos, task);
  }

  /// Runs a task on the loop, unless the port is closed. Thread-safe.
  void later(Runnable task) {
    boolean _ = thread.later(task);
  }

  EtcdOptions options() {
    return options;
  }

  /// Returns the node's current certificates, or null if the port does not use TLS.
  @Nullable Tls tls() {
    return certificates == null ? null : certificates.get();
  }

  /// Begins to serve a request on behalf of [Connection#begin]. Returns the new call, or null if
  /// the request has already been answered.
  ///
  /// @param refusal the error with which to reject the request, or null if the client is admitted
  @Nullable Call begin(Exchange exchange, @Nullable Status refusal) {
    boolean full = refusal == null && calls.size() >= limits.callsMax();
    Call call = routes().begin(exchange, full ? Status.of(EtcdError.TOO_MANY_REQUESTS) : refusal);
    if (call != null) {
      calls.add(call);
    }
    return call;
  }

  /// Rechecks the authorization of all open calls after permissions have changed. Thread-safe.
  void review() {
    later(() -> List.copyOf(calls).forEach(Call::review));
  }

  void forget(Call call) {
    calls.remove(call);
  }

  private void sweep() {
    // Reschedule first, so that an exception cannot stop the certificate checks.
    thread.after(limits.sweepPeriod(), this::sweep);
    Tls tls = tls();
    if (tls != null) {
      Instant now = Instant.now();
      connections.all().forEach(each -> each.recheck(tls, now));
    }
    checkDraining();
    leaderlessSweeps = routes().service.hasLeader() ? 0 : leaderlessSweeps + 1;
    boolean memoryRanShort = budget.takeShortage();
    memoryRanShort |= changesBudget.takeShortage();
    for (Call each : List.copyOf(calls)) {
      if (each.sweep() > STALLED_SWEEPS_MAX && (memoryRanShort || stopping)) {
        each.abort();
      } else if (leaderlessSweeps >= LEADERLESS_SWEEPS_MAX) {
        each.onLeaderLost();
      }
    }
  }

  /// When the node starts draining, asks each client once to reconnect, so that a load balancer can
  /// move the client. The port keeps serving, because it may be a client's only endpoint and the
  /// drain may be cancelled.
  private void checkDraining() {
    boolean wasDraining = draining;
    draining = routes().readiness.isDraining();
    if (draining && !wasDraining) {
      connections.all().stream().filter(Connection::isAdmitted).forEach(Connection::retire);
    }
  }

  /// Moves the clients to other members before the node stops, and waits for that. An interrupt
  /// ends the remaining calls. Thread-safe.
  ///
  /// Rejecting a call would make it fail for good, because etcd's Go client never retries a write
  /// that a server may have received, whatever the error. Instead, clients are [asked to
  /// reconnect][Connection#retire], and every call that still arrives is served. Only calls that
  /// could last forever are cut short: streams, and waits for locks and elections.
  void stopGracefully() throws InterruptedException {
    // Unbind first, so that a client that is asked to reconnect cannot return to this member.
    later(() -> thread.unbind(listener.server(), this::beginStop));
    try {
      stopped.await();
    } finally {
      stop();
    }
  }

  private void beginStop() {
    stopping = true;
    long now = System.nanoTime();
    drain(now, now);
  }

  /// Runs one round of a graceful stop, and reschedules itself until the port can stop.
  private void drain(long startNanos, long lastBusyNanos) {
    long now = System.nanoTime();
    boolean graceExpired = now - startNanos >= GRACE_NANOS;
    // Send the HTTP/2 GOAWAY before ending any streams, so that a client does not reopen its stream
    // on the same connection.
    connections.all().forEach(Connection::retire);
    List.copyOf(calls).forEach(each -> each.onStopping(graceExpired));
    if (graceExpired) {
      routes().service.endWaits();
    }
    // The port is busy while a call is running or has unsent responses, or while a client has not
    // yet confirmed the GOAWAY.
    boolean busy =
        !calls.stream().allMatch(Call::isSettled)
            || connections.anyMatch(Connection::awaitsConfirmation);
    if (connections.all().isEmpty() || (!busy && now - lastBusyNanos >= GRACE_NANOS)) {
      stop();
    } else {
      thread.after(DRAIN_PERIOD, () -> drain(startNanos, busy ? now : lastBusyNanos));
    }
  }

  /// Ends all calls and closes all connections, without waiting. Thread-safe.
  void stop() {
    stopped.countDown();
    later(
        () -> {
          var _ = listener.server().close();
          for (Call each : List.copyOf(calls)) {
            each.onStop();
          }
          for (Connection each : connections.all()) {
            each.channel().flush();
            each.close();
          }
        });
    thread.stop();
  }

  /// Like [#stop], but waits until the port is free. Must not be called on the loop.
  void close() {
    stop();
    listener.stop();
  }
}
