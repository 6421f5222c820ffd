package dev.dcore.io.internal.security;

import dev.dcore.kernel.internal.protocols.secrets.Revocations;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// Mutual TLS 1.3 between nodes, and TLS for their clients. An instance has a fixed set of
/// certificates and revocations. When they change, the node creates a new instance, and the old
/// one's sessions end. Thread-safe.
public final class Tls {
  private static final String[] PROTOCOLS = {"TLSv1.3"};
  private static final int HEXADECIMAL = 16;

  /// A session timeout so long that the JDK stops issuing session tickets.
  private static final int NO_TICKETS_SECONDS = (int) Duration.ofDays(8).toSeconds();

  /// The extended key usages that a node needs, if its certificate lists any: server and client
  /// authentication (RFC 5280, 4.2.1.12).
  private static final List<String> PURPOSES = List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");

  private static final String CLIENT_PURPOSE = PURPOSES.getLast();
  private static final String ANY_PURPOSE = "2.5.29.37.0";
  private static final String REVOKED = "the certificate is revoked";

  private final String cluster;
  private final MemberTrust memberTrust;
  private final NodeKeyManager keys;

  /// Created lazily, since a node that is alone makes no handshake. Guarded by this.
  private @Nullable SSLContext memberContext;

  /// The context for clients with certificates. Created lazily, since most nodes have none. Guarded
  /// by this.
  private @Nullable SSLContext clientAuthContext;

  /// Creates the TLS configuration of a node.
  ///
  /// @param cluster the label of the node's cluster; certificates of other clusters are rejected
  public Tls(Credentials credentials, Secrets secrets, String cluster) {
    this.cluster = cluster;
    this.keys = new NodeKeyManager(credentials);
    try {
      this.memberTrust =
          new MemberTrust(authorities(trusted(credentials, secrets)), new Revocations(secrets));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException(
          "the certificate or its key cannot be used: " + e.getMessage(), e);
    }
  }

  /// Returns the trusted authorities, without the revoked ones. The trust file can still list a
  /// revoked authority if this node was down when that authority was replaced.
  private static List<X509Certificate> trusted(Credentials credentials, Secrets secrets) {
    List<X509Certificate> current =
        credentials.trusted().stream()
            .filter(each -> secrets.get(Authority.revocation(each)) == null)
            .toList();
    return current.isEmpty() ? credentials.trusted() : current;
  }

  /// Returns the credentials from which this instance was created.
  public Credentials credentials() {
    return keys.credentials;
  }

  private synchronized SSLEngine engine() {
    try {
      if (memberContext == null) {
        memberContext = context(memberTrust);
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM cannot set up TLS", e);
    }
    return memberContext.createSSLEngine();
  }

  private SSLContext context(TrustManager trusted) throws GeneralSecurityException {
    SSLContext newContext = SSLContext.getInstance("TLSv1.3");
    newContext.init(new KeyManager[] {keys}, new TrustManager[] {trusted}, null);
    // Disable session resumption, because a resumed session could outlive the peer's certificate.
    // The JDK neither issues nor keeps tickets if the session timeout exceeds a week.
    newContext.getServerSessionContext().setSessionTimeout(NO_TICKETS_SECONDS);
    newContext.getClientSessionContext().setSessionTimeout(NO_TICKETS_SECONDS);
    return newContext;
  }

  /// Returns a context for clients that present no certificate.
  ///
  /// @param authorities the file with the certificates of the trusted authorities
  /// @throws IOException if the file cannot be read
  public static SSLContext client(Path authorities) throws IOException {
    try {
      return client(authorities(Pem.certificates(authorities)));
    } catch (GeneralSecurityException e) {
      throw new IOException("this JVM cannot set up TLS: " + e.getMessage(), e);
    }
  }

  static SSLContext client(X509TrustManager trusted) throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(null, new TrustManager[] {trusted}, null);
    return context;
  }

  /// Returns a trust manager for certificates that these authorities have signed.
  static X509ExtendedTrustManager authorities(List<X509Certificate> trusted)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (int i = 0; i < trusted.size(); i++) {
      store.setCertificateEntry("authority-" + i, trusted.get(i));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    return (X509ExtendedTrustManager) trust.getTrustManagers()[0];
  }

  /// Returns an engine for an outgoing connection to another node.
  public SSLEngine caller() {
    SSLEngine engine = engine();
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(PROTOCOLS);
    return engine;
  }

