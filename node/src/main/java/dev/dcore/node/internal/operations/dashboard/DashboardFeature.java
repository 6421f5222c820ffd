package dev.dcore.node.internal.operations.dashboard;

import static dev.dcore.node.admin.Routes.await;

import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.MemberChange;
import dev.dcore.node.Messages;
import dev.dcore.node.Subscription;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.FanOut;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.members.MemberRoutes;
import dev.dcore.node.internal.members.MembersApi.Change;
import dev.dcore.node.internal.members.MembersApi.Drained;
import dev.dcore.node.internal.members.MembersFeature;
import dev.dcore.node.internal.messaging.queue.QueueFeature;
import dev.dcore.node.internal.messaging.queue.QueueSummary;
import dev.dcore.node.internal.operations.dashboard.DashboardApi.AgentInfo;
import dev.dcore.node.internal.operations.dashboard.DashboardApi.Details;
import dev.dcore.node.internal.operations.dashboard.DashboardApi.Lead;
import dev.dcore.node.internal.operations.dashboard.DashboardApi.Leading;
import dev.dcore.node.internal.operations.dashboard.DashboardApi.Summary;
import dev.dcore.node.internal.store.GroupApi;
import dev.dcore.node.internal.store.GroupApi.GroupStatus;
import dev.dcore.node.internal.store.StoreFeature;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Implements the endpoints of the web dashboard ([DashboardApi]). A browser may be able to reach
/// only one agent (server). That agent therefore collects the status details of the other agents,
/// and forwards the user's actions to them. This feature does nothing on a node without the admin
/// API. Thread-safe.
public final class DashboardFeature implements Feature, Served {
  /// Limits how many agents are queried for details, to keep the response fast and small.
  private static final int QUERIED_AGENTS_MAX = 200;

  /// How long to wait for an agent's details. An unresponsive agent delays the whole response by
  /// this much.
  private static final Duration DETAILS_TIMEOUT = Duration.ofMillis(1_500);

  /// How long details are cached, so that many browsers cause no more requests than one.
  private static final Duration DETAILS_PAUSE = Duration.ofMillis(900);

  /// How long the queues' figures are cached. Counting a large backlog takes the leader's time.
  private static final Duration QUEUES_PAUSE = Duration.ofSeconds(4);

  /// The timeout for an action that is forwarded to another agent.
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(10);

  /// The maximum number of membership events to keep. The web page has the same limit.
  private static final int EVENTS_MAX = 300;

  private static final String DETAILS = "dcore-details";
  private static final String DRAIN = "dcore-drain";

  /// The response of an agent that refused a forwarded action. Every response is first decoded as
  /// this record, to find out whether it is an error.
  ///
  /// @param refused the HTTP error status, or null if the action succeeded
  record Refusal(@Nullable Integer refused, @Nullable String error, @Nullable ErrorCode code) {}

  private final NodeContext context;
  private final StoreFeature store;
  private final Messages messages;
  private final MemberRoutes members;
  private final QueueFeature queues;

  /// Recent membership changes, newest first, so that a newly opened page can show them. Guarded by
  /// itself.
  private final Deque<Change> events = new ArrayDeque<>();

  private final Cached<List<AgentInfo>> agents;

  public DashboardFeature(
      NodeContext context,
      StoreFeature store,
      Messages messages,
      MembersFeature members,
      QueueFeature queues) {
    this.context = context;
    this.store = store;
    this.messages = messages;
    this.members = members.routes();
    this.queues = queues;
    this.agents = new Cached<>(context.scheduler());
  }

  @Override
  public void serve(Server server) {
    server.respond(DashboardApi.PAGE, (_, _) -> Page.page(context.members()));
    server.respond(DashboardApi.FILE, (parameters, _) -> Page.file(parameters.name()));
    server.serve(DashboardApi.SUMMARY, (_, request) -> summary(server, request));
    server.serve(DashboardApi.EVENTS, _ -> events());
    var worstQueues = new Cached<CompletableFuture<List<QueueSummary>>>(context.scheduler());
    server.serve(
        DashboardApi.QUEUES, _ -> await(worstQueues.get(QUEUES_PAUSE, this::queryQueues).copy()));
    server.serve(
        DashboardApi.DRAIN,
        parameters ->
            forward(parameters.member(), DRAIN, parameters.on().toString(), Drained.class));
    server.serve(DashboardApi.LEAD, request -> lead(request));
    Examiner examiner =
        new Examiner(
            context, messages, new LocalWitness(server, context.scheduler()), this::queried);
    server.serve(DashboardApi.DIAGNOSIS, _ -> examiner.diagnosis());
    messages.onUnordered(DETAILS, (_, _) -> Wire.bytes(details(server.facts())));
    messages.onUnordered(
        DRAIN, (on, _) -> runForwarded(() -> members.drain(Wire.text(on).equals("true"))));
    if (!context.isStopped()) {
      Subscription _ = context.subscribe(context.memberChanges(), this::remember);
    }
  }

