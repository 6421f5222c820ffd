package dev.dcore.node.internal.security;

import dev.dcore.io.internal.loop.NodeLoop;
import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Security;
import dev.dcore.node.internal.context.NodeContext;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a running node's certificate current. It renews the certificate before it expires, and
/// when the node's host names or addresses change. It also notices when the files in the *authority
/// directory*, which holds the certificate authority (CA), are replaced.
public final class CertificateUpkeep {
  private static final Duration CHECK_PERIOD = Duration.ofHours(1);

  /// How often former members are dropped from the list. A member may run for less than an hour.
  private static final Duration FORMER_MEMBERS_PERIOD = Duration.ofMinutes(1);

  /// How often the authority directory is checked. Kubernetes replaces a secret's files while the
  /// node runs.
  private static final Duration AUTHORITY_PERIOD = Duration.ofSeconds(10);

  /// The backoff between attempts to renew the certificate after the node's hosts have changed.
  /// Early attempts may fail, because a starting node may not yet know a member with the CA key.
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(250);

  private static final Duration BACKOFF_MAX = Duration.ofSeconds(10);

  /// Once the certificate is this close to expiring, failed renewals are logged as warnings, at
  /// most once per hour.
  private static final Duration WARNING_THRESHOLD = Duration.ofDays(30);

  private static final Logger LOG = LoggerFactory.getLogger(Security.class);

  private final NodeContext context;
  private final NodeLoop loop;
  private final Certificates certificates;
  private final Issuance issuance;
  private final Path directory;
  private final CertificateHosts hosts;
  private final @Nullable AuthorityDirectory authority;
  private final Backoff backoff;

  // The last logged failure to update the hosts. The same failure is not logged again.
  private @Nullable String hostsProblem;
  private Instant nextWarning = Instant.MIN;
  private volatile @Nullable String authorityProblem;

  CertificateUpkeep(
      NodeContext context,
      NodeLoop loop,
      Certificates certificates,
      Issuance issuance,
      SecurityFeature.Setup setup) {
    this.context = context;
    this.loop = loop;
    this.certificates = certificates;
    this.issuance = issuance;
    this.directory = setup.directory();
    this.hosts = setup.hosts();
    this.authority = setup.authority();
    this.backoff = context.scheduler().backoff(BACKOFF_FIRST, BACKOFF_MAX);
  }

  void start() {
    context.scheduler().execute(this::maintain);
    context.scheduler().after(FORMER_MEMBERS_PERIOD).execute(this::forgetFormerMembers);
    AuthorityDirectory authorityDirectory = authority;
    if (authorityDirectory != null) {
      context.scheduler().execute(() -> watch(authorityDirectory));
    }
  }

  CertificateStatus status() throws NodeFailed {
    Credentials current = loop.tls().credentials();
    X509Certificate certificate = current.chain().getFirst();
    Instant now = context.scheduler().now();
    Instant authorityExpiry =
        Stream.concat(
                current.chain().stream().skip(1), Stream.of(AuthorityDirectory.issuerOf(current)))
            .map(CertificateUpkeep::expiryOf)
            .min(Comparator.naturalOrder())
            .orElseThrow();
    // A certificate is "bound" if it names the cluster. Those that dcore issues do; those from the
    // user's own tools do not.
    boolean bound = CredentialsSetup.isBound(current);
    boolean joined = context.phase().compareTo(Phase.UP) >= 0;
    return new CertificateStatus(
        Duration.between(now, expiryOf(certificate)),
        lifetime(certificate),
        Duration.between(now, authorityExpiry),
        bound ? hosts.missing(current).size() : 0,
        bound && joined ? certificates.issuers().size() : null,
        authority != null && authorityProblem != null && !check(authority));
  }

  private void maintain() {
    if (context.isDown()) {
      return;
    }
    Duration delay = CHECK_PERIOD;
    try {
      if (updateHosts()) {
        backoff.reset();
      } else {
        delay = backoff.next();
      }
      renewWhenDue(issuance.load().chain().getFirst());
    } catch (NodeFailed | IllegalStateException e) {
      // The failure may be temporary, and the next check retries.
      LOG.warn("{}", e.getMessage());
    }
    context.scheduler().after(delay).execute(this::maintain);
  }

  private void forgetFormerMembers() {
    if (!context.isDown()) {
      try {
        if (context.phase() == Phase.UP) {
          certificates.forgetFormerMembers();
        }
      } catch (NodeFailed | IllegalStateException e) {
        LOG.debug("The certificates of former members stay listed for now", e);
      }
      context.scheduler().after(FORMER_MEMBERS_PERIOD).execute(this::forgetFormerMembers);
    }
  }

  /// Renews the certificate if the node's host names or addresses have changed.
  ///
  /// @return false if that failed and should be retried
  private boolean updateHosts() throws NodeFailed {
    Credentials current = issuance.load();
    if (!CredentialsSetup.isBound(current) && !Authority.isIn(directory)) {
      return true; // The user's own tools decide what the certificate covers.
    }
    try {
      if (hosts.haveChanged(directory, current)) {
        issuance.renew();
      }
      hostsProblem = null;
      return true;
    } catch (IOException | NodeFailed | IllegalStateException e) {
      String problem = String.valueOf(e.getMessage());
      if (context.phase() == Phase.UP && !problem.equals(hostsProblem)) {
        hostsProblem = problem;
        LOG.warn("The certificate of this node should cover {}, but {}", hosts.needed(), problem);
      }
      return false;
    }
  }

  /// Renews the certificate once it is in the last third of its lifetime.
  private void renewWhenDue(X509Certificate current) {
    Instant expiry = expiryOf(current);
    if (context.scheduler().now().isBefore(expiry.minus(lifetime(current).dividedBy(3)))) {
      return;
    }
    try {
      issuance.renew();
    } catch (NodeFailed e) {
      Instant now = context.scheduler().now();
      if (now.isAfter(expiry.minus(WARNING_THRESHOLD)) && !now.isBefore(nextWarning)) {
        nextWarning = now.plus(CHECK_PERIOD);
        String verb = now.isAfter(expiry) ? "expired" : "expires";
        LOG.warn("The certificate of this node {} at {}, and {}", verb, expiry, e.getMessage());
      }
    }
  }

  private void watch(AuthorityDirectory authorityDirectory) {
    if (context.isDown()) {
      return;
    }
    check(authorityDirectory);
    context.scheduler().after(AUTHORITY_PERIOD).execute(() -> watch(authorityDirectory));
  }

  /// Checks that the directory holds the CA that signed the node's certificate. If not, logs a
  /// warning once and returns false.
  private boolean check(AuthorityDirectory authorityDirectory) {
    String problem;
    try {
      problem =
          issuance.offer(authorityDirectory)
              ? null
              : authorityDirectory.path() + " holds a different CA from the cluster's";
    } catch (IOException e) {
      problem = String.valueOf(e.getMessage());
    }
    if (problem != null && !problem.equals(authorityProblem)) {
      LOG.warn("The node keeps its certificate and ignores its authority directory: {}", problem);
    }
    authorityProblem = problem;
    return problem == null;
  }

  private static Instant expiryOf(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }

  private static Duration lifetime(X509Certificate certificate) {
    return Duration.between(certificate.getNotBefore().toInstant(), expiryOf(certificate));
  }
}
