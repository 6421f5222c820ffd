package dev.dcore.node.internal.security;

import dev.dcore.io.internal.loop.NodeLoop;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Enrolment;
import dev.dcore.io.internal.security.JoinToken;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.node.Messages;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.internal.audit.Actor;
import dev.dcore.node.internal.audit.AuditLog;
import dev.dcore.node.internal.audit.IssuedCertificates;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Pass;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Issues certificates for this node, for other members, and for machines that join with a token.
/// If this node has the key of the certificate authority (CA), it signs them itself. Otherwise it
/// forwards the request to a member that has the key, called an *issuer*. The public methods are
/// documented in [dev.dcore.node.Security].
public final class Issuance {
  private static final String SUBJECT = "certificate";
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

  private final NodeContext context;
  private final NodeLoop loop;
  private final Messages messages;
  private final SharedSecrets secrets;
  private final Certificates certificates;
  private final String cluster;
  private final Path directory;
  private final CertificateHosts hosts;
  private final @Nullable AuthorityDirectory authority;
  private final AuditLog audit;

  /// Held while a certificate is replaced, so that the files of two renewals do not mix.
  private final Object renewalLock = new Object();

  /// Held while the credentials are written, and never while waiting. Guards [#halted].
  private final Object writeLock = new Object();

  private boolean halted;
  private volatile Protection protection;

  Issuance(
      NodeContext context,
      NodeLoop loop,
      Messages messages,
      SharedSecrets secrets,
      Certificates certificates,
      SecurityFeature.Setup setup) {
    this.context = context;
    this.loop = loop;
    this.messages = messages;
    this.secrets = secrets;
    this.certificates = certificates;
    this.cluster = setup.cluster();
    this.directory = setup.directory();
    this.hosts = setup.hosts();
    this.authority = setup.authority();
    this.audit = setup.audit();
    this.protection = setup.protection();
  }

  /// Handles the request of a joining machine, which has no certificate yet.
  CompletableFuture<byte[]> enrol(byte[] request) {
    return context
        .scheduler()
        .supply(() -> Enrolment.Reply.CODEC.encode(handleRequest(request, null)));
  }

  /// Starts handling other members' requests for certificates.
  void start() {
    var _ =
        messages.on(
            SUBJECT,
            byte[].class,
            (request, from) -> Enrolment.Reply.CODEC.encode(handleRequest(request, from)));
  }

  /// Waits for a write to the credentials, and allows no more: the directory may get a new owner.
  void halt() {
    synchronized (writeLock) {
      halted = true;
    }
  }

  private interface Write {
    void run() throws IOException;
  }

  private void write(Write write) throws IOException {
    synchronized (writeLock) {
      if (halted) {
        throw new IOException("the node has stopped");
      }
      write.run();
    }
  }

  void protect(Protection level) {
    protection = level;
  }

  public void renew() throws NodeFailed {
    List<String> issuers = certificates.issuers();
    synchronized (renewalLock) {
      renewVia(issuers);
    }
  }

  /// Gets a certificate from the new CA while the cluster's CA is being replaced, and deletes any
  /// local key of the old CA.
  ///
  /// @param issuer the member that holds the new CA's key
  void renewInReplacement(String issuer) throws IOException, NodeFailed {
    synchronized (renewalLock) {
      if (!issuer.equals(context.name())) {
        write(() -> Authority.removeFrom(directory));
      }
      renewVia(List.of(issuer));
    }
  }

  /// Links the given CA's key into this node's credentials if that CA signed the node's
  /// certificate, and returns whether it did (see [AuthorityDirectory#offerTo]). Waits for any
  /// renewal in progress first. A stopped node does nothing, and returns true to avoid a warning.
  boolean offer(AuthorityDirectory caDirectory) throws IOException {
    synchronized (renewalLock) {
      synchronized (writeLock) {
        return halted || caDirectory.offerTo(directory);
      }
    }
  }

  /// Signs with the key of a new authority from now on.
  void signWith(Authority newCa) throws IOException {
    synchronized (renewalLock) {
      write(() -> newCa.copyTo(directory));
    }
  }

