package dev.dcore.cli.agents;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.coordinators.Holding;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.base.InheritedGrants;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.remote.AgentChoice;
import dev.dcore.node.internal.remote.Remote;
import dev.dcore.node.internal.remote.RemoteApi;
import dev.dcore.node.internal.store.GroupApi;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Selects the agents (server processes) that a command targets, and calls them.
///
/// If `--agent` or `DCORE_AGENT` is set, the targets are the agents listed there. Otherwise the
/// data directory decides. If it belongs to a single agent, that agent is the target. If `dcore up`
/// has recorded a cluster in it, any of the recorded agents can be used.
public final class Agents {
  /// Chooses an agent, as [#any] and [#ofStore] do.
  @FunctionalInterface
  public interface Choice {
    AdminClient agent() throws CommandFailed, InterruptedException;
  }

  /// Makes one call to an agent.
  @FunctionalInterface
  public interface Attempt<T, E extends Exception> {
    T at(AdminClient agent) throws E, CommandFailed, InterruptedException;
  }

  @FunctionalInterface
  private interface Lookup {
    List<AdminClient> agents() throws CommandFailed;
  }

  private final AgentOptions options;
  private final KnownAgents known;
  private final AgentChoice chooser = new AgentChoice();

  /// Creates the selector. The options are read lazily, because picocli fills them in after this
  /// call.
  Agents(AgentOptions options) {
    this.options = options;
    this.known = new KnownAgents(options);
  }

  public AgentOptions options() {
    return options;
  }

  public KnownAgents known() {
    return known;
  }

  public Path directory() {
    return options.directory().path();
  }

  /// Makes a call with failover. If several agents are listed, a failed call is retried on the next
  /// agent, provided that it had no effect or is idempotent. Each agent is tried at most once.
  public <T, E extends Exception> T failOver(boolean idempotent, Choice choice, Attempt<T, E> call)
      throws E, CommandFailed, InterruptedException {
    return failOver(choice.agent(), idempotent, choice, call);
  }

  /// Like [#failOver(boolean, Choice, Attempt)], but starts with the given agent.
  public <T, E extends Exception> T failOver(
      AdminClient preferred, boolean idempotent, Choice choice, Attempt<T, E> call)
      throws E, CommandFailed, InterruptedException {
    AdminClient agent = preferred;
    try {
      while (true) {
        try {
          return call.at(agent);
        } catch (CommandFailed e) {
          if (!options.listsSeveral() || !chooser.passOver(agent, e.code(), idempotent)) {
            throw e;
          }
          agent = next(choice, e);
        }
      }
    } finally {
      chooser.endCall();
    }
  }

  /// Chooses the next agent to try after a failed call.
  ///
  /// @throws CommandFailed the original `failure`, if no other agent is available
  private static AdminClient next(Choice choice, CommandFailed failure)
      throws CommandFailed, InterruptedException {
    try {
      return choice.agent();
    } catch (CommandFailed _) {
      throw failure;
    }
  }

  /// Calls any agent, as [AgentCalls#call] does.
  public <Q, A> A call(Endpoint<Q, A> endpoint, Q request)
      throws CommandFailed, InterruptedException {
    return failOver(
        endpoint.isIdempotent(), this::any, agent -> AgentCalls.call(agent, endpoint, request));
  }

  public <A> A call(Endpoint<None, A> endpoint) throws CommandFailed, InterruptedException {
    return call(endpoint, None.NONE);
  }

  /// Like [#call(Endpoint)], for an endpoint that queries every member.
  public <A> A survey(Endpoint<None, A> endpoint) throws CommandFailed, InterruptedException {
    return failOver(
        endpoint.isIdempotent(),
        this::any,
        agent -> AgentCalls.call(agent.within(AgentCalls.SURVEY_TIMEOUT), endpoint, None.NONE));
  }

  /// Calls the agent that [#ofStore] selects, as [AgentCalls#askStore] does.
  public <Q, A> A callStore(Endpoint<Q, A> endpoint, Q request)
      throws CommandFailed, InterruptedException {
    return callStore(() -> ofStore(""), endpoint, request);
  }

  /// Like [#callStore(Endpoint, Object)], but [#ofKeys] selects the agent.
  public <Q, A> A callKeys(Endpoint<Q, A> endpoint, Q request)
      throws CommandFailed, InterruptedException {
    return callStore(() -> ofKeys(""), endpoint, request);
  }

  /// Like [#callStore(Endpoint, Object)], but calls any agent. Use it for services and settings,
  /// which are the same on all agents.
  public <Q, A> A callShared(Endpoint<Q, A> endpoint, Q request)
      throws CommandFailed, InterruptedException {
    return callStore(this::any, endpoint, request);
  }