  private void remember(MemberChange change) {
    if (!(change instanceof MemberChange.Resync)) {
      synchronized (events) {
        if (events.size() == EVENTS_MAX) {
          events.removeLast();
        }
        events.addFirst(Change.of(change));
      }
    }
  }

  private List<Change> events() {
    synchronized (events) {
      return List.copyOf(events);
    }
  }

  private Summary summary(Server server, Request request) throws RequestRefused {
    Pass client = server.authenticate(request).pass();
    return new Summary(
        context.name(),
        server.facts().cluster(),
        store.coordinator(),
        client.name(),
        Objects.requireNonNull(client.role(), "a caller of this endpoint must have a role"),
        agents.get(DETAILS_PAUSE, this::queryAgents));
  }

  /// Ranks the queues on another thread, so that the node's event loop does not.
  private CompletableFuture<List<QueueSummary>> queryQueues() {
    return queues
        .leaderCounts()
        .thenCompose(counts -> context.scheduler().supply(() -> QueueSummary.worst(counts)));
  }

  private List<AgentInfo> queryAgents() {
    Map<String, CompletableFuture<byte[]>> answers = new TreeMap<>();
    FanOut fanOut = new FanOut(context.scheduler());
    queried().stream()
        .filter(Member::alive)
        .forEach(member -> answers.put(member.name(), fanOut.submit(() -> askForDetails(member))));
    List<AgentInfo> all = new ArrayList<>();
    answers.forEach((name, answer) -> all.add(agent(name, answer)));
    return all;
  }

  private CompletableFuture<byte[]> askForDetails(Member member) {
    return messages.request(
        member.id().toString(), DETAILS, new byte[0], byte[].class, DETAILS_TIMEOUT);
  }

  private static AgentInfo agent(String name, CompletableFuture<byte[]> answer) {
    try {
      return new AgentInfo(name, Wire.read(answer.join(), Details.class), null);
    } catch (CompletionException e) {
      return new AgentInfo(name, null, String.valueOf(Failures.causeOf(e).getMessage()));
    } catch (IOException _) {
      return new AgentInfo(name, null, "the agent's response cannot be parsed");
    }
  }

  private Details details(AgentFacts facts) throws IOException, InterruptedException {
    GroupStatus group = null;
    String storeError = null;
    try {
      group = store.group().isEmpty() ? null : store.groupRoutes().status();
    } catch (RequestRefused e) {
      storeError = e.getMessage();
    }
    FileStore disk = Files.getFileStore(context.dataDirectory());
    return new Details(
        reachableAdmin(facts),
        facts.startedAt(),
        disk.getUsableSpace(),
        disk.getTotalSpace(),
        group,
        storeError);
  }

  /// An admin API that listens on all interfaces is reached at the member's own host.
  private static String reachableAdmin(AgentFacts facts) {
    Address admin = Address.parse(facts.admin());
    return InetAddress.ofLiteral(admin.host()).isAnyLocalAddress()
        ? new Address(Address.parse(facts.address()).host(), admin.port()).toString()
        : facts.admin();
  }

  /// Returns the members to query: this one, the leader, and then the others that may be running.
  private List<Member> queried() {
    List<Member> all = context.members();
    NodeId self = all.getFirst().id();
    NodeId leader = leader();
    return all.stream()
        .filter(member -> member.state().participates())
        // Only the leader knows the replicas' progress.
        .sorted(Comparator.comparing(it -> !it.id().equals(self) && !it.id().equals(leader)))
        .limit(QUERIED_AGENTS_MAX)
        .toList();
  }

  private @Nullable NodeId leader() {
    try {
      return await(store.groupRoutes().group().status()).raft().leader();
    } catch (RequestRefused _) {
      return null;
    }
  }

  private Leading lead(Lead request) throws RequestRefused {
    return new Leading(store.groupRoutes().transfer(new GroupApi.Transfer(request.member())).to());
  }

  private <A> A forward(String member, String name, String text, Class<A> type)
      throws RequestRefused {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    byte[] answer = await(messages.request(member, name, body, byte[].class, CHANGE_TIMEOUT));
    try {
      Refusal refusal = Wire.read(answer, Refusal.class);
      Integer status = refusal.refused();
      if (status == null) {
        return Wire.read(answer, type);
      }
      ErrorCode code = Objects.requireNonNullElse(refusal.code(), RequestRefused.codeOf(status));
      throw new RequestRefused(status, code, String.valueOf(refusal.error()));
    } catch (IOException _) {
      throw new RequestRefused(500, member + " sent a response that cannot be parsed");
    }
  }

  /// Performs an action that another agent sent through [#forward], and encodes the outcome.
  private static byte[] runForwarded(Callable<Record> change) throws Exception {
    try {
      return Wire.bytes(change.call());
    } catch (RequestRefused e) {
      return Wire.bytes(new Refusal(e.status(), e.getMessage(), e.code()));
    }
  }
}
