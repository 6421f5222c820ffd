package dev.dcore.node.internal.security;

import dev.dcore.io.internal.loop.NodeLoop;
import dev.dcore.io.internal.security.Tls;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.internal.protocols.secrets.SecretSharing;
import dev.dcore.node.Messages;
import dev.dcore.node.Security;
import dev.dcore.node.internal.audit.AuditLog;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.store.QuotaRoutes;
import dev.dcore.node.internal.store.StoreFeature;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Manages a node's certificates, keys and access grants. On a node without credentials, only the
/// agent's own token gives access to the admin API.
public final class SecurityFeature implements Feature, Served {
  /// The security settings of a node that has credentials.
  ///
  /// @param directory the directory with the node's credentials
  record Setup(
      String cluster,
      Path directory,
      Protection protection,
      CertificateHosts hosts,
      @Nullable AuthorityDirectory authority,
      AuditLog audit) {}

  private final NodeContext context;
  private final @Nullable Path directory;
  private final @Nullable MemberSecurity secured;
  private final boolean insecure;
  private final StoreFeature store;
  private final Passes passes;
  private final Grants grants;
  private final CredentialExpiries expiries;

  public SecurityFeature(
      NodeContext context,
      StoreFeature store,
      NodeLoop loop,
      NodeLoop.Options options,
      Messages messages,
      CredentialsSetup credentials,
      AuditLog audit) {
    this.context = context;
    this.store = store;
    passes = new Passes(context, store.sharesMachines());
    expiries = new CredentialExpiries(passes::expiries);
    directory = options.credentials();
    insecure = directory == null && credentials.insecure();
    if (directory == null) {
      secured = null;
      grants = new Grants(context, store, passes, null);
    } else {
      Setup setup =
          new Setup(
              options.cluster(),
              directory,
              options.protection(),
              credentials.hosts(),
              credentials.authority(),
              audit);
      secured = new MemberSecurity(context, loop, messages, setup);
      grants = new Grants(context, store, passes, secured.secrets);
      loop.enrol(secured.issuance::enrol);
    }
  }

  /// Finds the security feature in a node's list of features.
  public static SecurityFeature of(List<Feature> features) {
    return features.stream()
        .filter(SecurityFeature.class::isInstance)
        .map(SecurityFeature.class::cast)
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void start() {
    passes.start(secured != null);
    if (secured != null) {
      secured.authority.start();
      secured.issuance.start();
      secured.upkeep.start();
      new MarkFolding(context, store).start();
    }
  }

  @Override
  public void halt() {
    if (secured != null) {
      secured.issuance.halt();
    }
  }

  @Override
  public CompletableFuture<List<Occupancy>> occupancy() {
    return secured == null
        ? CompletableFuture.completedFuture(List.of())
        : context
            .ask(new SecretSharing.Read())
            .thenApply(
                secrets ->
                    Stream.concat(secrets.occupancy().stream(), Stream.of(grants.occupancy()))
                        .toList());
  }

  @Override
  public void serve(Server server) {
    new SecurityRoutes(context, this, grants).serve(server);
    new QuotaRoutes(store).serve(server, () -> passes.grants().stream().map(Grant::name).toList());
  }

  /// Returns the node's public security API.
  ///
  /// @throws IllegalStateException if the node has no credentials
  public Security handle() {
    return secured();
  }

  /// Returns the components that exist only on a node with credentials.
  ///
  /// @throws IllegalStateException if the node has no credentials
  MemberSecurity secured() {
    if (secured == null) {
      throw new IllegalStateException(
          context.name()
              + " has no credentials of its own: start the cluster as"
              + " docs/operation/security.md says");
    }
    return secured;
  }

  /// Returns the state of the node's certificate, for monitoring.
  ///
  /// @throws IllegalStateException if the node has no credentials
  public CompletableFuture<CertificateStatus> certificateStatus() {
    return context.scheduler().supply(secured().upkeep::status);
  }

  /// Returns a snapshot of the node's current certificate and revocations. See [NodeLoop#tls].
  public Tls tls() {
    return secured().loop.tls();
  }

  /// The directory of the credentials; empty when the node has none.
  public Optional<Path> credentials() {
    return Optional.ofNullable(directory);
  }

  public CredentialExpiries credentialExpiries() {
    return expiries;
  }

  public Passes passes() {
    return passes;
  }

  /// Creates the access control for the admin API.
  ///
  /// @param token the agent's own token
  public Access access(String token) {
    return new Access(passes, store, context.scheduler(), secured != null, insecure, token);
  }

  /// Changes how strictly the node requires encryption.
  ///
  /// @throws IllegalStateException if the node has no credentials
  public void protect(Protection protection) {
    MemberSecurity components = secured();
    components.issuance.protect(protection);
    components.loop.protect(protection);
    if (protection == Protection.COMPLETE) {
      // All traffic is now encrypted, so start sharing secrets with the other members.
      var _ = context.ask(new SecretSharing.Begin());
    }
  }
}
