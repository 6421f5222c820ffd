package dev.dcore.etcd;

import dev.dcore.etcd.EtcdOptions.Security;
import dev.dcore.io.internal.security.Tls;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.node.Node;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.audit.AuditFeature;
import dev.dcore.node.internal.audit.AuditLog;
import dev.dcore.node.internal.etcd.EtcdAccounts;
import dev.dcore.node.internal.etcd.EtcdMembers;
import dev.dcore.node.internal.etcd.EtcdService;
import dev.dcore.node.internal.security.Passes;
import dev.dcore.node.internal.security.SecurityFeature;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An etcd-compatible server for a node's replicated store. It serves gRPC, the JSON gateway,
/// health probes and metrics, all on one port. Thread-safe.
///
/// ```java
/// try (EtcdDoor server = EtcdDoor.secure(node, new InetSocketAddress("10.0.0.1", 2379))) {
///   node.whenDown().get();
/// }
/// ```
///
/// Close the node before the server. When the node shuts down gracefully, the server redirects its
/// clients to other members, finishes their calls, and closes.
///
/// While the server is open, it publishes its [#endpoint] in the node's `etcd` tag, so that clients
/// can discover it in the member list.
@Api
public final class EtcdDoor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdDoor.class);

  private final Port port;
  private final String host;

  // The node being served, or null before a `serve` method is called. Guarded by `this`.
  private @Nullable Node node;
  private @Nullable EtcdService service;
  private @Nullable EtcdMetrics metrics;
  private @Nullable AuditLog audit;
  private @Nullable URI endpoint;
  private @Nullable Subscription stopSubscription;
  private List<Runnable> closers = List.of();
  private boolean closed;

  EtcdDoor(InetSocketAddress address, Port.Limits limits) throws IOException {
    if (address.isUnresolved()) {
      throw new IOException("the host " + address.getHostString() + " is not known");
    }
    this.port = new Port(address, limits);
    this.host = address.getHostString();
  }

  /// Binds a port and [serves it with TLS][#serveSecure].
  public static EtcdDoor secure(Node node, InetSocketAddress address) throws IOException {
    return open(node, address, EtcdOptions.DEFAULT);
  }

  /// Binds a port and [serves it without TLS][#serveInsecure].
  public static EtcdDoor insecure(Node node, InetSocketAddress address) throws IOException {
    return open(node, address, EtcdOptions.DEFAULT.withSecurity(Security.INSECURE));
  }

  /// Binds a port and [serves it with these options][#serve(Node, EtcdOptions)].
  public static EtcdDoor open(Node node, InetSocketAddress address, EtcdOptions options)
      throws IOException {
    EtcdDoor server = listen(address);
    try {
      server.serve(node, options);
      return server;
    } catch (RuntimeException e) {
      server.close();
      throw e;
    }
  }

  /// Binds a port before the node has started. Clients wait until a `serve` method is called.
  ///
  /// @param address port 0 picks a free port
  /// @throws IOException if the port is in use, or the address is not local
  public static EtcdDoor listen(InetSocketAddress address) throws IOException {
    return new EtcdDoor(address, Port.Limits.DEFAULT);
  }

  /// Serves clients that present a certificate signed by the cluster's CA. The server uses the
  /// node's own certificate, which must name the host that clients connect to: see
  /// `NodeBuilder.hosts`.
  ///
  /// @throws IllegalStateException if the node has no credentials or no replicated store, or if
  ///   this server has served a node before
  public void serveSecure(Node node) {
    serve(node, EtcdOptions.DEFAULT);
  }

  /// Serves every client, without TLS. Any user of this machine can read and write all keys.
  ///
  /// @throws IllegalArgumentException if the server's address is not a loopback address
  /// @throws IllegalStateException if the node has no replicated store, or if this server has
  ///   served a node before
  public void serveInsecure(Node node) {
    serve(node, EtcdOptions.DEFAULT.withSecurity(Security.INSECURE));
  }

  /// Serves clients with these options.
  ///
  /// @throws IllegalArgumentException if [Security#INSECURE] is used on a non-loopback address
  /// @throws IllegalStateException if the node has no replicated store, or no credentials for TLS,
  ///   or if this server has served a node before
  public void serve(Node node, EtcdOptions options) {
    Security security = options.security();
    if (security == Security.INSECURE && !port.address().getAddress().isLoopbackAddress()) {
      throw new IllegalArgumentException(
          "without TLS and passwords, etcd's API is served on loopback only, not on " + host);
    }
    serve(node, options, security.hasTls() ? certificates(node) : null);
    if (!security.hasTls()) {
      LOG.warn(
          "etcd's API at {} has no TLS, so {}",
          endpoint(),
          security == Security.INSECURE
              ? "any user of this machine can read and write all keys"
              : "anyone who can read the traffic sees passwords, keys and values");
    }
  }

  private static SecurityFeature security(Node node) {
    return SecurityFeature.of(MemberNode.of(node).features());
  }

  private static Supplier<Tls> certificates(Node node) {
    SecurityFeature security = security(node);
    // Fail now if the node has no credentials.
    Tls _ = security.tls();
    return security::tls;
  }

  private synchronized void serve(
      Node servedNode, EtcdOptions options, @Nullable Supplier<Tls> tls) {
    if (closed || service != null) {
      throw new IllegalStateException("this etcd server was already used: open another");
    }
    EtcdService newService = MemberNode.of(servedNode).etcd(options.limits());
    service = newService;
    InetSocketAddress bound = port.address();
    String advertisedHost =
        bound.getAddress().isAnyLocalAddress() ? servedNode.address().host() : host;
    URI uri =
        URI.create(
            (tls == null ? "http://" : "https://")
                + (advertisedHost.contains(":") ? "[" + advertisedHost + "]" : advertisedHost)
                + ":"
                + bound.getPort());
    var _ = servedNode.changeTags(Map.of(EtcdMembers.URL_TAG, uri.toString()), List.of());
    node = servedNode;
    endpoint = uri;
    metrics = new EtcdMetrics(newService);
    audit = AuditFeature.logOf(MemberNode.of(servedNode).features());
    // Recheck the permissions of open calls whenever access rights change.
    Passes passes = security(servedNode).passes();
    EtcdAccounts accounts = newService.accounts(port::review);
    Passwords passwords = new Passwords();
    closers = List.of(passes.onChange(port::review)::close, accounts::close, passwords::close);
    Identities identities =
        new Identities(newService, accounts, passes, security(servedNode).credentialExpiries());
    port.serve(
        new Routes(
            newService,
            new Readiness(servedNode),
            metrics,
            audit,
            identities,
            passwords,
            options.limits()),
        options,
        tls);
    var _ = servedNode.whenDown().whenComplete((_, _) -> port.stop());
    try {
      stopSubscription = servedNode.onStop(port::stopGracefully);
    } catch (IllegalStateException _) {
      port.stop(); // The node is already stopping.
    }
  }

  /// Adds the metrics of `/metrics` to a registry, until the server is closed.
  ///
  /// @throws IllegalStateException if the server has no node yet
  public synchronized void bindTo(MeterRegistry registry) {
    if (metrics == null) {
      throw new IllegalStateException("the etcd server has no node yet");
    }
    metrics.bindTo(registry);
  }

  /// Returns the URL for clients, such as `https://10.0.0.1:2379`.
  ///
  /// @throws IllegalStateException if the server has no node yet
  public synchronized URI endpoint() {
    if (endpoint == null) {
      throw new IllegalStateException("the etcd server has no node yet");
    }
    return endpoint;
  }

  /// Ends all calls at once, and frees the port. The node keeps running.
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    // Close the service before the port. Otherwise closing the port would cancel the calls that are
    // waiting for a lock, and their clients would lose their places in the lock's queue.
    if (service != null) {
      service.close();
    }
    port.close();
    closers.forEach(Runnable::run);
    if (audit != null) {
      audit.flush();
    }
    if (stopSubscription != null) {
      stopSubscription.close();
    }
    if (metrics != null) {
      metrics.close();
    }
    if (node != null && !node.whenDown().isDone()) {
      try {
        var _ = node.changeTags(Map.of(), List.of(EtcdMembers.URL_TAG));
      } catch (IllegalStateException e) {
        LOG.debug("the node is stopping, so its etcd tag was not removed", e);
      }
    }
  }
}
