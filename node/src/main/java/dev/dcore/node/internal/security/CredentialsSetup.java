package dev.dcore.node.internal.security;

import dev.dcore.io.internal.loop.IdentityDirectory;
import dev.dcore.io.internal.loop.LocalMembers;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Enrolment;
import dev.dcore.io.internal.security.JoinToken;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.io.internal.security.Tls;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Security;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Obtains a node's credentials before it starts: with a join token, with the key of the
/// certificate authority (CA), or from a node of the same user on the same machine.
///
/// @param directory the node's data directory
/// @param named an explicitly configured credentials directory, or null
/// @param authority an explicitly configured CA directory, or null
/// @param seeds supplies the seed addresses; may block on DNS
public record CredentialsSetup(
    String cluster,
    String member,
    Path directory,
    @Nullable Path named,
    boolean insecure,
    @Nullable JoinToken token,
    @Nullable AuthorityDirectory authority,
    CertificateHosts hosts,
    Supplier<List<Address>> seeds,
    Scheduler scheduler) {
  /// The folder of the data directory into which a restore writes revocations.
  private static final String RESTORED_SECRETS_FOLDER = "cluster-secrets";

  private static final Logger LOG = LoggerFactory.getLogger(Security.class);

  public CredentialsSetup {
    if (authority != null && (named != null || insecure)) {
      throw new IllegalArgumentException(
          "a node with an authority directory issues its own certificate, so it cannot also be"
              + " insecure or have a directory of credentials");
    }
  }

  /// Finds the node's credentials, or obtains them if possible.
  ///
  /// @param bootstraps whether this node starts a new cluster on a non-loopback address, and so may
  ///   create a CA
  /// @return the credentials directory, or null if the node has no credentials
  public @Nullable Path obtain(boolean bootstraps) throws NodeFailed {
    if (named != null || insecure) {
      return named;
    }
    try {
      boolean hasCaKey = authority != null || Authority.isIn(credentialsDir());
      if (token != null) {
        useToken(token, hasCaKey);
      }
      if (authority != null) {
        useAuthority(authority);
      } else if (Authority.isIn(credentialsDir())) {
        useOwnKey();
      } else if (!Credentials.areIn(credentialsDir())) {
        certifyLocally(bootstraps);
      }
      return Credentials.areIn(credentialsDir()) ? credentialsDir() : null;
    } catch (IOException e) {
      throw new NodeFailed("the node cannot obtain a certificate: " + e.getMessage(), e);
    }
  }

  private Path credentialsDir() {
    return directory.resolve(Credentials.DIRECTORY);
  }

  /// Requests a certificate from a seed with the join token, unless the node has a valid one. The
  /// token is tried before the CA key, because joining with a token also readmits a revoked name.
  ///
  /// @param hasCaKey whether the node can sign its own certificate if the token fails
  private void useToken(JoinToken joinToken, boolean hasCaKey) throws IOException {
    if (Credentials.areIn(credentialsDir())) {
      Credentials existing = Credentials.load(credentialsDir());
      if (Tls.distrust(existing, cluster).isEmpty() && !hasFormerNodeId(existing)) {
        // The certificate is valid. A new one is needed only if the cluster has moved to the
        // token's CA.
        Enrolment.followAuthority(seeds, joinToken, hosts.needed(), credentialsDir());
        return;
      }
    }
    Peer peer = peer();
    IOException failure = null;
    for (Address seed : seeds.get()) {
      try {
        hosts.certify(
            credentialsDir(),
            hostNames -> Enrolment.enrol(seed, joinToken, peer, hostNames, credentialsDir()));
        return;
      } catch (IOException e) {
        // Report a member's refusal (which has no cause) in preference to a connection error.
        // Connection errors are expected, because the seeds may include this node, which is not
        // listening yet.
        failure = failure == null || failure.getCause() != null ? e : failure;
      }
    }
    if (failure == null) {
      failure =
          new IOException("no seed is configured or found, so there is no member to ask for it");
    }
    if (!hasCaKey) {
      throw failure;
    }
    LOG.info("The node uses the CA key instead of its join token: {}", failure.getMessage());
  }

  private void useAuthority(AuthorityDirectory caDirectory) throws IOException {
    Authority directoryCa = caDirectory.load();
    boolean stale = isReplaced(directoryCa.certificate());
    if (Credentials.areIn(credentialsDir())) {
      Credentials existing = Credentials.load(credentialsDir());
      boolean signedByDirectoryCa = caDirectory.offerTo(credentialsDir());
      stale |= AuthorityDirectory.isOlder(directoryCa, existing);
      boolean needsNewCa =
          isReplaced(AuthorityDirectory.issuerOf(existing))
              || (isUnusable(existing) && !Authority.isIn(credentialsDir()));
      if (!needsNewCa) {
        keepOrSwitchCa(caDirectory, !signedByDirectoryCa && !stale);
        return;
      }
    }
    if (stale) {
      throw new IOException(
          caDirectory.path()
              + " holds a CA that the cluster has replaced: give this machine the directory of the"
              + " current CA");
    }
    switchToCa(caDirectory, SeedCertificates.ask(seeds.get(), caDirectory.path(), scheduler));
  }

  /// Switches to the directory's CA if it is newer and a seed already uses it. Otherwise keeps the
  /// current CA, because an operator may update the directory before the cluster has switched.
  ///
  /// @param isNewerCa whether the directory's CA is newer than the one that signed the node's
  ///   certificate
  private void keepOrSwitchCa(AuthorityDirectory caDirectory, boolean isNewerCa)
      throws IOException {
    SeedCertificates seedCheck =
        SeedCertificates.ask(isNewerCa ? seeds.get() : List.of(), caDirectory.path(), scheduler);
    if (seedCheck.confirmed()) {
      switchToCa(caDirectory, seedCheck);
    } else if (Authority.isIn(credentialsDir())) {
      useOwnKey();
    }
  }

  private void switchToCa(AuthorityDirectory caDirectory, SeedCertificates seedCheck)
      throws IOException {
    requireSeedsUseCa(caDirectory.path(), seedCheck);
    requireUnchangedName();
    new IssuedNames(caDirectory.path()).requireFreeForAgent(member);
    caDirectory.installIn(credentialsDir());
    issue(credentialsDir());
  }

  /// Issues or renews the node's certificate with the CA key in the node's own credentials. A
  /// revoked certificate is not replaced, so that a revoked node cannot readmit itself by
  /// restarting.
  private void useOwnKey() throws IOException {
    if (Credentials.areIn(credentialsDir())) {
      Credentials existing = Credentials.load(credentialsDir());
      if (existing.node().name().equals(member)) {
        renewIfDue(existing);
      }
      return;
    }
    if (Files.notExists(credentialsDir().resolve(Authority.CERTIFICATE))) {
      throw new IOException(
          "%s has the CA key, but not %s: copy that file from the credentials of any member"
              .formatted(credentialsDir(), Authority.CERTIFICATE));
    }
    requireSeedsUseCa(
        credentialsDir(), SeedCertificates.ask(seeds.get(), credentialsDir(), scheduler));
    new IssuedNames(credentialsDir()).requireFreeForAgent(member);
    issue(credentialsDir());
  }

  private void renewIfDue(Credentials existing) throws IOException {
    if (isUnusable(existing)) {
      issue(credentialsDir());
      return;
    }
    try {
      if (isBound(existing) && hosts.haveChanged(credentialsDir(), existing)) {
        issue(credentialsDir());
      }
    } catch (IOException e) {
      // The credentials may be read-only. The running node tries again, and reports the cause.
      LOG.debug("The certificate's hosts cannot be updated yet", e);
    }
  }

  /// Gets a certificate from the CA of a seed on this machine, or creates a CA for a new cluster. A
  /// node with seeds never creates a CA, because the seeds' cluster may already have one.
  private void certifyLocally(boolean bootstraps) throws IOException {
    Path signer = LocalMembers.authority(seeds.get());
    if (signer == null && !bootstraps) {
      Credentials.requireNoneLost(credentialsDir());
      return;
    }
    if (signer == null) {
      signer = credentialsDir();
      Credentials.makeAuthority(signer, cluster);
    }
    new IssuedNames(signer).requireFreeForAgent(member);
    issue(signer);
  }

  private void issue(Path signer) throws IOException {
    Peer peer = peer();
    hosts.certify(
        credentialsDir(),
        hostNames -> Credentials.issue(signer, peer, hostNames, credentialsDir()));
  }

  private Peer peer() throws IOException {
    return new Peer(cluster, member, IdentityDirectory.settle(directory));
  }

  private static void requireSeedsUseCa(Path signer, SeedCertificates seedCheck)
      throws IOException {
    if (seedCheck.mismatchedSeed() != null) {
      throw new IOException(
          "the member at %s uses a different CA from the one in %s: give this machine the cluster's current CA, or first move the cluster to this one with `dcore certs replace-authority --authority-dir DIR --data-dir MEMBER` at a running member"
              .formatted(seedCheck.mismatchedSeed(), signer));
    }
  }

  /// Rejects a change of name, which would let a revoked node rejoin.
  private void requireUnchangedName() throws IOException {
    if (Credentials.areIn(credentialsDir())) {
      Credentials existing = Credentials.load(credentialsDir());
      if (isBound(existing) && !existing.node().name().equals(member)) {
        throw new IOException(
            "the certificate in %s is for the node %s: start the node under that name"
                .formatted(credentialsDir(), existing.node().name()));
      }
    }
  }

  private boolean isUnusable(Credentials existing) throws IOException {
    Instant expiry = existing.chain().getFirst().getNotAfter().toInstant();
    return expiry.isBefore(scheduler.now()) || hasFormerNodeId(existing);
  }

  /// Returns whether the cluster has replaced this CA. The revocations restored from a backup are
  /// checked too, because after a restore they may be the only record.
  private boolean isReplaced(X509Certificate signer) throws IOException {
    Secrets known =
        Credentials.secrets(credentialsDir())
            .merge(Credentials.secrets(directory.resolve(RESTORED_SECRETS_FOLDER)));
    return known.get(Authority.revocation(signer)) != null;
  }

  /// Returns whether the certificate has this node's name but a different node id. That happens
  /// when a restore gives the data directory a new id.
  private boolean hasFormerNodeId(Credentials existing) throws IOException {
    return existing.node().name().equals(member)
        && !existing.node().isFor(IdentityDirectory.find(directory).orElse(null));
  }

  /// Returns whether the certificate is bound to a cluster, that is, contains a cluster name.
  /// Certificates issued by dcore do, and those from the user's own tools do not.
  static boolean isBound(Credentials credentials) {
    return !credentials.node().cluster().isEmpty();
  }
}
