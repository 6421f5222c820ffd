package dev.dcore.io.internal.security;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.identity.Keyring;
import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.RecordCodec;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.MacSpi;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;
import org.slf4j.LoggerFactory;

/// The protocol by which a new node gets its [Credentials]. It sends a [JoinToken] and its public
/// key to any member, and receives a certificate, the trusted authorities and the cluster's
/// secrets.
///
/// Both messages use a TLS connection to the member's port, on which only the member presents a
/// certificate. Each is a four-byte length followed by a record.
public final class Enrolment {
  /// The largest message: enough for several certificates and the secrets of a large cluster.
  public static final int BYTES_MAX = 1 << 20;

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String HMAC_ALGORITHM = "HmacSHA256";

  /// A request for a certificate.
  ///
  /// @param token the join token's id and secret, separated by a space. A node that is already a
  ///   member sends a proof of membership instead; see [#proved]
  /// @param key the node's public key, in X.509 encoding
  /// @param hosts the node's host names and addresses, separated by spaces
  public record Request(
      String token, String cluster, String name, NodeId id, byte[] key, String hosts) {
    public static final RecordCodec<Request> CODEC =
        RecordCodec.plain("request for a certificate", Request.class);
  }

  /// The response to a [Request].
  ///
  /// @param refusal why no certificate was issued, or empty
  /// @param chain the certificate chain as PEM, starting with the node's
  /// @param trusted the certificates of the trusted authorities, as PEM
  /// @param secrets the cluster's encoded [Secrets]
  public record Reply(String refusal, String chain, String trusted, byte[] secrets) {
    public static final RecordCodec<Reply> CODEC = RecordCodec.plain("certificate", Reply.class);

    /// Returns a copy of this reply with the given secrets. A refusal is returned unchanged.
    public Reply with(Secrets newSecrets) {
      return refusal.isEmpty() ? new Reply("", chain, trusted, newSecrets.encode()) : this;
    }

    /// The serial number of the node's certificate.
    public String serial() throws IOException {
      return Tls.serial(Pem.certificates(chain).getFirst());
    }

    public static Reply refused(String reason) {
      return new Reply(reason, "", "", new byte[0]);
    }
  }

  private Enrolment() {}

  // ------------------------------------------------------------------------ the joining node's
  // side

  /// Gets credentials from a member.
  ///
  /// @param destination the directory to write them to
  /// @throws IOException if the member is unreachable or refuses, or a file cannot be written
  public static void enrol(
      Address member, JoinToken token, Peer node, List<String> hosts, Path destination)
      throws IOException {
    enrol(member, token, node, hosts, destination, Instant.MIN);
  }

  /// Enrols again if the cluster's certificate authority was replaced while the node was offline.
  ///
  /// If the token's authority is older than the node's current one, the node keeps its credentials.
  /// The node may still be configured with its original token, and must not go back to an authority
  /// that was replaced after a compromise.
  ///
  /// @param members supplies the members to ask; called only if the token's authority differs from
  ///   the node's
  public static void followAuthority(
      Supplier<List<Address>> members, JoinToken token, List<String> hosts, Path directory)
      throws IOException {
    Credentials current = Credentials.load(directory);
    X509Certificate authority = current.chain().getLast();
    if (current.node().cluster().isEmpty()
        || JoinToken.fingerprint(authority).equals(token.authority())) {
      return;
    }
    for (Address member : members.get()) {
      try {
        enrol(
            member, token, current.node(), hosts, directory, authority.getNotBefore().toInstant());
        return;
      } catch (IOException e) {
        // The logger is not a static field, because every CLI command loads this class and would
        // then pay for initialising logging.
        LoggerFactory.getLogger(Enrolment.class)
            .info("The join token does not replace this node's certificate: {}", e.getMessage());
      }
    }
  }

