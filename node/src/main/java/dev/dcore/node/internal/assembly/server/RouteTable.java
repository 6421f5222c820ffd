package dev.dcore.node.internal.assembly.server;

import dev.dcore.io.coordinators.Holding;
import dev.dcore.io.http.Answer;
import dev.dcore.io.http.HttpLimits;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Node;
import dev.dcore.node.Subscription;
import dev.dcore.node.Watch;
import dev.dcore.node.WriteTraces;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.admin.Routes;
import dev.dcore.node.internal.audit.Actor;
import dev.dcore.node.internal.audit.AuditEntry;
import dev.dcore.node.internal.audit.AuditFeature;
import dev.dcore.node.internal.audit.AuditLog;
import dev.dcore.node.internal.base.InheritedGrants;
import dev.dcore.node.internal.base.ProofApi;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.base.Unfinished;
import dev.dcore.node.internal.base.json.JsonLine;
import dev.dcore.node.internal.base.metrics.AgentMetrics;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.LocalCalls;
import dev.dcore.node.internal.endpoints.OpenApi;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.security.Access;
import dev.dcore.node.internal.security.SecurityFeature;
import dev.dcore.node.internal.store.PacedUpdates;
import dev.dcore.node.internal.store.StoreFeature;
import dev.dcore.node.internal.store.StoreId;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Dispatches requests to the admin API: finds the route, authenticates the caller, checks the
/// caller's role, and records the outcome in the metrics and the audit log.
public final class RouteTable extends Routes {
  /// The default size limit of a request body. It is enough for the payload of a cluster event, and
  /// also applies to routes that ignore their body.
  static final int BODY_BYTES_MAX = 16 << 10;

  /// The connections reserved for ordinary requests, which event streams cannot use.
  private static final int RESERVED_CONNECTIONS = 1_548;

  /// Maximum number of open event streams. Each stream occupies a connection and a thread. The
  /// limit is high because every program that waits for a lock opens a stream.
  private static final int STREAMS_MAX = HttpLimits.DEFAULT.connectionsMax() - RESERVED_CONNECTIONS;

  /// How often an idle stream sends an empty line, to show its client that the agent is alive.
  private static final Duration HEARTBEAT = Duration.ofSeconds(5);

  /// A stream is flushed once this much is unsent, so that small events stay within the part of its
  /// buffer that is not charged to the memory budget. A large event, which the server may drop, is
  /// thus settled before the next poll.
  private static final int FLUSH_BYTES = 1 << 10;

  private static final int OK = 200;
  private static final int BAD_REQUEST = 400;
  private static final int FORBIDDEN = 403;
  private static final int INTERNAL_ERROR = 500;

  private final Access access;
  private final AuditLog audit;
  private final AgentFacts facts;
  private final AgentMetrics metrics;
  private final InFlight inFlight;
  private final StoreFeature store;
  final Map<String, Map<String, Entry>> byPath = new LinkedHashMap<>();
  private final Map<Endpoint<?, ?>, String> featureByEndpoint = new LinkedHashMap<>();
  final LocalCalls local = new LocalCalls();
  private final Semaphore freeStreams = new Semaphore(STREAMS_MAX);

  private RouteTable(Node node, List<Feature> features, String token, AgentFacts facts) {
    this.access = SecurityFeature.of(features).access(token);
    this.metrics = new AgentMetrics(node);
    this.inFlight = new InFlight(node.name(), node::phase);
    var _ = node.onStop(inFlight::finish);
    this.audit = AuditFeature.logOf(features);
    this.facts = facts;
    this.store =
        (StoreFeature)
            features.stream().filter(StoreFeature.class::isInstance).findFirst().orElseThrow();
  }

  /// Builds the table of all routes of a node. Implements [AdminServer#routes].
  public static RouteTable of(
      Node node,
      List<Feature> features,
      String token,
      AgentFacts facts,
      List<Routes.Subject> extraRoutes) {
    RouteTable routes = new RouteTable(node, features, token, facts);
    Server agent = routes.server("agent");
    agent.serve(AgentApi.PROOF, routes::prove);
    new NodeRoutes(node, features).serve(routes);
    for (Feature feature : features) {
      if (feature instanceof Served served) {
        // The last name of the package is the OpenAPI tag, which names generated clients.
        String packageName = feature.getClass().getPackageName();
        served.serve(routes.server(packageName.substring(packageName.lastIndexOf('.') + 1)));
      }
    }
    agent.respond(OpenApi.DOCUMENT, (_, _) -> Routes.json(OpenApi.of(routes.featureByEndpoint)));
    extraRoutes.forEach(each -> each.register(node, routes));
    return routes;
  }

