package dev.dcore.io.http;

import dev.dcore.io.internal.http.ConnectionTable;
import dev.dcore.io.internal.platform.ClientMemory;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.io.internal.platform.Tcp;
import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.io.internal.retry.Uninterruptibly;
import dev.dcore.kernel.annotations.Internal;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// An HTTP/1.1 and HTTP/1.0 server on one port, optionally with HTTPS on the same port. The port is
/// bound first, and clients wait until [#serve(RequestHandler)] is called. Thread-safe.
///
/// Its [ConnectionTable] closes idle connections to make room for new ones. Some connections are
/// reserved for [health probes][RequestHandler#isProbe]. Otherwise heavy traffic could make the
/// probes fail, and a supervisor would restart the server.
@Internal
public final class HttpPort implements AutoCloseable {
  /// The total memory for incomplete request heads (request line and headers): enough for ten of
  /// the maximum size.
  private static final long PARTIAL_HEAD_BYTES_MAX = 4L << 20;

  /// One in this many connections is reserved for health probes, for example 64 of 2,048. Ordinary
  /// requests cannot occupy these slots, so in this example a probe's new connection survives at
  /// least 64 later arrivals before it is evicted.
  private static final int RESERVE_DIVISOR = 32;

  /// Number of new connections that may wait for their first request even when memory is exhausted.
  private static final int NEW_WITHOUT_MEMORY_MAX = 16;

  /// Unpooled, because traffic is light and a pool holds megabytes for each thread.
  private static final ByteBufAllocator ALLOCATOR = new UnpooledByteBufAllocator(false, true);

  /// A request body counts this many times against the memory budget, because it is copied while it
  /// arrives and again when it is encoded as a command.
  private static final int REQUEST_COPIES = 3;

  /// Opens the source of a port's connections.
  interface Binder {
    Tcp.Listener bind(Consumer<Channel> accepted) throws IOException;
  }

  final ClientMemory memory;
  final HttpLimits limits;
  final ConnectionTable<Connection> connections;

  /// The memory budget for requests in progress.
  final ByteSemaphore requestBudget;

  final ResponseBudget responseBudget;
  private final ExecutorService executor;
  private final Tcp.Listener server;

  /// Separate threads, so that slow clients cannot delay the process's own renewals.
  private final Upkeep upkeep = new Upkeep(Platform.current());

  private volatile @Nullable RequestHandler handler;
  private volatile @Nullable Supplier<SSLEngine> engines;

  private long partialHeadBytes;

  /// The latch that [#close(Duration)] waits on, or null before that call. It opens once no client
  /// is waiting for a response.
  private @Nullable CountDownLatch drained;

  HttpPort(String name, HttpLimits limits, InetSocketAddress bind, ClientMemory memory)
      throws IOException {
    this(
        limits,
        memory,
        Executors.newVirtualThreadPerTaskExecutor(),
        accepted -> Platform.current().tcp().listen(name, bind, ALLOCATOR, accepted));
  }

  /// @param executor runs each request's handler
  HttpPort(HttpLimits limits, ClientMemory memory, ExecutorService executor, Binder binder)
      throws IOException {
    this.executor = executor;
    this.memory = memory;
    this.limits = limits;
    this.requestBudget =
        new ByteSemaphore(
            limits.workBytesMax(), memory.claim(ClientMemory.Use.REQUESTS), REQUEST_COPIES);
    this.responseBudget = new ResponseBudget(limits, memory);
    this.connections = new ConnectionTable<>(limits.connectionsMax(), NEW_WITHOUT_MEMORY_MAX);
    this.server = binder.bind(channel -> connections.admit(new Connection(this, channel)));
  }

  /// Binds the port.
  ///
  /// @param name the name of the event loop's thread
  /// @param bind the address to listen on; port 0 picks a free port
  /// @throws IOException if the port is in use or the address is not local
  public static HttpPort take(String name, InetSocketAddress bind, HttpLimits limits)
      throws IOException {
    return new HttpPort(name, limits, bind, ClientMemory.current());
  }

  /// Returns the bound address, with the actual port.
  public InetSocketAddress address() {
    return server.address();
  }

  /// Starts serving requests. Call it once.
  public void serve(RequestHandler requestHandler) {
    serve(requestHandler, null);
  }

  /// Like [#serve(RequestHandler)], with optional TLS.
  ///
  /// @param tls called on the loop to create a server engine for each client that starts a TLS
  ///   handshake; null to serve only plain HTTP
  public void serve(RequestHandler requestHandler, @Nullable Supplier<SSLEngine> tls) {
    engines = tls;
    handler = requestHandler;
    server.accept();
  }

  /// Releases the port and closes all connections. Handlers are interrupted, but not awaited.
  /// Returns when the sockets are closed. Must not be called on the event loop.
  @Override
  public void close() {
    boolean _ = server.unbind();
    later(() -> connections.all().forEach(Connection::close));
    server.stop();
    executor.shutdownNow();
  }

  /// Like [#close()], but first lets connected clients get their responses. It does not wait for
  /// event streams or idle keep-alive connections.
  ///
  /// @param grace the maximum wait
  public synchronized void close(Duration grace) {
    if (server.unbind() && handler != null) {
      CountDownLatch latch = new CountDownLatch(1);
      later(
          () -> {
            drained = latch;
            checkDrained();
          });
      boolean _ = Uninterruptibly.await(() -> latch.await(grace.toNanos(), TimeUnit.NANOSECONDS));
    }
    close();
  }

  /// Lets a graceful close proceed if no connection is owed a response any more.
  void checkDrained() {
    CountDownLatch latch = drained;
    if (latch != null && !connections.anyMatch(Connection::awaitsResponse)) {
      latch.countDown();
    }
  }

  RequestHandler handler() {
    return Objects.requireNonNull(handler, "serve() has not been called");
  }

  @Nullable Supplier<SSLEngine> engines() {
    return engines;
  }

  /// Runs the handling of one request on its own thread, or returns false if the port is closed.
  boolean run(Runnable exchange, boolean isUpkeep) {
    if (isUpkeep && !executor.isShutdown()) {
      upkeep.execute(() -> Upkeep.prioritize(exchange));
      return true;
    }
    try {
      executor.execute(exchange);
      return true;
    } catch (RejectedExecutionException _) {
      return false; // The port is closed.
    }
  }

  /// Queues a task for the loop. Returns false if the loop has stopped, which closes all
  /// connections.
  boolean later(Runnable task) {
    return server.later(task);
  }

  /// Whether so many requests are in flight that they use connections reserved for probes.
  boolean isUsingProbeReserve() {
    int limit = limits.connectionsMax();
    return connections.busyCount() > limit - limit / RESERVE_DIVISOR;
  }

  /// The error message when the connection limit is reached.
  String connectionLimitMessage() {
    return "all " + limits.connectionsMax() + " connections are in use: close some of them";
  }

  /// Accounts for the buffered bytes of incomplete request heads, and evicts other connections if
  /// the total exceeds the limit.
  void addHeadBytes(Connection reader, long moreBytes) {
    partialHeadBytes += moreBytes;
    while (moreBytes > 0
        && partialHeadBytes > PARTIAL_HEAD_BYTES_MAX
        && connections.evictOldest(each -> each != reader && each.hasPartialHead())) {
      // Each iteration evicts one connection.
    }
  }
}
