package dev.dcore.node.client;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.NamedRules;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Codec;
import dev.dcore.node.Configuration;
import dev.dcore.node.Job;
import dev.dcore.node.Subscription;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminClient.Refused;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.admin.Trust;
import dev.dcore.node.api.Caller;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.messaging.MessagingApi;
import dev.dcore.node.messaging.RemoteSubscriber;
import dev.dcore.node.remote.Failover;
import dev.dcore.node.remote.Remote;
import dev.dcore.node.remote.RemoteKvStore;
import dev.dcore.node.topics.TopicFollower;
import dev.dcore.node.topics.remote.AgentTopic;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Requests, messages, keys and values for a program that is no member: it talks to the agents of a
/// cluster, and goes to the next one when an agent drains or is gone. Thread-safe; each method
/// waits until it is done, and throws [ClientFailed] when it is not.
///
/// ```java
/// DcoreClient client = DcoreClient.connect(Path.of(".dcore"));
/// client.put("greeting", "hello");
/// String answer = client.request("n2", new Greet("you"), String.class, Duration.ofSeconds(1));
/// ```
public final class DcoreClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DcoreClient.class);

  /// For locks and elections, which have to go on with another agent while their session lasts.
  private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration SLACK = Duration.ofSeconds(5);
  private static final int PAGE = 1_000;

  /// For a listener that runs when its subscription is closed; as long as a node gives its
  /// handlers.
  private static final Duration STOP_TIME = Duration.ofSeconds(15);

  private static final long PAUSE_MILLIS = 500;
  private static final int ABSENT = 404;

  /// An agent's admin API.
  ///
  /// @param address HOST:PORT
  /// @param token from the file `token` in the agent's data directory, or one that was granted
  public record Agent(String address, String token) {}

  /// Finds the agents that run now, and their tokens, which change with each start.
  @FunctionalInterface
  public interface Directory {
    List<AdminClient> agents() throws IOException;
  }

  private final Remote remote;
  private final Failover failover;
  private final Codec codec;
  private final Duration storeTimeout;

  private DcoreClient(Remote remote, Codec codec, Duration storeTimeout) {
    this.remote = remote;
    this.failover = remote.failover();
    this.codec = codec;
    this.storeTimeout = storeTimeout;
  }

  private static DcoreClient of(List<AdminClient> agents, Directory directory) {
    if (agents.isEmpty()) {
      throw new IllegalArgumentException("name at least one agent");
    }
    Failover failover = new Failover(agents, directory::agents, Scheduler.SYSTEM);
    return new DcoreClient(
        new Remote(failover, Scheduler.SYSTEM), Codec.JSON_RECORDS, Remote.TIMEOUT);
  }

  /// A client of the agents that `dcore up` started, or of the one with this data directory.
  ///
  /// @throws IOException when none of them runs, or their tokens cannot be read
  public static DcoreClient connect(Path dataDirectory) throws IOException {
    return of(() -> agentsIn(dataDirectory));
  }

  private static List<AdminClient> agentsIn(Path dataDirectory) throws IOException {
    List<Path> directories = new ArrayList<>(List.of(dataDirectory));
    try (DirectoryStream<Path> below =
        Files.newDirectoryStream(dataDirectory, each -> Files.isDirectory(each))) {
      below.forEach(directories::add);
    } catch (NoSuchFileException _) {
      // Then no agent runs there.
    }
    directories.sort(Comparator.naturalOrder());
    List<AdminClient> found = new ArrayList<>();
    for (Path directory : directories) {
      Optional<AgentFacts> facts = AgentFacts.read(directory);
      if (facts.isPresent()) {
        found.add(AdminClient.of(facts.get(), directory));
      }
    }
    if (found.isEmpty()) {
      throw new IOException("no agent runs in " + dataDirectory + ": start some with `dcore up`");
    }
    return found;
  }

  /// A client of these agents.
  public static DcoreClient connect(Agent... agents) {
    return connect(null, List.of(agents));
  }

  /// A client of these agents that encrypts, as other machines have to.
  ///
  /// @param authority file with the certificate of the cluster's authority: `authority.pem` in the
  ///   credentials of any agent
  /// @param agents each with an address for which its certificate is good
  /// @throws IOException in one sentence, when the file cannot be read
  public static DcoreClient connect(Path authority, Agent... agents) throws IOException {
    return connect(Trust.in(authority), List.of(agents));
  }

  /// A client of agents that are looked up again when none of those that it knows answers.
  ///
  /// @throws IOException when there are none now
  public static DcoreClient of(Directory directory) throws IOException {
    return of(directory.agents(), directory);
  }

  private static DcoreClient connect(@Nullable Trust trust, List<Agent> agents) {
    List<AdminClient> all = new ArrayList<>();
    for (Agent each : agents) {
      all.add(new AdminClient(each.address(), Address.parse(each.address()), each.token(), trust));
    }
    return of(all, () -> all);
  }

  /// The same client with the codec of the nodes' programs.
  public DcoreClient withCodec(Codec other) {
    return new DcoreClient(remote, other, storeTimeout);
  }

  /// The same client, which waits so long for an agent's answer about the store before it asks the
  /// next: 30 s unless given, since a store that opens replays its log first.
  public DcoreClient within(Duration longest) {
    return new DcoreClient(remote, codec, longest);
  }

  // ------------------------------------------------------------------------------ keys and values

  public Optional<String> get(String key) throws ClientFailed {
    return ask(
        true,
        storeTimeout,
        agent -> {
          try {
            return Optional.of(
                new String(
                    bytes(agent.get("/v1/kv", "key", key), "value"), StandardCharsets.UTF_8));
          } catch (Refused e) {
            if (e.status() == ABSENT) {
              return Optional.empty();
            }
            throw e;
          }
        });
  }

  /// Keys that begin so, with their values.
  public SortedMap<String, String> list(String prefix) throws ClientFailed {
    SortedMap<String, String> all = new TreeMap<>();
    boolean more = true;
    while (more) {
      String after = all.isEmpty() ? null : all.lastKey();
      JsonObject page =
          ask(
              true,
              storeTimeout,
              agent -> agent.get("/v1/kv/list", "prefix", prefix, "after", after, "limit", PAGE));
      more = read(() -> addAll(page, all));
    }
    return all;
  }

  private static boolean addAll(JsonObject page, SortedMap<String, String> all) throws IOException {
    for (JsonObject item : page.list("keys")) {
      all.put(item.exact("key"), new String(bytes(item, "value"), StandardCharsets.UTF_8));
    }
    return page.flag("more");
  }

  public void put(String key, String value) throws ClientFailed {
    byte[] body = value.getBytes(StandardCharsets.UTF_8);
    ask(false, storeTimeout, agent -> agent.send("PUT", "/v1/kv", body, "key", key));
  }

  /// @return whether there was such a key
  public boolean delete(String key) throws ClientFailed {
    return ask(false, storeTimeout, agent -> agent.delete("/v1/kv", "key", key).flag("existed"));
  }

  /// Locks, elections and the like by the cluster's coordinator. They survive the end of an agent,
  /// where [dev.dcore.kernel.coordinators.Guarantees.Leases] are shared.
  ///
  /// @param name of this program, which others see; unlike that of any other
  public LinearizableStore coordination(String name) throws ClientFailed {
    return new LinearizableStore(connectKeys(), name);
  }

  /// The configuration that this program shares with the members and with other clients.
  ///
  /// @param name as for [#coordination]
  public Configuration configuration(String name) throws ClientFailed {
    return new Configuration(connectKeys(), name);
  }

  // ------------------------------------------------------------------------------------- messages

  /// Asks a program, as by [dev.dcore.node.Messages#request].
  ///
  /// @param member a name or an id
  public <A> A request(String member, Object message, Class<A> answer, Duration timeout)
      throws ClientFailed {
    return request(member, message.getClass().getSimpleName(), message, answer, timeout);
  }

  /// As [#request(String, Object, Class, Duration)], of a message with a name of its own.
  public <A> A request(
      String member, String name, Object message, Class<A> answer, Duration timeout)
      throws ClientFailed {
    byte[] body = encode(message);
    var asked = new MessagingApi.Ask(member, new MessagingApi.Question(name, timeout, body));
    MessagingApi.Answered said =
        ask(
            false,
            timeout.plus(SLACK),
            agent -> Caller.of(agent).call(MessagingApi.REQUEST, asked));
    try {
      return codec.decode(said.answer(), answer);
    } catch (IOException e) {
      String sentence = "the answer is no " + answer.getSimpleName() + ": " + e.getMessage();
      throw new ClientFailed(sentence, true, e);
    }
  }

  /// Sends a message to all subscribers of a topic.
  public void publish(String topic, Object message) throws ClientFailed {
    byte[] body = encode(message);
    ask(
        false,
        SLACK,
        agent ->
            Caller.of(agent)
                .call(MessagingApi.PUBLISH, new MessagingApi.Publish(topic, null, body)));
  }

  /// Calls the listener with each message of a topic, one at a time, on a virtual thread of its
  /// own. What it throws is logged, as are messages of another type. When an agent is gone the next
  /// one is asked; what is published meanwhile is lost. `close()` waits as for [#subscribeKept].
  public <T> Subscription subscribe(String topic, Class<T> type, Consumer<? super T> listener) {
    RemoteSubscriber messages = new RemoteSubscriber(Scheduler.SYSTEM, topic);
    RemoteSubscriber.Handler<IOException> handler =
        notice -> {
          MessagingApi.Message message = notice.message();
          if (message != null) {
            try {
              listener.accept(codec.decode(message.body(), type));
            } catch (Throwable e) {
              LOG.warn("A message of \"{}\" was not handled", topic, e);
            }
            boolean _ =
                Thread.interrupted(); // A listener's interrupt does not end its subscription.
          }
        };
    Thread.ofVirtual().name("dcore-subscriber").start(() -> read(messages, handler));
    return () -> messages.stop(STOP_TIME);
  }

  private void read(RemoteSubscriber messages, RemoteSubscriber.Handler<IOException> handler) {
    while (!messages.isStopped() && !Thread.currentThread().isInterrupted()) {
      try {
        messages.read(Caller.of(failover.current()), handler);
      } catch (IOException _) {
        failover.leave();
        pause();
      }
    }
  }

  /// Adds a message to a topic that keeps them, as by [dev.dcore.node.KeptTopic#publish].
  ///
  /// @return the message's number
  public long publishKept(String topic, Object message) throws ClientFailed {
    byte[] body = encode(message);
    JsonObject kept =
        ask(
            false,
            storeTimeout,
            agent -> agent.send("POST", "/v1/topic/publish", body, "topic", topic));
    return read(() -> kept.number("number"));
  }

  /// Calls the listener with each message that a topic keeps, one at a time and in order, on a
  /// virtual thread of its own; the subscriber goes on where it stopped. When the listener fails,
  /// or an agent is gone, it gets the same message again. A listener is interrupted when no agent
  /// answers for 25 seconds, before another program may take the subscriber over.
  ///
  /// `close()` waits until a running listener has returned and the progress is saved. It interrupts
  /// the listener after 15 seconds.
  ///
  /// @throws IllegalArgumentException when a name is not legal
  public <T> Subscription subscribeKept(
      String topic, String subscriber, Class<T> type, Consumer<? super T> listener) {
    for (String refusal :
        List.of(
            NamedRules.name("a topic's name", topic),
            NamedRules.name("a subscriber's name", subscriber))) {
      if (!refusal.isEmpty()) {
        throw new IllegalArgumentException(refusal);
      }
    }
    return subscribeKept(topic, subscriber, type, listener, AgentTopic.TIME, STOP_TIME);
  }

  /// @param time of the reader's lease
  <T> Subscription subscribeKept(
      String topic,
      String subscriber,
      Class<T> type,
      Consumer<? super T> listener,
      Duration time,
      Duration stopTime) {
    TopicFollower<AgentTopic.Message> follower =
        new TopicFollower<>(
            new ClientTopic(failover, topic, subscriber, time, storeTimeout),
            message -> listener.accept(codec.decode(bytes(message.json(), "body"), type)),
            Job::delayAfter);
    Thread.ofVirtual().name("dcore-subscriber").start(follower::run);
    return () -> follower.stop(stopTime);
  }

  private static void pause() {
    try {
      Thread.sleep(PAUSE_MILLIS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  // --------------------------------------------------------------------------------------- agents

  /// Closes the connections of this client, and of those that [#withCodec] and [#within] made.
  @Override
  public void close() {
    remote.close();
  }

  private KvStore connectKeys() throws ClientFailed {
    RemoteKvStore keys = remote.connect(SESSION_TIMEOUT);
    try {
      var _ = keys.describe();
      return keys;
    } catch (IOException e) {
      keys.close();
      throw failed(e);
    }
  }

  <T> T ask(boolean idempotent, Duration timeout, Failover.Attempt<T> attempt) throws ClientFailed {
    try {
      return failover.ask(idempotent, timeout, attempt);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private static ClientFailed failed(IOException e) {
    return new ClientFailed(ErrorCode.of(e), String.valueOf(e.getMessage()), e);
  }

  private byte[] encode(Object message) throws ClientFailed {
    return read(() -> message instanceof byte[] raw ? raw : codec.encode(message));
  }

  @FunctionalInterface
  interface Reading<T> {
    T read() throws IOException;
  }

  static <T> T read(Reading<T> reading) throws ClientFailed {
    try {
      return reading.read();
    } catch (IOException e) {
      throw new ClientFailed(String.valueOf(e.getMessage()), false, e);
    }
  }

  private static byte[] bytes(JsonObject json, String field) throws IOException {
    return json.bytes(field, "encoding");
  }
}