  /// Gets credentials from a member, but rejects a certificate authority whose validity began
  /// before `earliest`.
  private static void enrol(
      Address member,
      JoinToken token,
      Peer node,
      List<String> hosts,
      Path destination,
      Instant earliest)
      throws IOException {
    KeyPair keys = Authority.newKeys();
    Request request =
        new Request(
            token.id() + " " + token.secret(),
            node.cluster(),
            node.name(),
            node.id(),
            keys.getPublic().getEncoded(),
            String.join(" ", hosts));
    Reply reply = ask(member, new PinnedAuthority(token.authority(), earliest), request);
    if (reply.refusal().isEmpty()) {
      // If this node holds the key of an authority that is no longer trusted, stop signing with it.
      Authority.retireUnless(Pem.certificates(reply.trusted()), destination);
    }
    accept(reply, keys, destination);
  }

  /// Writes the credentials from a reply to the directory `destination`. Throws if the member
  /// refused the request.
  public static void accept(Reply reply, KeyPair keys, Path destination) throws IOException {
    if (!reply.refusal().isEmpty()) {
      throw new IOException(reply.refusal());
    }
    try {
      Credentials.write(
          destination,
          Pem.certificates(reply.chain()),
          keys.getPrivate(),
          Pem.certificates(reply.trusted()),
          Secrets.decode(reply.secrets()));
    } catch (MalformedFrame e) {
      throw new IOException("the member's answer is damaged: " + e.reason(), e);
    }
  }

  private static Reply ask(Address member, PinnedAuthority trusted, Request request)
      throws IOException {
    int timeout = (int) TIMEOUT.toMillis();
    try (Socket plain = new Socket()) {
      plain.connect(new InetSocketAddress(member.host(), member.port()), timeout);
      plain.setSoTimeout(timeout);
      SSLContext context = Tls.client(trusted);
      try (SSLSocket socket =
          (SSLSocket)
              context.getSocketFactory().createSocket(plain, member.host(), member.port(), false)) {
        byte[] payload = Request.CODEC.encode(request);
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(payload.length + Integer.BYTES);
        out.write(payload);
        out.flush();
        DataInputStream in = new DataInputStream(socket.getInputStream());
        int length = in.readInt() - Integer.BYTES;
        if (length < 0 || length > BYTES_MAX) {
          throw new IOException("its reply is invalid; it may not be a member with credentials");
        }
        return Reply.CODEC.decode(in.readNBytes(length));
      }
    } catch (IOException | GeneralSecurityException | MalformedFrame e) {
      throw new IOException(
          "the member " + member + " did not issue a certificate: " + describe(e), e);
    }
  }

