package dev.dcore.etcd;

import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdLimits;
import dev.dcore.node.internal.audit.AuditLog;
import dev.dcore.node.internal.etcd.EtcdService;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Routes each HTTP request to a gRPC method, the JSON gateway, or a probe. Confined to the event
/// loop of the [Port].
final class Routes {
  /// The gateway's prefixes in etcd 3.4 and later, 3.3, and 3.2.
  private static final List<String> GATEWAY_PREFIXES = List.of("/v3/", "/v3beta/", "/v3alpha/");

  private static final Status FROM_BROWSER =
      new Status(Code.PERMISSION_DENIED, "dcore: web pages cannot call etcd's API");

  private static final Status NO_PASSWORD =
      new Status(Code.UNAUTHENTICATED, "dcore: a client without a certificate needs a password");

  private static final byte[] VERSION =
      JsonEncoding.bytes(
          "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\"}"
              .formatted(EtcdService.VERSION, EtcdService.CLUSTER_VERSION));

  final EtcdService service;
  final StoreBacklog storeBacklog = new StoreBacklog();
  final LockReleases releases = new LockReleases();
  final Readiness readiness;
  final EtcdMetrics metrics;
  final AuditLog audit;
  final Identities identities;
  private final EtcdLimits limits;
  private final Methods methods;
  private final GrpcEncoding.Frames frames = new GrpcEncoding.Frames();

  Routes(
      EtcdService service,
      Readiness readiness,
      EtcdMetrics metrics,
      AuditLog audit,
      Identities identities,
      Passwords passwords,
      EtcdLimits limits) {
    this.limits = limits;
    this.identities = identities;
    this.audit = audit;
    this.service = service;
    this.readiness = readiness;
    this.metrics = metrics;
    this.methods = new Methods(service, readiness, identities, passwords);
  }

  /// Returns the gRPC method that a request calls, or null unless the port may shed it. Only the KV
  /// service is shed, because leases and locks must be renewed and cleaned up under any load.
  @Nullable Method sheddable(Http2Exchange exchange) {
    String path = exchange.path();
    return path.startsWith("/etcdserverpb.KV/") && isGrpc(exchange) ? methods.ofGrpc(path) : null;
  }

  private static boolean isGrpc(Http2Exchange exchange) {
    return exchange.header("content-type").startsWith(GrpcEncoding.CONTENT_TYPE);
  }

  /// Starts serving a request.
  ///
  /// @param refusal the error with which to reject the request, or null to serve it
  /// @return the call that should receive the request's body, or null if the request has already
  ///   been answered
  @Nullable Call begin(Exchange exchange, @Nullable Status refusal) {
    if (exchange instanceof Http2Exchange stream && isGrpc(stream)) {
      Method method = methods.ofGrpc(exchange.path());
      Encoding encoding = new GrpcEncoding(stream, method.request(), frames, limits);
      return refusal == null
          ? start(exchange, encoding, method)
          : fail(exchange, encoding, method, refusal);
    }
    // An `Origin` header marks a request from a browser. Reject it, because browsers let any web
    // page post to a loopback port.
    if (refusal != null || !exchange.header("origin").isEmpty()) {
      refuse(exchange, refusal == null ? FROM_BROWSER : refusal);
      return null;
    }
    String path = exchange.path().split("\\?", 2)[0];
    Method method = gateway(path);
    if (method == null) {
      return probe(exchange, path);
    }
    if (!exchange.method().equals("POST")) {
      var _ = exchange.respondLine(HttpResponseStatus.METHOD_NOT_ALLOWED, "Method Not Allowed");
      return null;
    }
    return start(exchange, new JsonEncoding(exchange, method, limits), method);
  }

  /// Rejects and audits a request for which no [Call] was created.
  private void refuse(Exchange exchange, Status status) {
    Method method = gateway(exchange.path().split("\\?", 2)[0]);
    new CallAudit(audit, exchange.connection().caller(), method == null ? "" : method.name())
        .onEnd(status);
    JsonEncoding.refuse(exchange, status);
  }

  private Call start(Exchange exchange, Encoding encoding, Method method) {
    if (lacksPassword(exchange) && method.need() != Need.NOTHING) {
      // If authentication is enabled, return the same error as etcd, because etcd clients react to
      // that error by logging in.
      Status why = identities.isEnabled() ? Status.of(EtcdError.USER_EMPTY) : NO_PASSWORD;
      return fail(exchange, encoding, method, why);
    }
    try {
      CallOptions options =
          encoding instanceof GrpcEncoding
              ? CallOptions.ofGrpc(exchange)
              : CallOptions.ofGateway(exchange);
      if (options.requiresLeader() && !service.hasLeader()) {
        throw new EtcdFailed(EtcdError.NO_LEADER);
      }
      return Call.start(exchange, encoding, method, options);
    } catch (EtcdFailed e) {
      return fail(exchange, encoding, method, Status.of(e));
    }
  }

  /// Starts a call that fails at once, without waiting for its request.
  private static Call fail(Exchange exchange, Encoding encoding, Method method, Status status) {
    Method failing = Method.failing(method.kind(), status).named(method.name());
    return Call.start(exchange, encoding, failing, CallOptions.NONE);
  }

  private static boolean lacksPassword(Exchange exchange) {
    return exchange.connection().caller().needsPassword() && CallOptions.token(exchange).isEmpty();
  }

  private @Nullable Method gateway(String path) {
    for (String prefix : GATEWAY_PREFIXES) {
      if (path.startsWith(prefix)) {
        return methods.ofGateway(path.substring(prefix.length()));
      }
    }
    return null;
  }

  /// Serves the health probes, `/version` and `/metrics`. The probes and `/version` need no
  /// password, because load balancers have none.
  private @Nullable Call probe(Exchange exchange, String path) {
    HealthProbe probe = HealthProbe.of(exchange, service, readiness);
    if (probe != null) {
      return Call.start(exchange, probe, probe.method(), CallOptions.NONE);
    }
    if (path.equals("/metrics")) {
      if (lacksPassword(exchange)) {
        refuse(exchange, NO_PASSWORD);
        return null;
      }
      MetricsPage page = new MetricsPage(exchange, metrics);
      CallOptions options =
          new CallOptions(false, CallOptions.NO_TIMEOUT, CallOptions.token(exchange));
      return Call.start(exchange, page, page.method(), options);
    }
    var _ =
        path.equals("/version")
            ? exchange.respond(HttpResponseStatus.OK, JsonEncoding.CONTENT_TYPE, VERSION)
            : exchange.respondLine(HttpResponseStatus.NOT_FOUND, "Not Found");
    return null;
  }
}