  private AgentApi.Proof prove(AgentApi.Challenge query, Request request) throws RequestRefused {
    String tokenId = query.tokenId();
    if (tokenId == null) {
      return new AgentApi.Proof(
          ProofApi.proof(ProofApi.KEY, Address.parse(facts.admin()), query.challenge()));
    }
    try {
      return new AgentApi.Proof(access.prove(tokenId, query.challenge(), request));
    } catch (RequestRefused e) {
      // The client will not send its request, so this is the only trace of a wrong token.
      AuditEntry entry = RequestAudit.entry(request, false);
      entry.failed(e.code(), e.status());
      RequestAudit.addTarget(entry, request, AgentApi.PROOF.path(), List.of());
      audit.record(actor(request, null), entry);
      throw e;
    }
  }

  public static final class Entry extends Route {
    private final List<String> parameters;
    private final int bodyBytesMax;
    private final BodyHandler handler;

    /// The parameters that any HTTP method on this path accepts.
    private List<String> parametersOfPath = List.of();

    private Role role;

    /// Whether a grant on the requested object, such as a key, can substitute for `role`. If so,
    /// the [Server] checks the caller's permissions instead of this class.
    private boolean acceptsGrants;

    /// Who may call this route without a token.
    private Endpoint.Open openTo = Endpoint.Open.NOBODY;

    private boolean audited;
    private boolean servedWhileLeaving;
    private boolean bodyStreamed;
    private Predicate<String> isUpkeep = _ -> false;

    private Entry(List<String> parameters, int bodyBytesMax, BodyHandler handler, Role role) {
      this.parameters = parameters;
      this.bodyBytesMax = bodyBytesMax;
      this.handler = handler;
      this.role = role;
    }

    @Override
    public void needs(Role minimumRole) {
      role = minimumRole;
    }
  }

  @Override
  public Route get(String path, List<String> parameters, Handler handler) {
    return add("GET", path, parameters, BODY_BYTES_MAX, (request, _) -> handler.answer(request));
  }

  @Override
  public Route post(String path, List<String> parameters, Handler handler) {
    return add("POST", path, parameters, BODY_BYTES_MAX, (request, _) -> handler.answer(request));
  }

  @Override
  public Route post(String path, List<String> parameters, int bodyBytesMax, BodyHandler handler) {
    return add("POST", path, parameters, bodyBytesMax, handler);
  }

  @Override
  public Route put(String path, List<String> parameters, int bodyBytesMax, BodyHandler handler) {
    return add("PUT", path, parameters, bodyBytesMax, handler);
  }

  @Override
  public Route delete(String path, List<String> parameters, Handler handler) {
    return add("DELETE", path, parameters, BODY_BYTES_MAX, (request, _) -> handler.answer(request));
  }

  private Entry add(
      String method, String path, List<String> parameters, int bodyBytesMax, BodyHandler handler) {
    Role role = method.equals("GET") ? Role.READ : Role.OPERATE;
    Entry route = new Entry(parameters, bodyBytesMax, handler, role);
    route.audited = !method.equals("GET");
    Map<String, Entry> methods = byPath.computeIfAbsent(path, _ -> new LinkedHashMap<>());
    methods.put(method, route);
    List<String> parameterNames =
        methods.values().stream().flatMap(each -> each.parameters.stream()).distinct().toList();
    methods.values().forEach(each -> each.parametersOfPath = parameterNames);
    return route;
  }

  /// Returns a server through which a feature registers its endpoints.
  ///
  /// @param subject the feature's name, under which the API reference lists the endpoints
  Server server(String subject) {
    return new Server(
        this,
        (endpoint, handler) -> {
          featureByEndpoint.put(endpoint, subject);
          add(endpoint, handler);
        },
        new Gate(),
        local);
  }

  private final class Gate implements Server.Gate {
    @Override
    public Server.Client authenticate(Request request) throws RequestRefused {
      Pass caller = access.holder(request);
      return () -> caller;
    }

    @Override
    public void confirm() throws RequestRefused {
      access.confirm();
    }
  }

  private void add(Endpoint<?, ?> endpoint, BodyHandler handler) {
    int bodyBytesMax = endpoint.bodyBytesMax() == 0 ? BODY_BYTES_MAX : endpoint.bodyBytesMax();
    Entry route =
        add(endpoint.method(), endpoint.prefix(), endpoint.parameters(), bodyBytesMax, handler);
    route.role = endpoint.need().role();
    route.acceptsGrants = endpoint.need().byName() != null;
    route.openTo = endpoint.openTo();
    route.audited = endpoint.isAudited();
    route.isUpkeep = endpoint::isUpkeep;
    route.servedWhileLeaving = endpoint.isServedWhileLeaving();
    route.bodyStreamed = endpoint.isBodyStreamed();
  }

