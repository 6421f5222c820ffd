package dev.dcore.node.internal.assembly;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.node.Aggregates;
import dev.dcore.node.Catalogue;
import dev.dcore.node.Codec;
import dev.dcore.node.Configuration;
import dev.dcore.node.Crdts;
import dev.dcore.node.JobQueue;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.MessageFailed;
import dev.dcore.node.RateLimiter;
import dev.dcore.node.ReplicatedMachine;
import dev.dcore.node.Requests;
import dev.dcore.node.ScheduledTask;
import dev.dcore.node.Subscription;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.WorkerGroup;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.client.ClientFailed;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.base.Names;
import dev.dcore.node.internal.context.HandlerRun;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.coordination.configuration.GossipConfiguration;
import dev.dcore.node.internal.coordination.configuration.StoredConfiguration;
import dev.dcore.node.internal.coordination.resources.ResourcesApi;
import dev.dcore.node.internal.coordination.resources.RoutedRequests;
import dev.dcore.node.internal.coordination.schedules.ScheduleRunner;
import dev.dcore.node.internal.crdt.SessionCrdts;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.aggregates.AgentAggregates;
import dev.dcore.node.internal.messaging.MessagingApi;
import dev.dcore.node.internal.messaging.Payloads;
import dev.dcore.node.internal.messaging.RemoteSubscriber;
import dev.dcore.node.internal.remote.Failover;
import dev.dcore.node.internal.remote.Remote;
import dev.dcore.node.internal.remote.RemoteApi;
import dev.dcore.node.internal.remote.RemoteKvStore;
import dev.dcore.node.internal.remote.StoreAgents;
import dev.dcore.node.internal.store.StoredMachine;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements [DcoreClient] by calling the cluster's agents (server processes). Several instances
/// can share one [ClientSession], and each has its own name, codec and timeout.
public final class AgentClient extends DcoreClient {
  private static final Logger LOG = LoggerFactory.getLogger(DcoreClient.class);

  /// The extra time that an agent gets to respond after a request's timeout.
  private static final Duration RESPONSE_GRACE = Duration.ofSeconds(5);

  private final ClientSession session;
  private final Failover failover;
  private final String name;
  private final Payloads payloads;
  private final Duration storeTimeout;

  /// Caches the agent's description of the cluster's coordinator. If it reports neither a shared
  /// store nor gossip, it is fetched again on each use, because the agents may since have been
  /// restarted with one.
  private volatile RemoteApi.@Nullable Coordinator coordinator;

  private AgentClient(
      ClientSession session, String name, Payloads payloads, Duration storeTimeout) {
    this.session = session;
    this.failover = session.remote.failover();
    this.name = name;
    this.payloads = payloads;
    this.storeTimeout = storeTimeout;
  }

  static DcoreClient open(List<AdminClient> agents, Directory directory) {
    if (agents.isEmpty()) {
      throw new IllegalArgumentException("at least one agent is required");
    }
    Scheduler scheduler = Scheduler.SYSTEM;
    Remote remote = new Remote(agents, directory, scheduler);
    return new AgentClient(
        new ClientSession(remote, scheduler),
        "client-" + HexFormat.of().toHexDigits(scheduler.random().nextLong()),
        new Payloads(Codec.JSON_RECORDS),
        Remote.TIMEOUT);
  }

  @Override
  public DcoreClient withCodec(Codec other) {
    return new AgentClient(session, name, new Payloads(other), storeTimeout);
  }

  @Override
  public DcoreClient within(Duration timeout) {
    return new AgentClient(session, name, payloads, timeout);
  }