  private <Q, A> A callStore(Choice choice, Endpoint<Q, A> endpoint, Q request)
      throws CommandFailed, InterruptedException {
    return failOver(
        endpoint.isIdempotent(), choice, agent -> AgentCalls.callStore(agent, endpoint, request));
  }

  /// Selects an agent for a store request. If the agents share a store, any agent will do.
  /// Otherwise the user must name an agent, unless only one is running.
  ///
  /// @param lastChoice the name of an agent to use only if no other responds, or `""` for no
  ///   preference
  public AdminClient ofStore(String lastChoice) throws CommandFailed {
    if (options.listsSeveral()) {
      return requireShared(any(lastChoice), true);
    }
    Optional<ClusterFile> cluster = ClusterFile.read(directory());
    if (cluster.filter(each -> !each.voters().isEmpty()).isPresent()) {
      return any(lastChoice);
    }
    // Each agent has its own store, so the user must choose one. The error message explains why.
    return one(
        cluster
            .filter(each -> each.coordinatedElsewhere() || each.sharedKeys())
            .map(
                each ->
                    each.sharedKeys()
                        ? "gossip does not replicate queues or topics, and each agent has its own backup"
                        : "the keys are stored in "
                            + each.coordinator()
                            + " (`dcore coordinator export` saves them), and each agent has only its"
                            + " own queues and topics")
            .orElse("each agent has a standalone store"));
  }

  /// Like [#ofStore], but for a request that involves only keys and leases. Agents that have no
  /// common store may still share these, through gossip or an external coordinator.
  public AdminClient ofKeys(String lastChoice) throws CommandFailed {
    if (options.listsSeveral()) {
      return requireShared(any(lastChoice), false);
    }
    return ClusterFile.read(directory())
            .filter(each -> each.coordinatedElsewhere() || each.sharedKeys())
            .isPresent()
        ? any(lastChoice)
        : ofStore(lastChoice);
  }

  /// Checks that the agent's store is shared with the cluster, and returns the agent. With
  /// standalone stores, failing over to another listed agent would access different data.
  ///
  /// @param wholeStore whether queues and topics must be shared as well as keys and leases
  private static AdminClient requireShared(AdminClient agent, boolean wholeStore)
      throws CommandFailed {
    Caller caller = Caller.of(agent.within(AgentCalls.STORE_TIMEOUT));
    try {
      var coordinator = caller.call(RemoteApi.COORDINATOR, RemoteApi.Describe.UNCHECKED);
      boolean keysOutsideRaft = !coordinator.coordinator().equals("raft");
      if (coordinator.sharesKeys() && (!wholeStore || !keysOutsideRaft || hasReplica(caller))) {
        return agent;
      }
    } catch (IOException e) {
      throw AgentCalls.failed(agent, e);
    }
    throw CommandFailed.usage(
        "the agent " + agent.name() + " has a standalone store: name only one with --agent");
  }

  private static boolean hasReplica(Caller agent) throws IOException {
    try {
      var _ = agent.call(GroupApi.STATUS);
      return true;
    } catch (AdminClient.Refused e) {
      // Assume that the agent has a replica if the store is not bootstrapped yet (UNAVAILABLE), or
      // if the token may not read the store's status (PERMISSION_DENIED).
      return e.code() == ErrorCode.UNAVAILABLE || e.code() == ErrorCode.PERMISSION_DENIED;
    }
  }

  /// Returns the id of the cluster's store. An agent may lack this operation.
  public String storeId() throws CommandFailed, InterruptedException {
    try {
      return call(RemoteApi.ID).store();
    } catch (CommandFailed e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      return InheritedGrants.UNKNOWN_STORE;
    }
  }

  /// Makes this thread's writes to the store a holder's, if the command runs under `dcore lock`.
  public void inheritGrants(KvStore store) throws CommandFailed, InterruptedException {
    String grants = InheritedGrants.ofThisProcess();
    if (!grants.isEmpty()) {
      Fence fence = InheritedGrants.fence(grants, storeId());
      var _ = Holding.inherit(store, () -> fence);
    }
  }

  /// Returns a client for all of the command's [#targets]. The caller must close it.
  public DcoreClient connect() throws IOException {
    return DcoreClient.of(() -> lookUp(this::targets));
  }

  /// Connects to the agent that [#ofStore] selects, and to the agents that share its store. The
  /// caller must close the result.
  ///
  /// The agents are not looked up until the first request. If the lookup fails, the request's
  /// exception has the [CommandFailed] in its chain of causes.
  Remote connectStore() {
    return new Remote(List.of(), () -> lookUp(this::agentsSharingStore), Scheduler.SYSTEM);
  }

  private List<AdminClient> agentsSharingStore() throws CommandFailed {
    AdminClient chosen = ofStore("");
    return hasSingleTarget() ? List.of(chosen) : withFallbacks(chosen);
  }

