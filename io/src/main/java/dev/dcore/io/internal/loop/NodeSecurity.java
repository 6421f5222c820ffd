package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.net.Encryption;
import dev.dcore.io.internal.net.Loop;
import dev.dcore.io.internal.net.NodeTransport;
import dev.dcore.io.internal.security.AesGcm;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.io.internal.security.Tls;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.internal.protocols.secrets.Revocations;
import dev.dcore.kernel.internal.protocols.secrets.SecretSharing;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.wire.Seals;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a running node's datagram keys and TLS settings up to date. It reloads the credential
/// files periodically, and applies the secrets that other members share. Confined to the node's
/// event loop after construction, except where noted.
final class NodeSecurity {
  /// How often the credentials are reloaded from their directory.
  static final Duration RELOAD_PERIOD = Duration.ofSeconds(10);

  /// How long a joining node waits for the cluster's datagram key before it generates one.
  private static final Duration KEY_WAIT = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(NodeSecurity.class);

  private final Path directory;
  private final String cluster;
  private final NodeTransport transport;
  private final Loop thread;
  private final Duration reloadPeriod;

  /// Encrypts and authenticates datagrams.
  private final Seals seals;

  private final SecretsFile file;
  private final String name;

  /// Held while the files are read and the result is queued, so that results keep their order.
  private final Object reloadLock = new Object();

  private volatile Credentials credentials;
  private Protection protection;
  private volatile Tls tls;
  private Secrets secrets;
  private Revocations revocations;
  private boolean isIssuer;
  private int port;

  private volatile Function<byte[], CompletableFuture<byte[]>> enrolments =
      _ -> CompletableFuture.failedFuture(new IllegalStateException("the node is starting"));

  private Consumer<Question<?>> serviceRequests = _ -> {};

  /// The error of the last reload, or null if it succeeded. `reloadFailures` counts how many
  /// reloads in a row had this result.
  private @Nullable String reloadFailure;

  private int reloadFailures;
  private boolean closed;

  /// Loads and checks the node's credentials.
  ///
  /// @param random a number that is unique to this start of the node
  /// @param reloadPeriod [#RELOAD_PERIOD], except in tests
  /// @throws IOException if the credentials cannot be read, or the other members would reject them
  NodeSecurity(
      Path directory,
      NodeLoop.Options options,
      NodeTransport transport,
      Loop thread,
      long random,
      Duration reloadPeriod)
      throws IOException {
    this.directory = directory;
    this.cluster = options.cluster();
    this.transport = transport;
    this.thread = thread;
    this.reloadPeriod = reloadPeriod;
    this.seals = new Seals(new AesGcm(), random);
    this.credentials = Credentials.load(directory);
    this.protection = options.protection();
    this.name = options.name();
    this.file = new SecretsFile(directory, options.dataDirectory());
    this.secrets = credentials.secrets().mergeBackup(file.fallback());
    this.revocations = new Revocations(secrets);
    this.isIssuer = Authority.isIn(directory);
    this.tls = tls();
    checkOwnCertificate(IdentityDirectory.find(options.dataDirectory()));
  }

  /// Checks that the certificate belongs to this node and is usable.
  ///
  /// @param id the node's id, if it already has one
  private void checkOwnCertificate(Optional<NodeId> id) throws IOException {
    Peer subject = credentials.node();
    boolean matches = subject.name().equals(name) && subject.isFor(id.orElse(null));
    if (!subject.id().equals(NodeId.NONE) && !matches) {
      throw new IOException(
          "the certificate in "
              + directory
              + " is for the node "
              + subject.name()
              + " with the id "
              + subject.id()
              + (id.isEmpty() && subject.name().equals(name)
                  ? ", and the data directory has no id: copy the whole directory that `dcore certs"
                      + " issue` made, with identity.0 and identity.1. If that node has run before"
                  : "")
              + ": this is a different node, and needs its own certificate");
    }
    try {
      checkUsable(credentials, tls);
    } catch (CertificateException e) {
      // An unusable certificate is fatal, unless this node has the authority's key and can issue
      // itself a new one.
      if (!Authority.isIn(directory)) {
        throw new IOException(
            "the other members would refuse this node, since "
                + e.getMessage()
                + ": give it a join token, or another certificate",
            e);
      }
    }
  }

  private static void checkUsable(Credentials candidate, Tls verifier) throws CertificateException {
    String defect = verifier.defect(candidate.chain().toArray(new X509Certificate[0]));
    if (!defect.isEmpty()) {
      throw new CertificateException(defect);
    }
  }

  /// Sets the handler for certificate requests from joining nodes. May be called on any thread.
  void enrol(Function<byte[], CompletableFuture<byte[]>> handler) {
    enrolments = handler;
  }

  /// Returns the current TLS configuration. May be called on any thread.
  Tls current() {
    return tls;
  }

  Seals seals() {
    return seals;
  }

  /// Returns the factory of the service that exchanges secrets with the other members.
  Service.Factory sharing() {
    boolean shares = protection == Protection.COMPLETE;
    return host -> new SecretSharing(host, secrets, shares, this::onSecrets);
  }

