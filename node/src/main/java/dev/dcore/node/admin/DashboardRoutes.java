package dev.dcore.node.admin;

import static dev.dcore.node.admin.Routes.await;
import static dev.dcore.node.admin.Routes.json;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.MemberChange;
import dev.dcore.node.Messages;
import dev.dcore.node.Node;
import dev.dcore.node.Watch;
import dev.dcore.node.api.Json;
import dev.dcore.node.context.Handles;
import dev.dcore.node.members.MemberRoutes;
import dev.dcore.node.members.MembersFeature;
import dev.dcore.node.security.Access;
import java.io.IOException;
import java.io.InputStream;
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
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The page that shows the cluster in a browser, and two routes that only a page needs: one answer
/// with what each agent says of itself, and changes at an agent that the browser cannot reach.
///
/// The files of the page need no token, since they hold nothing of the cluster. All that the page
/// shows it asks for, with the token of its user.
final class DashboardRoutes {
  private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._-]+");
  private static final String PATH = "/dashboard";

  private static final String STYLES = "page.css";
  private static final Set<String> SCRIPTS =
      Set.of("actions.js", "dom.js", "link.js", "map.js", "model.js", "page.js", "views.js");

  /// Where the page goes on when this agent stops: the browser refuses all other addresses.
  private static final String PLACE_OF_OTHERS = "{others}";

  private static final int OTHERS_MAX = 32;

  /// More agents than this are not asked for their details: the answer would be slow and long.
  private static final int ASKED_MAX = 200;

  /// A silent agent delays the answer by so much.
  private static final Duration PATIENCE = Duration.ofMillis(1_500);

  /// Many browsers together cause no more questions than one.
  private static final long KEPT_NANOS = 900_000_000;

  /// Longer than a change of the leader takes.
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration WATCHED = Duration.ofMinutes(1);

  private static final String REFUSED = "refused";
  private static final String DETAILS = "dcore-details";
  private static final String DRAIN = "dcore-drain";
  private static final String LEAD = "dcore-lead";

  /// As many as the page keeps.
  private static final int EVENTS_MAX = 300;

  private record Seen(long nanos, List<JsonObject> agents) {}

  private final Node node;
  private final AgentFacts facts;
  private final Access access;
  private final Deque<JsonObject> events = new ArrayDeque<>();
  private @Nullable Seen seen;

  DashboardRoutes(Node node, Routes routes, Access access) {
    this.node = node;
    this.facts = routes.facts();
    this.access = access;
    routes.get(PATH, List.of(), _ -> page()).needsNoToken();
    routes.get(PATH + "/", List.of(), request -> file(request)).needsNoToken();
    routes.get("/v1/dashboard", List.of(), request -> json(summary(request)));
    routes.post(
        "/v1/dashboard/drain",
        List.of("member", "on"),
        request -> json(tell(request.text("member"), DRAIN, request.text("on"))));
    routes.post(
        "/v1/dashboard/lead",
        List.of("member"),
        request -> json(tell(leader(), LEAD, request.text("member"))));
    routes.get("/v1/dashboard/events", List.of(), _ -> json(events()));
    answerOthers(node.messages());
    Thread.ofVirtual().name("dcore-dashboard").start(this::keepEvents);
  }

  /// Remembers the last events, for pages that are opened later.
  private void keepEvents() {
    try (Watch<MemberChange> changes = node.memberChanges()) {
      while (!changes.isClosed()) {
        MemberChange change = changes.poll(WATCHED);
        if (change != null && !(change instanceof MemberChange.Resync)) {
          synchronized (events) {
            if (events.size() == EVENTS_MAX) {
              events.removeLast();
            }
            events.addFirst(MemberJson.of(change));
          }
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// The newest first.
  private List<JsonObject> events() {
    synchronized (events) {
      return List.copyOf(events);
    }
  }

  private void answerOthers(Messages messages) {
    messages.onBeside(DETAILS, (_, _) -> JsonObject.line(details()));
    messages.onBeside(
        DRAIN, (on, _) -> outcome(() -> Json.object(members().drain(text(on).equals("true")))));
    messages.onBeside(LEAD, (to, _) -> outcome(() -> lead(text(to))));
  }

  private MemberRoutes members() {
    var feature =
        Handles.make().features(node).stream().filter(MembersFeature.class::isInstance).findFirst();
    return ((MembersFeature) feature.orElseThrow()).routes();
  }

  private interface Change {
    JsonObject make() throws RequestRefused;
  }

  /// A refusal goes back as one, for [#tell].
  private static byte[] outcome(Change change) {
    try {
      return JsonObject.line(change.make());
    } catch (RequestRefused e) {
      return JsonObject.line(
          new JsonObject().with(REFUSED, e.status()).with("error", e.getMessage()));
    }
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private Answer page() throws IOException {
    String others =
        node.members().stream()
            .map(member -> member.address().host())
            .filter(host -> HOST.matcher(host).matches()) // Else it could be markup.
            .distinct()
            .limit(OTHERS_MAX)
            .map(host -> " http://" + host + ":* https://" + host + ":*")
            .collect(Collectors.joining());
    String page = text(read("page.html"));
    return Answer.of(
        200,
        "text/html; charset=utf-8",
        page.replace(PLACE_OF_OTHERS, others).getBytes(StandardCharsets.UTF_8));
  }

  private static Answer file(Request request) throws RequestRefused, IOException {
    String name = request.path().substring(PATH.length() + 1);
    if (!name.equals(STYLES) && !SCRIPTS.contains(name)) {
      throw new RequestRefused(404, "the page has no such file");
    }
    return Answer.of(200, name.equals(STYLES) ? "text/css" : "text/javascript", read(name));
  }

  private static byte[] read(String name) throws IOException {
    try (InputStream in = DashboardRoutes.class.getResourceAsStream("dashboard/" + name)) {
      if (in == null) {
        throw new IOException("the file " + name + " of the page is missing");
      }
      return in.readAllBytes();
    }
  }

  private JsonObject summary(Request request) throws RequestRefused {
    Access.Holder holder = access.holder(request);
    return new JsonObject()
        .with("observer", node.name())
        .with("cluster", facts.cluster())
        .with("coordinator", node.coordinator())
        .with("holder", holder.name())
        .with("role", holder.role().toString())
        .with("agents", agents());
  }

  private synchronized List<JsonObject> agents() {
    Seen last = seen;
    if (last != null && System.nanoTime() - last.nanos() < KEPT_NANOS) {
      return last.agents();
    }
    String leader = leaderOrEmpty();
    Map<String, CompletableFuture<byte[]>> answers = new TreeMap<>();
    node.members().stream()
        .filter(Member::alive)
        // It alone knows how far the replicas are.
        .sorted(Comparator.comparing(member -> !member.id().toString().equals(leader)))
        .limit(ASKED_MAX)
        .forEach(member -> answers.put(member.name(), ask(member)));
    List<JsonObject> agents = new ArrayList<>();
    answers.forEach((name, answer) -> agents.add(read(name, answer)));
    seen = new Seen(System.nanoTime(), agents);
    return agents;
  }

  private CompletableFuture<byte[]> ask(Member member) {
    return node.messages()
        .request(member.id().toString(), DETAILS, new byte[0], byte[].class, PATIENCE);
  }

  private String leaderOrEmpty() {
    try {
      return leader();
    } catch (RequestRefused _) {
      return "";
    }
  }

  private static JsonObject read(String name, CompletableFuture<byte[]> answer) {
    JsonObject agent = new JsonObject().with("name", name);
    try {
      agent.putAll(JsonObject.parse(text(answer.join())));
      return agent.with("name", name).with("error", null);
    } catch (CompletionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      return agent.with("error", String.valueOf(cause.getMessage()));
    } catch (IOException _) {
      return agent.with("error", "its answer cannot be read");
    }
  }

  /// What this agent says of itself.
  private JsonObject details() throws IOException, InterruptedException {
    FileStore disk = Files.getFileStore(node.dataDirectory());
    JsonObject details =
        new JsonObject()
            .with("admin", facts.admin())
            .with("startedAt", facts.startedAt().toString())
            .with("diskFree", disk.getUsableSpace())
            .with("diskTotal", disk.getTotalSpace());
    if (node.group().isEmpty()) {
      return details.with("group", null);
    }
    try {
      return details.with("group", GroupRoutes.status(node));
    } catch (RequestRefused e) {
      return details.with("group", null).with("trouble", e.getMessage());
    }
  }

  private String leader() throws RequestRefused {
    NodeId leader = await(GroupRoutes.group(node).status()).raft().leader();
    if (leader == null) {
      throw new RequestRefused(409, "the store has no leader now: try again when it has one");
    }
    return leader.toString();
  }

  private JsonObject lead(String to) throws RequestRefused {
    Member member = node.cluster().member(to).orElseThrow(() -> members().unknown(to));
    await(GroupRoutes.group(node).transferLeadership(member.id()));
    return new JsonObject().with("to", to);
  }

  private JsonObject tell(String member, String name, String text) throws RequestRefused {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    byte[] answer =
        await(node.messages().request(member, name, body, byte[].class, CHANGE_TIMEOUT));
    try {
      JsonObject outcome = JsonObject.parse(text(answer));
      if (outcome.containsKey(REFUSED)) {
        throw new RequestRefused((int) outcome.number(REFUSED), outcome.exact("error"));
      }
      return outcome;
    } catch (IOException _) {
      throw new RequestRefused(500, member + " gave an answer that cannot be read");
    }
  }
}