  @Override
  public Answer answer(Request request) throws RequestRefused, IOException, InterruptedException {
    long startNanos = System.nanoTime();
    String path = routePath(request.path());
    Map<String, Entry> methods = byPath.getOrDefault(path, Map.of());
    Entry matched = methods.get(request.method());
    if (matched != null && matched.openTo == Endpoint.Open.EVERYBODY) {
      access.requirePrivate(request);
      return matched.handler.answer(request, new byte[0]);
    }
    Pass caller = null;
    int status = INTERNAL_ERROR;
    ErrorCode code = null;
    AuditEntry entry = RequestAudit.entry(request, matched != null && matched.audited);
    try {
      caller = authenticate(request, matched);
      Pass authenticatedCaller = caller;
      Answer answer =
          RequestAudit.runInContext(
              entry, authenticatedCaller, () -> answer(request, methods, authenticatedCaller));
      status = answer.status();
      return answer;
    } catch (RequestRefused e) {
      // `Unfinished` means that the outcome is unknown. If the request cannot have changed
      // anything, respond with 503 instead, so that the client may retry.
      boolean readOnly =
          caller == null
              || request.method().equals("GET")
              || (matched != null && matched.role == Role.READ);
      RequestRefused refusal =
          readOnly && e instanceof Unfinished unfinished
              ? new RequestRefused(503, unfinished.why())
              : e;
      status = refusal.status();
      code = refusal.code();
      throw refusal;
    } finally {
      inFlight.limitConnection(request);
      String method = methods.containsKey(request.method()) ? request.method() : "other";
      metrics.answered(method, path, status, System.nanoTime() - startNanos);
      if (status >= BAD_REQUEST) {
        entry.failed(code == null ? RequestRefused.codeOf(status) : code, status);
      } else if (status != OK) {
        entry.status(status);
      }
      if (caller == null || entry.isNotable()) {
        RequestAudit.addTarget(
            entry, request, path, matched == null ? List.of() : matched.parameters);
        audit.record(actor(request, caller), entry);
      }
    }
  }

  private static Actor actor(Request request, @Nullable Pass caller) {
    return caller == null
        ? Actor.of(request, Actor.Via.HTTP, null, null)
        : Actor.of(request, Actor.Via.HTTP, caller.name(), caller.role());
  }

  @Override
  public boolean isProbe(String path) {
    Entry route = byPath.getOrDefault(path, Map.of()).get("GET");
    return route != null && route.openTo == Endpoint.Open.STATUS;
  }

  @Override
  public boolean isUpkeep(String target) {
    int query = target.indexOf('?');
    String path = query < 0 ? target : target.substring(0, query);
    for (Entry route : byPath.getOrDefault(path, Map.of()).values()) {
      if (route.isUpkeep.test(target)) {
        return true;
      }
    }
    return false;
  }

  /// Returns the path under which the matching route is registered, or an empty string if no route
  /// matches.
  private String routePath(String path) {
    String parent = path.substring(0, path.lastIndexOf('/') + 1);
    return byPath.containsKey(path) ? path : byPath.containsKey(parent) ? parent : "";
  }

  /// Authenticates the caller. The resulting pass holds the caller's identity and permissions.
  private Pass authenticate(Request request, @Nullable Entry route) throws RequestRefused {
    boolean needsNoToken =
        route != null
            && request.header("Authorization") == null
            && (route.openTo == Endpoint.Open.STATUS
                || (route.openTo == Endpoint.Open.THIS_MACHINE && !Server.isAnonymous(request)));
    return needsNoToken ? Access.WITHOUT_TOKEN : access.holder(request);
  }