  /// Replaces this node's key pair and certificate.
  ///
  /// @param issuers the members to ask for the certificate if this node does not have the CA's key
  private void renewVia(List<String> issuers) throws NodeFailed {
    NodeId id = load().node().id();
    Secrets secretsSnapshot = secrets.read();
    try {
      hosts.certify(
          directory,
          hostNames -> {
            KeyPair keys = Authority.newKeys();
            byte[] key = keys.getPublic().getEncoded();
            var request =
                new Enrolment.Request(
                    "", cluster, context.name(), id, key, String.join(" ", hostNames));
            Enrolment.Reply reply =
                Authority.isIn(directory)
                    ? issue(request, secretsSnapshot)
                    : forward(Enrolment.proved(request, secretsSnapshot), issuers);
            // Discard the secrets in the reply. The running node saves its own copy, which may be
            // newer.
            write(() -> Enrolment.accept(reply.with(Secrets.NONE), keys, directory));
          });
    } catch (IOException e) {
      throw new NodeFailed("the certificate was not renewed: " + e.getMessage(), e);
    }
    reload();
  }

  private Enrolment.Reply issue(Enrolment.Request request, Secrets secretsSnapshot)
      throws IOException {
    Enrolment.Reply reply = Enrolment.issue(directory, request, secretsSnapshot);
    if (reply.refusal().isEmpty()) {
      audit.record(
          Actor.MACHINE,
          IssuedCertificates.entry("agent", request.name()).detail("serial", reply.serial()));
    }
    return reply;
  }

  /// Reloads the credentials from their files.
  void reload() throws NodeFailed {
    String defect = secrets.await(loop.reloadCredentials());
    if (!defect.isEmpty()) {
      throw new NodeFailed("the new credentials cannot be used, since " + defect);
    }
  }

  public String createToken(Duration validity) throws NodeFailed {
    if (!Authority.isIn(directory) && certificates.issuers().isEmpty()) {
      throw new NodeFailed("a join token would not work: " + Certificates.NO_ISSUER);
    }
    List<X509Certificate> chain = load().chain();
    JoinToken token = JoinToken.of(chain.getLast());
    SortedMap<String, byte[]> changes = new TreeMap<>();
    secrets
        .read()
        .all(JoinToken.ABOUT)
        .forEach(
            (id, storedToken) -> {
              if (JoinToken.hasEnded(new String(storedToken, StandardCharsets.UTF_8))) {
                changes.put(JoinToken.ABOUT + id, SharedSecrets.NONE);
              }
            });
    Instant requestedExpiry = context.scheduler().now().plus(validity);
    // The join token must not outlive its creator's own access.
    Instant expiry =
        Pass.find().map(Pass::ends).filter(requestedExpiry::isAfter).orElse(requestedExpiry);
    String entry = JoinToken.ABOUT + token.id();
    // Store only the hash of the token's secret, and the expiry time.
    changes.put(entry, Bytes.utf8(token.kept(expiry)));
    // Record who created the token, so that revoking the creator also revokes the token. This extra
    // entry has the format of a token, with "-" in place of the secret's hash. It cannot be used to
    // join, but is deleted like a token when it expires.
    Pass.find()
        .filter(creator -> !creator.name().equals(Actor.OWNER))
        .ifPresent(creator -> changes.put(entry + "/" + creator.name(), Bytes.utf8("- " + expiry)));
    secrets.change(changes);
    return token.toString();
  }

  /// Returns the changes that delete all join tokens created by the given caller.
  static SortedMap<String, byte[]> joinTokenDeletionsFor(String holder, Secrets secrets) {
    SortedMap<String, byte[]> changes = new TreeMap<>();
    for (String each : secrets.all(JoinToken.ABOUT).keySet()) {
      if (each.endsWith("/" + holder)) {
        changes.put(JoinToken.ABOUT + each, SharedSecrets.NONE);
        changes.put(JoinToken.ABOUT + each.substring(0, each.indexOf('/')), SharedSecrets.NONE);
      }
    }
    return changes;
  }