  /// Returns an engine for an incoming connection from another node. The handshake also accepts a
  /// node without a certificate, so check [#peer] afterwards.
  public SSLEngine called() {
    SSLEngine engine = engine();
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setProtocols(PROTOCOLS);
    parameters.setWantClientAuth(true);
    engine.setUseClientMode(false);
    engine.setSSLParameters(parameters);
    return engine;
  }

  /// Returns a server engine for clients that authenticate without a certificate.
  public SSLEngine server() {
    SSLEngine engine = engine();
    engine.setUseClientMode(false);
    return engine;
  }

  /// Returns a server engine that requires a [Client] to present a certificate from a trusted
  /// authority. The handshake checks nothing else, so call [#admit] afterwards.
  public synchronized SSLEngine serverOfClients() {
    try {
      if (clientAuthContext == null) {
        clientAuthContext = context(memberTrust.authorities);
        // Minimise the session cache, which TLS 1.2 clients would fill with thousands of sessions.
        // The size is 1, because 0 means unlimited.
        clientAuthContext.getServerSessionContext().setSessionCacheSize(1);
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot create the TLS context for client connections", e);
    }
    SSLEngine engine = clientAuthContext.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setEnabledProtocols(PROTOCOLS);
    engine.setNeedClientAuth(true);
    return engine;
  }

  /// Checks the certificate of a client, or of a member that connects as a client.
  ///
  /// @return when the certificate expires
  /// @throws CertificateException if the certificate is rejected
  public Instant admit(SSLSession session) throws CertificateException {
    X509Certificate[] chain;
    try {
      chain = (X509Certificate[]) session.getPeerCertificates();
    } catch (SSLPeerUnverifiedException e) {
      throw new CertificateException("the client presented no certificate", e);
    }
    Peer holder = Client.holder(chain[0]);
    memberTrust.checkCertificate(chain, holder, List.of(CLIENT_PURPOSE));
    memberTrust.checkName(chain[0], holder);
    return chain[0].getNotAfter().toInstant();
  }

  /// Returns the name in the certificate of a client, or of a member that connects as a client, or
  /// empty if it presented no certificate. Trust the name only after [#admit] has succeeded.
  ///
  /// @throws CertificateException if the certificate has no valid name
  public static Optional<String> clientName(SSLSession session) throws CertificateException {
    try {
      return Optional.of(Client.holder((X509Certificate) session.getPeerCertificates()[0]).name());
    } catch (SSLPeerUnverifiedException _) {
      return Optional.empty();
    }
  }

  /// Returns the identity of the node at the other end.
  ///
  /// @throws SSLPeerUnverifiedException if it presented no certificate
  public static Peer peer(SSLSession session) throws SSLPeerUnverifiedException {
    try {
      return Peer.of((X509Certificate) session.getPeerCertificates()[0]);
    } catch (CertificateException e) {
      throw new SSLPeerUnverifiedException(e.getMessage());
    }
  }

  /// Returns why the peer's certificate is rejected, or an empty string if it is accepted. The
  /// result is also empty if the peer presented no certificate, because such a peer has no
  /// privileges to lose.
  public String distrust(SSLSession session) {
    try {
      return distrust((X509Certificate[]) session.getPeerCertificates());
    } catch (SSLPeerUnverifiedException _) {
      return "";
    }
  }

  /// Returns why members would reject a node with these certificates, or an empty string if they
  /// would accept it.
  ///
  /// @param chain the certificate chain, starting with the node's own certificate
  public String distrust(X509Certificate... chain) {
    try {
      memberTrust.check(chain);
      return "";
    } catch (CertificateException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /// Returns what is wrong with a certificate chain, or an empty string if it is valid. A node uses
  /// this to check its own certificate.
  ///
  /// Unlike [#distrust(X509Certificate...)], this ignores whether the node's name is revoked. A
  /// revoked node receives no updates, so its copy of the revocations would still list its name
  /// after the cluster has readmitted it.
  public String defect(X509Certificate... chain) {
    try {
      memberTrust.checkCertificate(chain);
      return ""; // The certificate is valid.
    } catch (CertificateException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /// Returns why a cluster's members would reject a node with these credentials, or an empty string
  /// if they would accept it.
  public static String distrust(Credentials credentials, String cluster) {
    return new Tls(credentials, credentials.secrets(), cluster)
        .distrust(credentials.chain().toArray(new X509Certificate[0]));
  }

  /// Returns a certificate's serial number in hexadecimal.
  public static String serial(X509Certificate certificate) {
    return certificate.getSerialNumber().toString(HEXADECIMAL);
  }

  /// Presents the node's only certificate. It avoids a `KeyStore`, which would encrypt the key with
  /// a slow password hash.
  private static final class NodeKeyManager extends X509ExtendedKeyManager {
    private static final String ALIAS = "node";

    private final Credentials credentials;

    NodeKeyManager(Credentials credentials) {
      this.credentials = credentials;
    }

    @Override
    public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
      return ALIAS;
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
        String type, Principal[] issuers, SSLEngine engine) {
      return type.equals(credentials.key().getAlgorithm()) ? ALIAS : null;
    }

    @Override
    public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
      return ALIAS;
    }

    @Override
    public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
      return ALIAS;
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
      return new String[] {ALIAS};
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
      return new String[] {ALIAS};
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      return credentials.chain().toArray(new X509Certificate[0]);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      return credentials.key();
    }
  }

  /// Accepts unrevoked certificates that a trusted authority has issued to nodes of this cluster.
  /// Each error message states the problem first, and then names the node.
  private final class MemberTrust extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager authorities;
    private final Revocations revocations;

    MemberTrust(X509ExtendedTrustManager authorities, Revocations revocations) {
      this.authorities = authorities;
      this.revocations = revocations;
    }

    /// Checks a member's certificate and name. A node uses the same certificate as client and as
    /// server, so both ends of a connection make the same checks.
    void check(X509Certificate[] chain) throws CertificateException {
      checkCertificate(chain);
      checkName(chain[0], Peer.of(chain[0]));
    }

    void checkName(X509Certificate leaf, Peer peer) throws CertificateException {
      String reason = revocations.refusal(peer.name(), serial(leaf), issuedAt(leaf, peer));
      if (!reason.isEmpty()) {
        throw refused(REVOKED, peer, "with serial number " + serial(leaf) + ", " + reason);
      }
    }

    void checkCertificate(X509Certificate[] chain) throws CertificateException {
      checkCertificate(chain, Peer.of(chain[0]), PURPOSES);
    }

    void checkCertificate(X509Certificate[] chain, Peer peer, List<String> needed)
        throws CertificateException {
      X509Certificate leaf = chain[0];
      Instant now = Instant.now();
      Instant notBefore = leaf.getNotBefore().toInstant();
      Instant notAfter = leaf.getNotAfter().toInstant();
      if (now.isAfter(notAfter)) {
        throw refused("the certificate has expired", peer, "at " + notAfter);
      }
      if (now.isBefore(notBefore)) {
        throw refused(
            "the certificate is not valid yet, or a clock is wrong",
            peer,
            "begins at " + notBefore);
      }
      // Check for a permanent revocation, which readmitting the node's name cannot undo.
      if (revocations.isFinal(serial(leaf), peer.id(), issuedAt(leaf, peer))) {
        throw refused(REVOKED, peer, "with serial number " + serial(leaf));
      }
      if (!peer.cluster().isEmpty() && !peer.cluster().equals(cluster)) {
        throw refused("the certificate is for another cluster", peer, "for " + peer.cluster());
      }
      List<String> purposes = leaf.getExtendedKeyUsage();
      if (purposes != null && !purposes.contains(ANY_PURPOSE) && !purposes.containsAll(needed)) {
        String roles = needed.equals(PURPOSES) ? "both servers and clients" : "clients";
        throw refused("the certificate is not for " + roles, peer, "");
      }
      try {
        authorities.checkClientTrusted(chain, "UNKNOWN");
      } catch (CertificateException e) {
        throw refused(
            "the certificate is not from a trusted authority",
            peer,
            "by " + leaf.getIssuerX500Principal().getName() + " (" + rootMessage(e) + ")");
      }
    }

    /// Returns when a certificate was issued. Authorities backdate the start of a certificate's
    /// validity. The built-in authority does so by a known amount, which can be undone. For an
    /// external authority the amount is unknown, so this returns the start of validity.
    private static String issuedAt(X509Certificate leaf, Peer peer) {
      boolean builtInAuthority = !peer.cluster().isEmpty();
      return (builtInAuthority ? Authority.issuedAt(leaf) : leaf.getNotBefore().toInstant())
          .toString();
    }

    private static CertificateException refused(String reason, Peer peer, String details) {
      return new CertificateException((reason + ": " + peer.name() + " " + details).strip());
    }

    private static @Nullable String rootMessage(Throwable failure) {
      Throwable cause = failure.getCause();
      return cause == null ? failure.getMessage() : rootMessage(cause);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      check(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return authorities.getAcceptedIssuers();
    }
  }
}
