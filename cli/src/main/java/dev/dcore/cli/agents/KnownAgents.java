package dev.dcore.cli.agents;

import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.membership.NaturalOrder;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.internal.base.Trust;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Resolves the names and addresses of agents (server processes) to clients, using the command's
/// options and the files in the data directory.
///
/// An agent is *recorded* if `cluster.json` or `agent.json` in the data directory describes it. It
/// is *listed* if the user named it in `--agent` or, without that option, in `DCORE_AGENT`. An
/// agent's *home* is its own data directory.
public final class KnownAgents {
  /// Forces plain HTTP, to reach an insecure remote agent even though a CA is configured.
  private static final String HTTP = "http://";

  private static final String HTTPS = "https://";

  private final AgentOptions options;
  private final DataDirectory directory;
  private final AgentAccess access;

  KnownAgents(AgentOptions options) {
    this.options = options;
    this.directory = options.directory();
    this.access = new AgentAccess(options);
  }

  /// Returns a client for each recorded agent that is running, without checking that it responds.
  public List<AdminClient> recorded() throws CommandFailed {
    Optional<AgentFacts> singleAgent = singleAgent();
    if (singleAgent.isPresent()) {
      return AgentProcess.of(singleAgent.get()).runsIn(directory.path())
          ? List.of(access.client(singleAgent.get(), directory.path()))
          : List.of();
    }
    List<AdminClient> clients = new ArrayList<>();
    for (RecordedNode node : directory.cluster().nodes()) {
      Optional<AgentFacts> serving = node.serving(directory.path());
      if (serving.isPresent()) {
        clients.add(access.client(serving.get(), node.directory(directory.path())));
      }
    }
    return clients;
  }

  /// Returns the homes of the recorded agents, by agent name. If the user listed any agents, only
  /// those are included.
  public SortedMap<String, Path> homes() throws CommandFailed {
    SortedMap<String, Path> homes = new TreeMap<>(NaturalOrder.BY_NAME);
    String named = options.named();
    Path dataDirectory = directory.path();
    Optional<AgentFacts> singleAgent = singleAgent();
    if (singleAgent.isPresent()) {
      homes.put(singleAgent.get().name(), dataDirectory);
    } else if (DataDirectory.isOfOneAgent(dataDirectory)) {
      // After a clean shutdown, the directory no longer records the agent's name. Use the name that
      // the user gave, or else the directory's name.
      Path directoryName = dataDirectory.toAbsolutePath().normalize().getFileName();
      homes.put(named == null ? String.valueOf(directoryName) : named, dataDirectory);
    } else {
      ClusterFile.read(dataDirectory).map(ClusterFile::nodes).orElse(List.of()).stream()
          .forEach(node -> homes.put(node.name(), node.directory(dataDirectory)));
    }
    homes
        .keySet()
        .removeIf(name -> !options.listed().isEmpty() && !options.listed().contains(name));
    return homes;
  }

  /// Like [#homes], but only for agents that are not running.
  public SortedMap<String, Path> stopped() throws CommandFailed {
    SortedMap<String, Path> stopped = homes();
    stopped.values().removeIf(home -> process(home).isPresent());
    return stopped;
  }

  /// Returns the process of the agent that owns this directory, if it is running.
  public static Optional<AgentProcess> process(Path home) {
    try {
      return AgentFacts.read(home).map(AgentProcess::of).filter(each -> each.runsIn(home));
    } catch (IOException _) {
      return Optional.empty(); // Treat a damaged file as missing.
    }
  }

  /// Returns the running local agents of the same cluster as `agent`, including `agent` itself.
  /// Returns an empty list if `agent` is not among the [#recorded] agents, since it may then belong
  /// to another cluster.
  public List<AdminClient> inSameCluster(AdminClient agent) throws CommandFailed {
    if (singleAgent().isEmpty() && ClusterFile.read(directory.path()).isEmpty()) {
      return List.of();
    }
    List<AdminClient> recorded = recorded();
    boolean isRecorded = recorded.stream().anyMatch(each -> each.address().equals(agent.address()));
    return isRecorded ? recorded : List.of();
  }

  /// Returns the `agent.json` of a data directory that belongs to a single agent.
  public AgentFacts facts() throws CommandFailed {
    return singleAgent()
        .orElseThrow(() -> new CommandFailed("no agent is recorded in " + directory.path()));
  }

  /// Resolves a name or an address, without checking that the agent responds. A name is looked up
  /// at the listed addresses, in the data directory, and at the addresses in `DCORE_AGENT`.
  AdminClient find(String entry) throws CommandFailed {
    return AgentList.isAddress(entry) ? atAddress(entry) : findByName(entry);
  }

  AgentList list(List<String> entries) throws CommandFailed {
    return new AgentList(
        entries, entry -> AgentList.isAddress(entry) ? atAddress(entry) : findRecorded(entry));
  }