  /// Handles a request for a certificate.
  ///
  /// @param from the member that sent the request, either for itself or on behalf of a joining
  ///   machine. Null if a joining machine sent the request directly
  private Enrolment.Reply handleRequest(byte[] bytes, @Nullable Member from) {
    try {
      if (from != null && protection != Protection.COMPLETE) {
        return unprotectedRefusal();
      }
      Enrolment.Request request = Enrolment.Request.CODEC.decode(bytes);
      Secrets secretsSnapshot = secrets.read();
      boolean isMemberRenewal =
          from != null
              && from.id().equals(request.id())
              && from.name().equals(request.name())
              && Enrolment.isOfMember(request, secretsSnapshot);
      Refusal refusal = isMemberRenewal ? Refusal.NONE : refusal(request, secretsSnapshot);
      if (!refusal.isEmpty()) {
        return Enrolment.Reply.refused(refusal.sentence());
      }
      if (Authority.isIn(directory)) {
        if (!isMemberRenewal) {
          new IssuedNames(directory).requireFreeForAgent(request.name());
        }
        if (!isMemberRenewal && authority != null) {
          new IssuedNames(authority.path()).requireFreeForAgent(request.name());
        }
        Enrolment.Reply reply = issue(request, secretsSnapshot);
        return isMemberRenewal ? reply : readmit(request.name(), reply, secretsSnapshot);
      }
      return from == null
          ? forward(request, certificates.issuers())
          : Enrolment.Reply.refused(context.name() + " does not have the CA key");
    } catch (MalformedFrame e) {
      return Enrolment.Reply.refused("the request cannot be read: " + e.reason());
    } catch (IOException | NodeFailed e) {
      return Enrolment.Reply.refused(String.valueOf(e.getMessage()));
    }
  }

  /// Lets a joining machine use its name even if that name was revoked earlier. This is safe
  /// because a revocation invalidates all join tokens, so an administrator must have created this
  /// machine's token afterwards.
  ///
  /// @param secretsSnapshot the secrets as they were when the token was checked. Using them ensures
  ///   that a revocation made since then stays in effect
  private Enrolment.Reply readmit(String name, Enrolment.Reply reply, Secrets secretsSnapshot)
      throws IOException, NodeFailed {
    SortedMap<String, byte[]> changes =
        certificates.admission(name, reply.serial(), secretsSnapshot);
    if (!changes.isEmpty()) {
      secrets.change(changes);
    }
    return reply.with(secrets.read());
  }

  private Refusal refusal(Enrolment.Request request, Secrets secretsSnapshot) {
    String refusal = Enrolment.refusal(request, secretsSnapshot);
    if (!refusal.isEmpty()) {
      return new Refusal(ErrorCode.UNAUTHENTICATED, refusal);
    }
    if (!request.cluster().equals(cluster)) {
      return new Refusal(
          ErrorCode.FAILED_PRECONDITION,
          "the cluster has the label " + cluster + ", not " + request.cluster());
    }
    boolean taken =
        context.members().stream()
            .anyMatch(
                member ->
                    member.state().participates()
                        && (member.name().equals(request.name())
                            || member.id().equals(request.id())));
    return taken
        ? new Refusal(ErrorCode.CONFLICT, "a member already has the name " + request.name())
        : Refusal.NONE;
  }

  /// Throws if this node still accepts unencrypted traffic.
  void requireComplete() throws NodeFailed {
    if (protection != Protection.COMPLETE) {
      throw new NodeFailed(unprotectedRefusal().refusal());
    }
  }

  /// Returns the refusal used while this node still accepts unencrypted traffic. Issuing
  /// certificates is unsafe then, because any program could impersonate a member or read the reply.
  private Enrolment.Reply unprotectedRefusal() {
    return Enrolment.Reply.refused(
        context.name() + " still accepts unencrypted traffic: protect the cluster first");
  }

  /// Forwards a request to each member that holds the CA key in turn, until one answers.
  private Enrolment.Reply forward(Enrolment.Request request, List<String> issuers) {
    if (protection != Protection.COMPLETE) {
      return unprotectedRefusal();
    }
    String lastError = Certificates.NO_ISSUER;
    byte[] body = Enrolment.Request.CODEC.encode(request);
    for (String issuer : issuers) {
      if (issuer.equals(context.name())) {
        continue; // This node is listed as an issuer, but no longer has the CA key.
      }
      try {
        return Enrolment.Reply.CODEC.decode(
            messages.request(issuer, SUBJECT, body, byte[].class, ANSWER_TIMEOUT).join());
      } catch (CompletionException e) {
        lastError = issuer + ": " + Failures.causeOf(e).getMessage();
      } catch (MalformedFrame e) {
        lastError = issuer + ": " + e.reason();
      }
    }
    return Enrolment.Reply.refused("no certificate can be signed now: " + lastError);
  }

  Credentials load() throws NodeFailed {
    try {
      return Credentials.load(directory);
    } catch (IOException e) {
      throw new NodeFailed("the node's credentials cannot be read: " + e.getMessage(), e);
    }
  }
}
