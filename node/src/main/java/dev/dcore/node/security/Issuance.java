package dev.dcore.node.security;

import dev.dcore.io.identity.Authority;
import dev.dcore.io.identity.Credentials;
import dev.dcore.io.identity.Enrolment;
import dev.dcore.io.identity.JoinToken;
import dev.dcore.io.runtime.NodeLoop;
import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.secrets.Protection;
import dev.dcore.kernel.secrets.Secrets;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.node.Messages;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Security;
import dev.dcore.node.context.Failures;
import dev.dcore.node.context.NodeContext;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gets certificates signed: this node's own, those of other members, and those of machines that
/// join with a token. [dev.dcore.node.Security] describes the public methods.
public final class Issuance {
  private static final String SUBJECT = "certificate";
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration CHECK_PERIOD = Duration.ofHours(1);

  /// This close to the expiry, each failed renewal is a warning.
  private static final Duration WARNING = Duration.ofDays(30);

  private static final Logger LOG = LoggerFactory.getLogger(Security.class);

  private final NodeContext context;
  private final NodeLoop loop;
  private final Messages messages;
  private final SharedSecrets secrets;
  private final Certificates certificates;
  private final String cluster;
  private final Path directory;
  private final List<String> hosts;

  /// Held while a certificate is replaced, so that the files of two renewals do not mix.
  private final Object renewing = new Object();