  private static String describe(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof CertificateException && each.getMessage() != null) {
        return each.getMessage();
      }
    }
    return switch (failure) {
      case UnknownHostException _ -> "its host name is not known";
      case EOFException _ -> "it closed the connection";
      default -> String.valueOf(failure.getMessage());
    };
  }

  /// Trusts only the certificate authority whose fingerprint is in the join token.
  private record PinnedAuthority(String fingerprint, Instant earliest) implements X509TrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      X509Certificate authority = chain[chain.length - 1];
      if (!JoinToken.fingerprint(authority).equals(fingerprint)) {
        throw new CertificateException("the join token is for another cluster");
      }
      if (authority.getNotBefore().toInstant().isBefore(earliest)) {
        throw new CertificateException("the join token is from an earlier authority");
      }
      try {
        Tls.authorities(List.of(authority)).checkServerTrusted(chain, type);
      } catch (GeneralSecurityException | IOException e) {
        throw new CertificateException("the member's own certificate is not valid", e);
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("this trust manager checks only servers");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }

  // ------------------------------------------------------------------------------ the member's
  // side

  /// Returns a copy of the request with a proof of membership in place of the join token. The proof
  /// is an HMAC keyed with the cluster's datagram encryption key, which only members know. Checking
  /// the sender's identity would not be enough, because a non-member can use a member's admin API
  /// to send messages that appear to come from that member.
  public static Request proved(Request request, Secrets secrets) {
    return new Request(
        proof(secrets, request.key()),
        request.cluster(),
        request.name(),
        request.id(),
        request.key(),
        request.hosts());
  }

  /// Whether a request has a valid proof from [#proved].
  public static boolean isOfMember(Request request, Secrets secrets) {
    return isProof(request.token(), secrets, request.key());
  }

  /// Returns a proof that a member sent these bytes, or an empty string if the cluster has no key
  /// yet.
  public static String proof(Secrets secrets, byte[] payload) {
    Keyring keyring = secrets.keyring(Protection.COMPLETE);
    byte[] sharedKey = keyring.keys().get(keyring.used());
    return sharedKey == null ? "" : proof(sharedKey, payload);
  }

  /// Whether a member made this proof for these bytes.
  public static boolean isProof(String proof, Secrets secrets, byte[] payload) {
    return secrets.keyring(Protection.COMPLETE).keys().values().stream()
        .anyMatch(
            sharedKey ->
                MessageDigest.isEqual(Bytes.utf8(proof(sharedKey, payload)), Bytes.utf8(proof)));
  }

  /// The HMAC-SHA256 of these bytes, in hexadecimal digits.
  public static String proof(byte[] sharedKey, byte[] payload) {
    try {
      Mac mac = newMac();
      mac.init(new SecretKeySpec(sharedKey, HMAC_ALGORITHM));
      return HexFormat.of().formatHex(mac.doFinal(payload));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support " + HMAC_ALGORITHM, e);
    }
  }

  /// Takes the JDK's HMAC straight from its provider. The first call of `Mac.getInstance` opens
  /// every jar on the class path, which would take a quarter of a command's time.
  private static Mac newMac() throws GeneralSecurityException {
    Provider jdk = Security.getProvider("SunJCE");
    Provider.Service hmac = jdk == null ? null : jdk.getService("Mac", HMAC_ALGORITHM);
    return hmac == null
        ? Mac.getInstance(HMAC_ALGORITHM)
        : new Mac((MacSpi) hmac.newInstance(null), jdk, HMAC_ALGORITHM) {};
  }

  /// Returns why a request's join token is rejected, or an empty string if it is valid.
  public static String refusal(Request request, Secrets secrets) {
    String[] token = request.token().split(" ", -1);
    if (token.length != 2 || !token[1].matches("([0-9a-f]{2})+")) {
      return "there is no join token in the request";
    }
    try {
      JoinToken.check(token[1], secrets.text(JoinToken.ABOUT + token[0]));
      return "";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /// Signs a certificate, on a node that has the authority's key.
  ///
  /// @param secrets the cluster's secrets, to include in the reply
  /// @throws IOException if the authority cannot sign, or the request has an invalid name, host or
  ///   key
  public static Reply issue(Path authority, Request request, Secrets secrets) throws IOException {
    Authority issuer = Authority.load(authority);
    Peer node = node(request);
    List<String> hosts =
        Arrays.stream(request.hosts().split(" ")).filter(each -> !each.isEmpty()).toList();
    X509Certificate certificate = issuer.issue(node, key(request.key()), hosts, Authority.VALID);
    return new Reply(
        "",
        Pem.of(List.of(certificate, issuer.certificate())),
        Pem.of(issuer.trusted(authority)),
        secrets.encode());
  }

  /// Validates the requested identity. An unchecked name could embed another member's name and id,
  /// and a certificate without an id would be valid for any node.
  private static Peer node(Request request) throws IOException {
    if (request.id().equals(NodeId.NONE)) {
      throw new IOException("the request does not identify a node");
    }
    try {
      return new Peer(
          MemberName.require("a cluster's label", request.cluster()),
          MemberName.require("a member's name", request.name()),
          request.id());
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static PublicKey key(byte[] encoded) throws IOException {
    for (String algorithm : List.of("EC", "RSA", "Ed25519")) {
      try {
        return KeyFactory.getInstance(algorithm).generatePublic(new X509EncodedKeySpec(encoded));
      } catch (InvalidKeySpecException _) {
        // Try the next algorithm.
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("this JVM does not support " + algorithm, e);
      }
    }
    throw new IOException("the request has no usable public key");
  }
}
