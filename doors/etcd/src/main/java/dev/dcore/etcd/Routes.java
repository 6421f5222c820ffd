package dev.dcore.etcd;

import dev.dcore.kernel.etcd.EtcdError;
import dev.dcore.node.etcd.EtcdService;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides what an HTTP request is: a gRPC call, a call through the JSON gateway, or a probe.
/// Confined to the port's loop.
final class Routes {
  /// The gateway's prefixes in etcd 3.4 and later, 3.3, and 3.2.
  private static final List<String> GATEWAYS = List.of("/v3/", "/v3beta/", "/v3alpha/");

  private static final Status FROM_A_PAGE =
      new Status(Status.PERMISSION_DENIED, "dcore: web pages cannot call etcd's API");

  private static final byte[] VERSION =
      JsonEncoding.bytes(
          "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\"}"
              .formatted(EtcdService.VERSION, EtcdService.CLUSTER_VERSION));

  private final EtcdService service;
  private final Methods methods;

  Routes(EtcdService service) {
    this.service = service;
    this.methods = new Methods(service);
  }

  boolean hasLeader() {
    return service.hasLeader();
  }

  /// Begins to serve a request.
  ///
  /// @param refusal why the request is not served, or null if it is
  /// @return the call that gets the request's body, or null if the request has been answered
  @Nullable Call begin(Port port, Exchange exchange, @Nullable Status refusal) {
    if (exchange instanceof Http2Exchange stream
        && exchange.header("content-type").startsWith(GrpcEncoding.CONTENT_TYPE)) {
      boolean requiresLeader = exchange.header("hasleader").equals("true");
      Method method = admit(methods.ofGrpc(exchange.path()), requiresLeader, refusal);
      Encoding encoding = new GrpcEncoding(stream, method.request());
      return Call.start(port, exchange, encoding, method, requiresLeader);
    }
    // A browser lets any page post to a port on loopback.
    if (refusal != null || !exchange.header("origin").isEmpty()) {
      JsonEncoding.refuse(exchange, refusal == null ? FROM_A_PAGE : refusal);
      return null;
    }
    String path = exchange.path().split("\\?", 2)[0];
    Method found = gateway(path);
    if (found == null) {
      return probe(port, exchange, path);
    }
    if (!exchange.method().equals("POST")) {
      var _ = exchange.respondLine(HttpResponseStatus.METHOD_NOT_ALLOWED, "Method Not Allowed");
      return null;
    }
    boolean requiresLeader = exchange.header("grpc-metadata-hasleader").equals("true");
    Method method = admit(found, requiresLeader, null);
    return Call.start(port, exchange, new JsonEncoding(exchange, method), method, requiresLeader);
  }

  private Method admit(Method method, boolean requiresLeader, @Nullable Status refusal) {
    if (refusal != null) {
      return method.failing(refusal);
    }
    return requiresLeader && !hasLeader() ? method.failing(Status.of(EtcdError.NO_LEADER)) : method;
  }

  private @Nullable Method gateway(String path) {
    for (String prefix : GATEWAYS) {
      if (path.startsWith(prefix)) {
        return methods.ofGateway(path.substring(prefix.length()));
      }
    }
    return null;
  }

  private @Nullable Call probe(Port port, Exchange exchange, String path) {
    HealthProbe probe = HealthProbe.of(exchange, service);
    if (probe != null) {
      return Call.start(port, exchange, probe, probe.method(), false);
    }
    var _ =
        path.equals("/version")
            ? exchange.respond(HttpResponseStatus.OK, JsonEncoding.CONTENT_TYPE, VERSION)
            : exchange.respondLine(HttpResponseStatus.NOT_FOUND, "Not Found");
    return null;
  }
}
