package dev.dcore.node.client;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Catalogue;
import dev.dcore.node.Codec;
import dev.dcore.node.Configuration;
import dev.dcore.node.Dcore;
import dev.dcore.node.Subscription;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.internal.base.Implementation;
import dev.dcore.node.internal.base.Trust;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A [Dcore] for programs that are not cluster members. It connects to the cluster's agents, and
/// fails over to the next agent when one drains or becomes unreachable. Thread-safe.
///
/// ```java
/// try (DcoreClient client = DcoreClient.connect(Path.of(".dcore"))) {
///   client.keyValues().put("greeting", "hello");
///   client.queue("mails", Mail.class).work((mail, job) -> send(mail));
/// }
/// ```
///
/// A call is retried on another agent only if it had no effect or is idempotent. If the agents have
/// no shared store, the client uses the standalone store of the agent that it is connected to, and
/// locks are unavailable. The methods that are not part of [Dcore] block, and throw [ClientFailed].
@Api
public abstract class DcoreClient implements Dcore {
  /// The address and token of an agent's admin API.
  ///
  /// @param address the API's `HOST:PORT`
  /// @param token the content of the file `token` in the agent's data directory, or a granted token
  public record Agent(String address, String token) {}

  /// Discovers the running agents and their tokens, which change at each start.
  @FunctionalInterface
  public interface Directory {
    /// Returns a client for each agent that is running now.
    List<AdminClient> agents() throws IOException;
  }

  /// Constructor for the implementation and for test fakes.
  protected DcoreClient() {}

  /// Returns a client for the agents that `dcore up` started in this directory, or for the single
  /// agent whose data directory it is.
  ///
  /// @throws IOException if no agent is running, or the tokens cannot be read
  public static DcoreClient connect(Path dataDirectory) throws IOException {
    return of(() -> agentsIn(dataDirectory));
  }

  /// Returns a client for these agents that uses plain HTTP.
  public static DcoreClient connect(Agent... agents) {
    return connect(null, List.of(agents));
  }

  /// Returns a client for these agents that uses TLS, as clients on other machines must.
  ///
  /// @param authority the certificate of the cluster's authority: the file `authority.pem` in any
  ///   agent's credentials
  /// @param agents the agents, each at an address that its certificate covers
  /// @throws IOException if the file cannot be read
  public static DcoreClient connect(Path authority, Agent... agents) throws IOException {
    return connect(Trust.in(authority), List.of(agents));
  }

  /// Returns a client that discovers its agents, and repeats the discovery whenever no known agent
  /// responds.
  ///
  /// @throws IOException if no agent is found now
  public static DcoreClient of(Directory directory) throws IOException {
    List<AdminClient> agents = directory.agents();
    if (agents.isEmpty()) {
      throw new ClientFailed(ErrorCode.UNAVAILABLE, "no agent is running", null);
    }
    return Implementation.of(ClientProvider.class).client(agents, directory);
  }

  /// Returns a view of this client with another codec. Use the same codec as the nodes.
  public abstract DcoreClient withCodec(Codec codec);

  /// Returns a view of this client with another timeout for store calls. When a call times out, the
  /// client tries the next agent. The default is 30 s, which allows an agent that has just started
  /// to replay its log before it answers.
  public abstract DcoreClient within(Duration maxWait);

  /// Returns a view of this client with the given [#name] instead of a random one.
  ///
  /// @param name the new name. It must have 1 to 200 characters, and be unique among all running
  ///   programs
  public abstract DcoreClient withName(String name);

  // ----------------------------------------------------------------------------------------- Dcore

  @Override
  public abstract LinearizableStore locks() throws KvStoreFailed;

  @Override
  public abstract Configuration configuration() throws KvStoreFailed;

  @Override
  public abstract Catalogue services() throws KvStoreFailed, InterruptedException;

  /// Shuts down as [Dcore#close] describes, and then closes the connections. This also closes the
  /// views from [#withCodec], [#withName] and [#within].
  @Override
  public abstract void close();

  // ----------------------------------------------------------------------------- separate sessions

  /// Like [#locks], but in a separate session, which the caller must close. The session survives
  /// the loss of an agent if the store's leases are shared among the agents; see
  /// [dev.dcore.kernel.store.Guarantees.Leases].
  ///
  /// @param name this program's name as others see it, which must be unique
  public abstract LinearizableStore coordination(String name) throws ClientFailed;

  /// Like [#configuration()], but in a separate session, which the caller must close.
  ///
  /// @param name as for [#coordination]
  public abstract Configuration configuration(String name) throws ClientFailed;

  // ---------------------------------------------------------------------------- non-durable topics

  /// Sends a message to all current subscribers of a topic.
  public abstract void publish(String topic, Object message) throws ClientFailed;

  /// Calls the listener with each message of a topic, one at a time, on its own virtual thread.
  /// Exceptions from the listener are logged, as are messages of another type.
  ///
  /// The client subscribes in the background. If its agent fails, it resubscribes at the next
  /// agent. It misses any messages that are published while it is not subscribed. Closing the
  /// subscription or the client waits for a running listener, and interrupts it after 15 seconds.
  public abstract <T> Subscription subscribe(
      String topic, Class<T> type, Consumer<? super T> listener);

  // ---------------------------------------------------------------------------------------- agents

  private static List<AdminClient> agentsIn(Path dataDirectory) throws IOException {
    List<Path> directories = new ArrayList<>(List.of(dataDirectory));
    try (DirectoryStream<Path> subdirectories =
        Files.newDirectoryStream(
            dataDirectory, each -> Files.exists(each.resolve(AgentFacts.FILE)))) {
      subdirectories.forEach(directories::add);
    } catch (NoSuchFileException _) {
      // A missing directory has no agents, which is reported below.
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
      throw new ClientFailed(
          ErrorCode.UNAVAILABLE,
          "no agent is running in " + dataDirectory + ": start some with `dcore up`",
          null);
    }
    return found;
  }

  private static DcoreClient connect(@Nullable Trust trust, List<Agent> agents) {
    List<AdminClient> clients = new ArrayList<>();
    for (Agent each : agents) {
      clients.add(
          new AdminClient(each.address(), Address.parse(each.address()), each.token(), trust));
    }
    return Implementation.of(ClientProvider.class).client(clients, () -> clients);
  }
}