  private AdminClient findByName(String name) throws CommandFailed {
    boolean recorded =
        singleAgent().filter(facts -> facts.name().equals(name)).isPresent()
            || ClusterFile.read(directory.path())
                .flatMap(cluster -> cluster.node(name))
                .isPresent();
    List<String> addresses = options.listed().stream().filter(AgentList::isAddress).toList();
    if (addresses.isEmpty() && !recorded) {
      addresses = AgentOptions.inEnvironment().stream().filter(AgentList::isAddress).toList();
    }
    // Prefer the recorded agent, unless the user listed several agents and this name is not among
    // them. In that case the recorded agent may belong to another cluster, so search the listed
    // addresses instead.
    if (addresses.isEmpty()
        || (recorded && (!options.listsSeveral() || options.listed().contains(name)))) {
      return findRecorded(name);
    }
    AgentList candidates = list(addresses);
    String missing = "no agent named " + name + " answers at " + String.join(", ", addresses);
    return candidates.find(name).orElseThrow(() -> candidates.failure(missing));
  }

  private AdminClient findRecorded(String name) throws CommandFailed {
    Optional<AgentFacts> singleAgent = singleAgent();
    if (singleAgent.isPresent() && singleAgent.get().name().equals(name)) {
      return runningClient(singleAgent, name, directory.path());
    }
    if (singleAgent.isPresent()) {
      throw CommandFailed.usage(
          "%s knows only the agent %s: run the command on the machine of %s, or name its admin address with --agent HOST:PORT"
              .formatted(directory.path(), singleAgent.get().name(), name));
    }
    ClusterFile cluster = directory.cluster();
    RecordedNode node =
        cluster
            .node(name)
            .orElseThrow(
                () ->
                    CommandFailed.usage(
                        "no agent "
                            + name
                            + " is recorded in "
                            + directory.path()
                            + ": choose one of "
                            + String.join(", ", cluster.names())));
    return runningClient(node.facts(directory.path()), name, node.directory(directory.path()));
  }

  private AdminClient atAddress(String text) throws CommandFailed {
    boolean https = text.startsWith(HTTPS);
    boolean http = text.startsWith(HTTP);
    String hostAndPort = https || http ? text.substring(text.indexOf("//") + 2) : text;
    if (hostAndPort.contains("/") && !hostAndPort.contains("://")) {
      throw CommandFailed.usage("\"" + text + "\" is not HOST:PORT; leave out the path");
    }
    Address address;
    try {
      address = Address.parse(hostAndPort);
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    }
    Trust trust = http ? null : access.trust(address, https);
    Path file = options.tokenFile();
    if (file != null) {
      AdminClient client = new AdminClient(text, address, AgentAccess.token(file), trust);
      Path home = file.toAbsolutePath().getParent();
      return home != null && isLocalHome(home, address) ? client.recordedIn(home) : client;
    }
    Optional<AgentFacts> singleAgent =
        singleAgent().filter(facts -> facts.admin().equals(hostAndPort));
    if (singleAgent.isPresent()) {
      return runningClient(singleAgent, text, directory.path()).over(trust);
    }
    for (RecordedNode node :
        ClusterFile.read(directory.path()).map(ClusterFile::nodes).orElse(List.of())) {
      if (node.adminNow(directory.path()).equals(hostAndPort)) {
        return runningClient(node.facts(directory.path()), text, node.directory(directory.path()))
            .over(trust);
      }
    }
    Optional<String> token = AgentAccess.tokenInEnvironment();
    if (token.isPresent()) {
      return new AdminClient(text, address, token.get(), trust);
    }
    throw new CommandFailed(
        hostAndPort
            + " is not an admin address recorded in "
            + directory.path()
            + ": add --token-file with the file that holds a token for it");
  }

  /// Returns whether `home` is the data directory of a local agent at `address`. Returns false for
  /// a directory that was copied from another machine.
  private static boolean isLocalHome(Path home, Address address) {
    try {
      if (AgentFacts.read(home).filter(each -> each.admin().equals(address.toString())).isEmpty()) {
        return false;
      }
      InetAddress host = InetAddress.getByName(address.host());
      return host.isLoopbackAddress()
          || host.isAnyLocalAddress()
          || NetworkInterface.getByInetAddress(host) != null;
    } catch (IOException _) {
      return false; // Treat a damaged file as missing.
    }
  }

  /// Returns a client for the agent that `facts` describes. Fails if the agent has stopped, because
  /// another program may have taken over its port and would receive the token.
  ///
  /// @param named the name or address that the user gave
  private AdminClient runningClient(Optional<AgentFacts> facts, String named, Path home)
      throws CommandFailed {
    return access.client(
        facts
            .filter(each -> AgentProcess.of(each).runsIn(home))
            .orElseThrow(
                () ->
                    new CommandFailed(
                        ErrorCode.UNAVAILABLE,
                        "the agent "
                            + named
                            + " is not running: start it with "
                            + directory.startCommand())),
        home);
  }

  /// Returns `agent.json` if the data directory belongs to a single agent.
  Optional<AgentFacts> singleAgent() {
    try {
      return AgentFacts.read(directory.path());
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