  /// Applies the keys, announces the node's certificate, and starts the periodic reload.
  ///
  /// @param port the port under which the node is registered in [LocalMembers]
  /// @param sendRequest a callback that sends a request to one of the node's services
  void start(int port, Consumer<Question<?>> sendRequest) {
    this.port = port;
    serviceRequests = sendRequest;
    if (file.isOutside()) {
      file.save(secrets);
    }
    applyKeys();
    registerLocally();
    announce();
    warnIfNameDiffers();
    thread.after(KEY_WAIT, this::makeFirstKey);
    thread.after(reloadPeriod, this::reloadPeriodically);
  }

  private void announce() {
    X509Certificate certificate = credentials.chain().getFirst();
    String expiry = certificate.getNotAfter().toInstant().toString();
    serviceRequests.accept(
        new SecretSharing.Announce(
            Tls.serial(certificate), expiry, isIssuer, credentials.node().name()));
  }

  /// Warns if the name in the certificate differs from the node's name. This is not an error,
  /// because some clusters use certificates for host names, or one certificate for all agents.
  private void warnIfNameDiffers() {
    String subject = credentials.node().name();
    if (!subject.equals(name)) {
      LOG.warn(
          "The certificate of {} is for the name {}. Revoking either name shuts this node out, and"
              + " agents that share a name cannot be revoked one by one: give each agent a"
              + " certificate with its own name",
          name,
          subject);
    }
  }

  private void registerLocally() {
    if (protection == Protection.COMPLETE) {
      Thread.startVirtualThread(() -> LocalMembers.add(port, directory));
    }
  }

  void close() {
    closed = true;
    LocalMembers.remove(port, directory);
  }

  void protect(Protection updated) {
    protection = updated;
    applyKeys();
    registerLocally();
    thread.after(KEY_WAIT, this::makeFirstKey);
  }

  private void onSecrets(Secrets updated) {
    if (updated != secrets) {
      file.save(updated);
    }
    secrets = updated;
    Revocations oldRevocations = revocations;
    revocations = new Revocations(updated);
    tls = revocations.isSameAs(oldRevocations) ? tls : tls();
    applyKeys();
  }

  /// Returns a future that completes once the current secrets are on disk; see [SecretsFile#saved].
  /// May be called on any thread.
  CompletableFuture<Void> saved() {
    return file.saved();
  }

  /// Applies the current keys and TLS settings to datagrams and streams.
  private void applyKeys() {
    seals.use(secrets.keyring(protection));
    transport.protect(new Encryption(tls, protection, request -> enrolments.apply(request)));
  }

  private Tls tls() {
    return new Tls(credentials, secrets, cluster);
  }

  private void reloadPeriodically() {
    var _ = reload().whenComplete((_, failure) -> scheduleReload(failure));
  }

  /// Reloads the credential files. May be called on any thread.
  ///
  /// @return a future that fails if they cannot be used. It completes on the loop, or never if the
  ///   loop has stopped
  CompletableFuture<Void> reload() {
    CompletableFuture<Void> outcome = new CompletableFuture<>();
    Thread.startVirtualThread(
        () -> {
          synchronized (reloadLock) {
            try {
              Credentials loaded = credentials.reload(directory);
              boolean hasAuthorityKey = Authority.isIn(directory);
              thread.later(() -> onReloaded(loaded, hasAuthorityKey, outcome));
            } catch (IOException | RuntimeException e) {
              thread.later(() -> outcome.completeExceptionally(e));
            }
          }
        });
    return outcome;
  }

  private void onReloaded(
      Credentials loaded, boolean hasAuthorityKey, CompletableFuture<Void> outcome) {
    try {
      adopt(loaded, hasAuthorityKey);
      outcome.complete(null);
    } catch (CertificateException e) {
      outcome.completeExceptionally(e);
    }
  }

  private void adopt(Credentials loaded, boolean hasAuthorityKey) throws CertificateException {
    boolean renewed = !loaded.chain().equals(credentials.chain());
    if (closed
        || (!renewed
            && loaded.trusted().equals(credentials.trusted())
            && hasAuthorityKey == isIssuer)) {
      return;
    }
    Tls updated = new Tls(loaded, secrets, cluster);
    checkUsable(loaded, updated);
    credentials = loaded;
    tls = updated;
    applyKeys();
    if (hasAuthorityKey && !isIssuer) {
      registerLocally();
    }
    isIssuer = hasAuthorityKey;
    announce();
    if (renewed) {
      warnIfNameDiffers();
    }
  }

  /// Schedules the next reload. A failure is logged only when it occurs for the second time in a
  /// row, because the files are briefly inconsistent while they are replaced one by one.
  ///
  /// @param failure why the last reload failed, or null if it succeeded
  private void scheduleReload(@Nullable Throwable failure) {
    String message = failure == null ? null : String.valueOf(failure.getMessage());
    reloadFailures = Objects.equals(message, reloadFailure) ? reloadFailures + 1 : 1;
    reloadFailure = message;
    if (message != null && reloadFailures == 2) {
      LOG.warn("The node keeps its current certificate, since {}", message);
    }
    if (!closed) {
      thread.after(reloadPeriod, this::reloadPeriodically);
    }
  }

  /// Generates the key that encrypts the cluster's datagrams, if there is none yet. A cluster
  /// starts without that key when its certificates come from an external authority. This method
  /// runs after [#KEY_WAIT], so that a joining node receives the existing key first. If two nodes
  /// both generate a key, the later key wins.
  private void makeFirstKey() {
    if (!closed && protection == Protection.COMPLETE && secrets.text(Secrets.KEY) == null) {
      serviceRequests.accept(new SecretSharing.Change(Credentials.firstKey()));
    }
  }
}