  /// Whether it has asked for a certificate with its hosts.
  private boolean named;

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
    this.protection = setup.protection();
  }

  /// Answers a machine that has no certificate yet.
  CompletableFuture<byte[]> enrol(byte[] request) {
    return context.scheduler().supply(() -> Enrolment.Reply.CODEC.encode(signed(request, null)));
  }

  /// Answers other members from now on, and renews this node's certificate when that is due.
  void start() {
    var _ =
        messages.on(
            SUBJECT,
            byte[].class,
            (request, from) -> Enrolment.Reply.CODEC.encode(signed(request, from)));
    context.scheduler().execute(this::maintain);
  }

  void protect(Protection newer) {
    protection = newer;
  }

  public void renew() throws NodeFailed {
    renewAt(certificates.issuers());
  }

  /// @param issuers the members to ask, unless this node has the authority's key
  void renewAt(List<String> issuers) throws NodeFailed {
    synchronized (renewing) {
      Credentials now = load();
      KeyPair keys = Authority.newKeys();
      Enrolment.Request request =
          new Enrolment.Request(
              "",
              cluster,
              context.name(),
              now.node().id(),
              keys.getPublic().getEncoded(),
              Stream.concat(now.hosts().stream(), hosts.stream())
                  .distinct()
                  .collect(Collectors.joining(" ")));
      try {
        Enrolment.Reply reply =
            Authority.isIn(directory)
                ? Enrolment.issue(directory, request, secrets.read())
                : forwarded(Enrolment.proved(request, secrets.read()), issuers);
        // The running node saves its own secrets, which may be newer.
        Enrolment.accept(reply.with(Secrets.NONE), keys, directory);
      } catch (IOException e) {
        throw new NodeFailed("there is no new certificate: " + e.getMessage(), e);
      }
      reload();
    }
  }

  /// Uses the files of the credentials as they are now.
  void reload() throws NodeFailed {
    String defect = secrets.await(loop.reloadCredentials());
    if (!defect.isEmpty()) {
      throw new NodeFailed("the new credentials cannot be used, since " + defect);
    }
  }

  public String createToken(Duration valid) throws NodeFailed {
    if (!Authority.isIn(directory) && certificates.issuers().isEmpty()) {
      throw new NodeFailed(
          "no member has the authority's key, so none could give a machine its certificate: make it"
              + " with the command certs issue");
    }
    List<X509Certificate> trusted = load().chain();
    JoinToken token = JoinToken.of(trusted.getLast());
    SortedMap<String, byte[]> changes = new TreeMap<>();
    secrets
        .read()
        .all(JoinToken.ABOUT)
        .forEach(
            (id, kept) -> {
              if (JoinToken.hasEnded(new String(kept, StandardCharsets.UTF_8))) {
                changes.put(JoinToken.ABOUT + id, SharedSecrets.NONE);
              }
            });
    String kept = token.kept(context.scheduler().now().plus(valid));
    changes.put(JoinToken.ABOUT + token.id(), Bytes.utf8(kept));
    secrets.change(changes);
    return token.toString();
  }

  /// Answers a request for a certificate.
  ///
  /// @param from the member that asks for itself or for another machine, or null when a machine
  ///   itself asks
  private Enrolment.Reply signed(byte[] bytes, @Nullable Member from) {
    try {
      if (from != null && protection != Protection.COMPLETE) {
        return tooEarly();
      }
      Enrolment.Request request = Enrolment.Request.CODEC.decode(bytes);
      Secrets known = secrets.read();
      boolean own =
          from != null
              && from.id().equals(request.id())
              && from.name().equals(request.name())
              && Enrolment.isOfMember(request, known);
      String refusal = own ? "" : refusal(request, known);
      if (!refusal.isEmpty()) {
        return Enrolment.Reply.refused(refusal);
      }
      if (Authority.isIn(directory)) {
        if (!own) {
          new IssuedNames(directory).requireFreeForAgent(request.name());
        }
        Enrolment.Reply reply = Enrolment.issue(directory, request, known);
        return own ? reply : admitted(request.name(), reply, known);
      }
      return from == null
          ? forwarded(request, certificates.issuers())
          : Enrolment.Reply.refused(context.name() + " has no authority");
    } catch (MalformedFrame e) {
      return Enrolment.Reply.refused("the request cannot be read: " + e.reason());
    } catch (IOException | NodeFailed e) {
      return Enrolment.Reply.refused(String.valueOf(e.getMessage()));
    }
  }

  /// A revocation ends all join tokens, so an administrator has made this machine's token since.
  ///
  /// @param known those in which the token was good, so that a later revocation stays
  private Enrolment.Reply admitted(String name, Enrolment.Reply reply, Secrets known)
      throws IOException, NodeFailed {
    SortedMap<String, byte[]> changes = certificates.admission(name, reply.serial(), known);
    if (!changes.isEmpty()) {
      secrets.change(changes);
    }
    return reply.with(secrets.read());
  }

  private String refusal(Enrolment.Request request, Secrets known) {
    String refusal = Enrolment.refusal(request, known);
    if (!refusal.isEmpty()) {
      return refusal;
    }
    if (!request.cluster().equals(cluster)) {
      return "the cluster has the label " + cluster + ", not " + request.cluster();
    }
    boolean taken =
        context.members().stream()
            .anyMatch(
                member ->
                    member.state().participates()
                        && (member.name().equals(request.name())
                            || member.id().equals(request.id())));
    return taken ? "a member has the name " + request.name() + " already" : "";
  }

  void requireComplete() throws NodeFailed {
    if (protection != Protection.COMPLETE) {
      throw new NodeFailed(tooEarly().refusal());
    }
  }

  /// Until then any program could pass for a member, and read what members send each other.
  private Enrolment.Reply tooEarly() {
    return Enrolment.Reply.refused(
        context.name() + " still takes what is not encrypted: protect the cluster first");
  }

  /// Asks members that have the authority's key, until one answers.
  private Enrolment.Reply forwarded(Enrolment.Request request, List<String> issuers) {
    if (protection != Protection.COMPLETE) {
      return tooEarly();
    }
    String last = "no member with the authority's key is there";
    byte[] body = Enrolment.Request.CODEC.encode(request);
    for (String issuer : issuers) {
      try {
        return Enrolment.Reply.CODEC.decode(
            messages.request(issuer, SUBJECT, body, byte[].class, ANSWER_TIMEOUT).join());
      } catch (CompletionException e) {
        last = issuer + ": " + Failures.causeOf(e).getMessage();
      } catch (MalformedFrame e) {
        last = issuer + ": " + e.reason();
      }
    }
    return Enrolment.Reply.refused("no certificate can be signed now: " + last);
  }

  /// Renews what is due, now and every hour.
  private void maintain() {
    if (context.whenDown().isDone()) {
      return;
    }
    try {
      Credentials now = load();
      if (!named && !now.hosts().containsAll(hosts)) {
        // Once: the certificate may have an address in another form.
        named = true;
        renew();
      } else {
        renewWhenDue(now.chain().getFirst());
      }
      if (context.phase() == Phase.UP) {
        certificates.forgetFormerMembers();
      }
    } catch (NodeFailed | IllegalStateException e) {
      // A node that does not answer now may do so in an hour.
      LOG.warn("{}", e.getMessage());
    }
    context.scheduler().after(CHECK_PERIOD).execute(this::maintain);
  }

  private void renewWhenDue(X509Certificate own) {
    Instant ends = own.getNotAfter().toInstant();
    Duration whole = Duration.between(own.getNotBefore().toInstant(), ends);
    if (context.scheduler().now().isBefore(ends.minus(whole.dividedBy(3)))) {
      return;
    }
    try {
      renew();
    } catch (NodeFailed e) {
      if (context.scheduler().now().isAfter(ends.minus(WARNING))) {
        LOG.warn("The certificate of this node ends at {}, and {}", ends, e.getMessage());
      }
    }
  }

  private Credentials load() throws NodeFailed {
    try {
      return Credentials.load(directory);
    } catch (IOException e) {
      throw new NodeFailed("the node's credentials cannot be read: " + e.getMessage(), e);
    }
  }
}