  private static List<AdminClient> lookUp(Lookup lookup) throws IOException {
    try {
      return lookup.agents();
    } catch (CommandFailed e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /// Like [#ofStore], but avoids an agent without a running replica. Such an agent cannot serve the
  /// store's state.
  public AdminClient withState() throws CommandFailed {
    AdminClient agent = ofStore("");
    try {
      var status = Caller.of(agent.within(AgentCalls.STORE_TIMEOUT)).call(GroupApi.STATUS);
      return status.stopped() != null || status.upstream() != null ? ofStore(agent.name()) : agent;
    } catch (IOException _) {
      return agent; // Its store is standalone, or the next call reports the error.
    }
  }

  /// Returns the first agent that responds, for a command that any agent can serve.
  public AdminClient any() throws CommandFailed {
    return any("");
  }

  /// Like [#any], but avoids one agent.
  ///
  /// @param lastChoice the name of an agent to use only if no other responds; empty for none
  public AdminClient any(String lastChoice) throws CommandFailed {
    if (options.listsSeveral()) {
      return known.list(options.listed()).choose(chooser, lastChoice);
    }
    String named = options.named();
    if (named != null) {
      return named(named);
    }
    return answering(lastChoice)
        .orElseThrow(
            () ->
                new CommandFailed(
                    ErrorCode.UNAVAILABLE,
                    "no agent of "
                        + directory()
                        + " answers: start one with "
                        + options.directory().startCommand()
                        + ", or name one with --agent"));
  }

  /// Returns a responding agent from among those recorded in the data directory, and ignores
  /// `--agent`. [AgentChoice#amongLocal] makes the choice.
  ///
  /// @param lastChoice the name of an agent to use only if no other responds, or `""` for no
  ///   preference
  public Optional<AdminClient> answering(String lastChoice) throws CommandFailed {
    try {
      return AgentChoice.amongLocal(known.recorded(), lastChoice);
    } catch (AdminClient.Refused e) {
      throw AgentCalls.refused(e);
    }
  }

  /// Whether the command targets exactly one agent, by name or through that agent's data directory.
  public boolean hasSingleTarget() {
    return options.named() != null || (!options.listsSeveral() && known.singleAgent().isPresent());
  }

  /// Returns all agents that the command targets: those listed in `--agent`, or otherwise those
  /// recorded in the data directory.
  public List<AdminClient> targets() throws CommandFailed {
    if (options.listsSeveral()) {
      List<AdminClient> running = known.list(options.listed()).agents();
      return running.isEmpty() ? List.of(any()) : running;
    }
    return hasSingleTarget() ? List.of(any()) : known.recorded();
  }

  /// Returns the target of a command that acts on a single agent. The user must name the agent,
  /// unless only one is running.
  public AdminClient one() throws CommandFailed {
    return one("several agents are running");
  }

  /// Like [#one], with a custom error message.
  ///
  /// @param reason explains why the user must name an agent
  public AdminClient one(String reason) throws CommandFailed {
    options.refuseSeveral();
    String named = options.named();
    if (named != null) {
      return named(named);
    }
    List<AdminClient> running = known.recorded();
    if (running.size() > 1) {
      throw CommandFailed.usage(reason + ": choose one with --agent NAME");
    }
    return any();
  }

  /// Returns the running agents, starting with the one that `--agent` selects. The rest depends on
  /// that option:
  ///
  /// - If it lists several agents, the other listed agents follow.
  /// - If it names an agent of the data directory, the directory's other agents follow.
  /// - If it names any other agent, none follow.
  public List<AdminClient> namedFirst() throws CommandFailed {
    return options.listed().isEmpty() ? known.recorded() : withFallbacks(any());
  }

  /// Returns the given agent, followed by the agents to fail over to.
  private List<AdminClient> withFallbacks(AdminClient preferred) throws CommandFailed {
    List<AdminClient> agents =
        new ArrayList<>(options.listsSeveral() ? targets() : known.inSameCluster(preferred));
    agents.removeIf(each -> each.address().equals(preferred.address()));
    agents.addFirst(preferred);
    return agents;
  }

  /// Returns the agent with this name or address, after checking that it responds.
  public AdminClient named(String nameOrAddress) throws CommandFailed {
    List<String> entries = AgentList.entries(nameOrAddress);
    if (entries.size() != 1) {
      throw CommandFailed.usage(
          "\"" + nameOrAddress + "\" is not the name or address of one agent");
    }
    String named = entries.getFirst();
    AdminClient client = known.find(named);
    try {
      var _ = AgentChoice.greet(client);
      return client;
    } catch (IOException e) {
      throw AgentCalls.unreachable(named, client, e);
    }
  }
}
