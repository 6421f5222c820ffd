package dev.dcore.node.client;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.coordinators.Guarantees;
import dev.dcore.kernel.store.KvAddition;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMessages;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchMessages;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// The coordinator of a cluster, through any of its agents.
final class ClientStore implements KvStore {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// Others are asked while the session lasts.
  private static final Duration KEEP_ALIVE_TIMEOUT = Duration.ofMillis(1_500);

  /// Commands and questions under way. Each takes a connection, and an agent that gets thousands
  /// closes some: also that of the request which keeps the session alive.
  static final int CALLS_MAX = 64;

  private static final int UNREADABLE = 400;

  private final DcoreClient client;
  private final Duration timeout;
  private final Duration keepAliveTimeout;
  private final Guarantees guarantees;
  private final Set<Streamed> streams = ConcurrentHashMap.newKeySet();
  private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
  private volatile Semaphore turns = newTurns();

  /// @throws ClientFailed when no agent answers
  ClientStore(DcoreClient client) throws ClientFailed {
    this(client, TIMEOUT, KEEP_ALIVE_TIMEOUT);
  }

  ClientStore(DcoreClient client, Duration timeout, Duration keepAliveTimeout) throws ClientFailed {
    this.timeout = timeout;
    this.keepAliveTimeout = keepAliveTimeout;
    this.client = client;
    JsonObject said = client.ask(true, timeout, agent -> agent.get("/v1/coordinator"));
    this.guarantees =
        DcoreClient.read(
            () ->
                new Guarantees(
                    Guarantees.Reads.valueOf(said.text("reads")),
                    (int) said.number("transactionSteps"),
                    said.flag("readsInWrites"),
                    Guarantees.Watches.valueOf(said.text("watches")),
                    Guarantees.Leases.valueOf(said.text("leases")),
                    Guarantees.Durability.valueOf(said.text("durability"))));
  }

  @Override
  public Guarantees guarantees() {
    return guarantees;
  }

  @Override
  public CompletableFuture<KvAnswer> execute(KvMutation command) {
    byte[] body = KvMessages.MUTATIONS.encode(command);
    return inTurn(() -> post(false, timeout, "/v1/coordinator/execute", body));
  }

  @Override
  public CompletableFuture<OptionalLong> add(byte[] key, long amount) {
    byte[] body = KvMessages.ADDITIONS.encode(new KvAddition(key, amount));
    return inTurn(() -> client.ask(false, timeout, agent -> add(agent, body)));
  }

  private static OptionalLong add(AdminClient agent, byte[] body) throws IOException {
    try {
      String sum = agent.send("POST", "/v1/coordinator/execute", body).textOrNull("sum");
      return sum == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(sum));
    } catch (AdminClient.Refused e) {
      if (e.status() == UNREADABLE) {
        return OptionalLong.empty(); // An agent of release 0.2 does not know the command.
      }
      throw e;
    }
  }

  @Override
  public CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
    byte[] body = KvMessages.QUERIES.encode(query);
    String read = level.name().toLowerCase(Locale.ROOT);
    return inTurn(() -> post(true, timeout, "/v1/coordinator/ask", body, "read", read));
  }

  @Override
  public CompletableFuture<KvAnswer> keepAlive(long lease) {
    return run(
        () -> {
          try {
            String path = "/v1/coordinator/keep-alive";
            // Where a lease is its agent's own, to ask the next agent is to give the lease up.
            boolean own = guarantees.leases() == Guarantees.Leases.OWN;
            return post(true, own ? timeout : keepAliveTimeout, path, new byte[0], "lease", lease);
          } catch (ClientFailed e) {
            // It may be cut off from the others, and its watches silent.
            client.leaveAgent();
            turns = newTurns(); // Calls that hang there keep none from the next agent.
            streams.forEach(Streamed::end);
            throw e;
          }
        });
  }

  @Override
  public CompletableFuture<Notices> watch(KvWatch watch) {
    byte[] asked = WatchMessages.WATCHES.encode(watch);
    return run(
        () -> {
          AdminClient.Events events =
              client.ask(
                  true, timeout, agent -> agent.stream("/v1/coordinator/watch", "watch", asked));
          Streamed begun = new Streamed(events, JsonObject.parse(line(events)).number("position"));
          streams.add(begun);
          return begun;
        });
  }

  /// Ends its watches; leases end by themselves.
  @Override
  public void close() {
    calls.shutdownNow();
    streams.forEach(Streamed::end);
  }

  private final class Streamed implements Notices {
    private final AdminClient.Events events;
    private final long position;

    Streamed(AdminClient.Events events, long position) {
      this.events = events;
      this.position = position;
    }

    @Override
    public long position() {
      return position;
    }

    @Override
    public CompletableFuture<List<WatchNotice>> next() {
      return run(this::read)
          .exceptionallyCompose(
              failure -> CompletableFuture.failedFuture(calls.isShutdown() ? closed() : failure));
    }

    private List<WatchNotice> read() throws IOException, MalformedFrame {
      String notice = JsonObject.parse(line(events)).exact("notice");
      return List.of(WatchMessages.NOTICES.decode(Base64.getDecoder().decode(notice)));
    }

    @Override
    public void end() {
      streams.remove(this);
      events.close();
    }
  }

  private static String line(AdminClient.Events events) throws IOException {
    try {
      return Objects.requireNonNull(events.next(Long.MAX_VALUE), "it has no deadline");
    } catch (IOException e) {
      throw new IOException("the watch at an agent broke: " + e.getMessage(), e);
    }
  }

  private KvAnswer post(
      boolean repeatable, Duration timeout, String path, byte[] body, Object... parameters)
      throws IOException, MalformedFrame {
    JsonObject said =
        client.ask(repeatable, timeout, agent -> agent.send("POST", path, body, parameters));
    return KvMessages.ANSWERS.decode(Base64.getDecoder().decode(said.exact("answer")));
  }

  private static Semaphore newTurns() {
    return new Semaphore(CALLS_MAX, true);
  }

  private <T> CompletableFuture<T> inTurn(Callable<T> call) {
    return run(
        () -> {
          Semaphore taken = awaitTurn();
          try {
            return call.call();
          } finally {
            taken.release();
          }
        });
  }

  private Semaphore awaitTurn() throws ClientFailed {
    Semaphore now = turns;
    try {
      if (now.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        return now;
      }
    } catch (InterruptedException e) {
      throw new ClientFailed("the client's store was closed before the request was sent", false, e);
    }
    throw new ClientFailed("too many requests of this client wait for an agent", false, null);
  }

  private <T> CompletableFuture<T> run(Callable<T> call) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    try {
      calls.execute(
          () -> {
            try {
              answer.complete(call.call());
            } catch (Exception e) {
              boolean unknown = !(e instanceof ClientFailed failed) || failed.indeterminate();
              answer.completeExceptionally(
                  new KvStoreFailed(String.valueOf(e.getMessage()), unknown));
            }
          });
    } catch (RejectedExecutionException _) {
      answer.completeExceptionally(closed());
    }
    return answer;
  }

  private static IllegalStateException closed() {
    return new IllegalStateException("the client's store is closed");
  }
}