  private Answer answer(Request request, Map<String, Entry> methods, Pass caller)
      throws RequestRefused, IOException, InterruptedException {
    String path = request.path();
    if (methods.isEmpty()) {
      throw new RequestRefused(
          404, "there is no " + Server.cut(path) + " in this version of the API");
    }
    request.requireParameters(methods.values().iterator().next().parametersOfPath);
    Entry route = methods.get(request.method());
    if (route == null) {
      throw RequestRefused.methodNotAllowed(path, methods.keySet());
    }
    if (!route.acceptsGrants) {
      Server.require(caller.refusal(route.role));
    }
    try (WriteTraces.Caller _ = WriteTraces.callBy(request.header("traceparent"));
        Subscription _ = enterGrants(request)) {
      byte[] body = route.bodyStreamed ? new byte[0] : request.body(route.bodyBytesMax);
      // Validate the token again. A client can send the body arbitrarily slowly, so the token may
      // have expired or been revoked in the meantime.
      access.requireValid(caller);
      return route.servedWhileLeaving
          ? route.handler.answer(request, body)
          : inFlight.answer(request, body, route.handler);
    } catch (RequestRefused e) {
      // The store also checks some callers' permissions, and may know of a revocation before this
      // agent does. Report such a denial as 403.
      boolean revoked = caller.isGuarded() && e.code() == ErrorCode.PERMISSION_DENIED;
      throw revoked ? new RequestRefused(FORBIDDEN, e.sentence()) : e;
    }
  }

  /// Makes the calling thread's writes a holder's until the result is closed, if the request names
  /// [InheritedGrants].
  private Subscription enterGrants(Request request) throws RequestRefused {
    String grants = request.header(InheritedGrants.HEADER);
    if (grants == null || request.method().equals("GET")) {
      return () -> {};
    }
    try {
      var _ = InheritedGrants.fence(grants, InheritedGrants.UNKNOWN_STORE);
    } catch (IllegalArgumentException e) {
      throw new RequestRefused(BAD_REQUEST, String.valueOf(e.getMessage()));
    }
    // Only a write looks up the store's id, so that a lease's renewal does not wait for it.
    Holding holding =
        Holding.inherit(
            store.sharedKeyValues().store(),
            () -> InheritedGrants.fence(grants, StoreId.of(store)));
    return holding::exit;
  }

  @Override
  public void close() {
    audit.flush();
  }

  @Override
  public AgentFacts facts() {
    return facts;
  }

  @Override
  public AgentMetrics metrics() {
    return metrics;
  }

  @Override
  public <T, W extends Watch<T>> Answer stream(
      Opening<W> opening, Function<W, List<JsonObject>> preamble, Function<T, JsonObject> json)
      throws RequestRefused {
    if (!freeStreams.tryAcquire()) {
      throw new RequestRefused(
          503,
          ErrorCode.OVERLOADED,
          STREAMS_MAX + " clients are already watching, which is the limit: close a watch first");
    }
    W opened = null;
    try {
      opened = opening.open();
    } finally {
      if (opened == null) {
        freeStreams.release();
      }
    }
    W watched = opened;
    Pass pass = Pass.find().orElse(Access.WITHOUT_TOKEN);
    return Answer.events(
        "application/x-ndjson",
        out -> {
          try (W watch = watched;
              Subscription _ = pass.onWithdrawn(watched::close)) {
            out.flush();
            for (JsonObject first : preamble.apply(watch)) {
              out.write(JsonLine.of(first));
              out.flush();
            }
            writeEvents(out, watch, pass, json);
          } finally {
            freeStreams.release();
          }
        });
  }

  /// Writes events until the stream ends. Small ones that are ready together share a flush, which
  /// costs far more than encoding them.
  private <T> void writeEvents(
      OutputStream out, Watch<T> watch, Pass pass, Function<T, JsonObject> json)
      throws IOException, InterruptedException {
    int unflushed = 0;
    for (int bytes; (bytes = writeNext(out, watch, pass, json, unflushed == 0)) >= 0; ) {
      unflushed += bytes;
      if (unflushed >= FLUSH_BYTES
          || !(watch instanceof PacedUpdates paced && paced.hasBuffered())) {
        out.flush();
        unflushed = 0;
      }
    }
  }

  /// Writes an event or a heartbeat. This is not inline in the loop, whose variables would retain
  /// each event while a flush or the next poll waits.
  ///
  /// @return the bytes written, or -1 once the stream has ended
  private <T> int writeNext(
      OutputStream out, Watch<T> watch, Pass pass, Function<T, JsonObject> json, boolean mayWait)
      throws IOException, InterruptedException {
    T next = watch.poll(mayWait ? HEARTBEAT : Duration.ZERO);
    if ((next == null && watch.isClosed()) || !access.isValid(pass)) {
      return -1;
    }
    // An immediate heartbeat would reveal a change that the caller may not read. The empty
    // write still releases the memory that the poll has reserved.
    byte[] line =
        next != null ? JsonLine.of(json.apply(next)) : mayWait ? new byte[] {'\n'} : new byte[0];
    out.write(line);
    return line.length;
  }
}