  @Override
  public DcoreClient withName(String other) {
    return new AgentClient(
        session, Names.require("a client's name", other), payloads, storeTimeout);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public List<Member> members() throws DcoreException, InterruptedException {
    try {
      return MembersApi.members(failover.caller(storeTimeout));
    } catch (IOException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw new DcoreException(ErrorCode.of(e), String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public TextKeyValues keyValues() {
    return session.apis(storeTimeout).keyValues().withCodec(payloads);
  }

  @Override
  public LinearizableStore locks() throws KvStoreFailed {
    return requireSharedStore("locks").sessions().locks();
  }

  @Override
  public Subscription schedule(String name, String cron, ZoneId zone, ScheduledTask task) {
    try {
      var _ = requireSharedStore("schedules");
    } catch (KvStoreFailed _) {
      // No agent answers yet. The schedule's election checks again, and logs its failures.
    }
    return ScheduleRunner.open(this, session.stop, name, cron, zone, task);
  }

  @Override
  public Configuration configuration() throws KvStoreFailed {
    ClientSession.NamedState state = session.stateFor(name);
    session.usesGossip = Boolean.TRUE.equals(coordinator().gossips());
    return (session.usesGossip ? state : requireSharedStore("configuration"))
        .configuration()
        .configuration();
  }

  /// Returns this client's sessions, after checking that all agents share a linearizable store. A
  /// lock in one agent's local store would not exclude the clients of other agents.
  private ClientSession.NamedState requireSharedStore(String featureName) throws KvStoreFailed {
    ClientSession.NamedState state = session.stateFor(name);
    if (!coordinator().shared()) {
      throw new IllegalStateException(
          "the agents have no shared linearizable store, which is required for "
              + featureName
              + ": use the coordinator raft, etcd or zookeeper");
    }
    return state;
  }

  private RemoteApi.Coordinator coordinator() throws KvStoreFailed {
    RemoteApi.Coordinator description = coordinator;
    try {
      if (description == null || (!description.shared() && description.gossips() == null)) {
        description = call(RemoteApi.COORDINATOR, RemoteApi.Describe.UNCHECKED, storeTimeout);
        coordinator = description;
      }
      return description;
    } catch (ClientFailed e) {
      throw new KvStoreFailed(
          e.indeterminate() ? ErrorCode.UNAVAILABLE : e.code(), String.valueOf(e.getMessage()));
    }
  }

  @Override
  public Catalogue services() throws KvStoreFailed, InterruptedException {
    return session.stateFor(name).services().catalogue(this::isKnownToGossip);
  }

  private boolean isKnownToGossip() {
    try {
      return Boolean.TRUE.equals(coordinator().gossips());
    } catch (KvStoreFailed _) {
      return false;
    }
  }

  @Override
  public <T> JobQueue<T> queue(String name, Class<T> type) {
    return session.apis(storeTimeout).queues().queue(name, type, payloads);
  }

  @Override
  public <T> KeptTopic<T> durableTopic(String name, Class<T> type) {
    return session.apis(storeTimeout).topics().topic(name, type, payloads);
  }

  @Override
  public RateLimiter rateLimiter(String name, double permitsPerSecond, int burst) {
    return session.apis(storeTimeout).limiters().limiter(name, permitsPerSecond, burst);
  }

  @Override
  public Crdts crdts() {
    return new SessionCrdts(session.apis(storeTimeout).crdts().with(payloads));
  }

  @Override
  public Aggregates aggregates() {
    return new AgentAggregates(failover.caller(storeTimeout));
  }

  @Override
  public Requests requests() {
    return new RoutedRequests(this::toMember, this::toResource, payloads);
  }

  private CompletableFuture<byte[]> toMember(
      String to, String name, byte[] body, Duration timeout) {
    var question = new MessagingApi.Question(name, StoreAgents.roundedUp(timeout), body);
    return send(MessagingApi.REQUEST, new MessagingApi.Ask(to, question), timeout)
        .thenApply(MessagingApi.Answered::answer);
  }

  private CompletableFuture<byte[]> toResource(
      ResourcesApi.Target target, String name, byte[] body, Duration timeout) {
    var ask = new ResourcesApi.Ask(target, name, StoreAgents.roundedUp(timeout), body);
    return send(ResourcesApi.REQUEST, ask, timeout).thenApply(ResourcesApi.Answered::answer);
  }

  private <Q, A> CompletableFuture<A> send(Endpoint<Q, A> endpoint, Q request, Duration timeout) {
    return session.scheduler.supply(
        () -> {
          try {
            return call(endpoint, request, timeout.plus(RESPONSE_GRACE));
          } catch (ClientFailed e) {
            throw new MessageFailed(e.code(), String.valueOf(e.getMessage()));
          }
        });
  }

  @Override
  public ReplicatedMachine stateMachine(String name) {
    return new StoredMachine(session.apis(storeTimeout).store(), name);
  }

  @Override
  public void close() {
    session.close();
  }

  @Override
  public LinearizableStore coordination(String name) throws ClientFailed {
    return new LinearizableStore(connectKeys(), name);
  }

  @Override
  public Configuration configuration(String name) throws ClientFailed {
    KvStore keys = connectKeys();
    return keys.guarantees().reads() == Guarantees.Reads.EVENTUAL
        ? new GossipConfiguration(new LinearizableStore(keys, name), name, session.scheduler)
        : StoredConfiguration.open(keys, name, session.scheduler);
  }

  @Override
  public void publish(String topic, Object message) throws ClientFailed {
    var _ =
        call(
            MessagingApi.PUBLISH,
            new MessagingApi.Publish(topic, null, encode(message)),
            RESPONSE_GRACE);
  }

  @Override
  public <T> Subscription subscribe(String topic, Class<T> type, Consumer<? super T> listener) {
    return WorkerGroup.open(() -> listen(topic, type, listener));
  }

  private <T> HandlerRun listen(String topic, Class<T> type, Consumer<? super T> listener) {
    RemoteSubscriber messages = new RemoteSubscriber(session.scheduler, topic);
    RemoteSubscriber.Handler<IOException> handler =
        notice -> {
          MessagingApi.Message message = notice.message();
          if (message != null) {
            try (OrderlyStop.Work _ = session.stop.track()) {
              listener.accept(payloads.decodePublished(message.body(), type));
            } catch (Payloads.OtherVariant _) {
              // The message has a type that is meant for other subscribers.
            } catch (Throwable e) {
              LOG.warn("A message of \"{}\" was not handled", topic, e);
            }
            boolean _ = Thread.interrupted(); // Clear any interrupt that the listener left.
          }
        };
    Subscription stop = () -> messages.stop(OrderlyStop.TIMEOUT);
    Subscription shutdownRegistration = session.stop.add(OrderlyStop.Stage.WORK, stop);
    Runnable loop =
        () -> {
          try (shutdownRegistration) {
            read(messages, handler);
          }
        };
    return new HandlerRun(session.stop, messages::cancel, stop).start("dcore-subscriber", loop);
  }

  private void read(RemoteSubscriber messages, RemoteSubscriber.Handler<IOException> handler) {
    Backoff backoff = session.scheduler.backoff(Duration.ofMillis(100), Duration.ofSeconds(1));
    while (!messages.isStopped() && !Thread.currentThread().isInterrupted()) {
      try {
        messages.read(Caller.of(failover.current()), handler);
      } catch (IOException e) {
        if (ErrorCode.of(e) == ErrorCode.PERMISSION_DENIED) {
          LOG.warn("A subscription has ended: {}", e.getMessage());
          return;
        }
        // Try another agent next.
        failover.leave();
        session.scheduler.pause(backoff.next());
      }
    }
  }

  private KvStore connectKeys() throws ClientFailed {
    RemoteKvStore keys = session.sessionKeys();
    try {
      var _ = keys.describe();
      return keys;
    } catch (IOException e) {
      keys.close();
      throw failed(e);
    }
  }

  private <Q, A> A call(Endpoint<Q, A> endpoint, Q request, Duration timeout) throws ClientFailed {
    try {
      return failover.caller(timeout).call(endpoint, request);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private static ClientFailed failed(IOException e) {
    return new ClientFailed(ErrorCode.of(e), String.valueOf(e.getMessage()), e);
  }

  private byte[] encode(Object message) throws ClientFailed {
    try {
      return payloads.encode(message);
    } catch (IOException e) {
      throw new ClientFailed(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()), e);
    }
  }
}
