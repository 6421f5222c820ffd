package dev.dcore.io.internal.security;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.identity.Crypto;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A node's TLS identity and its cluster's secrets, stored in a directory that only its user can
/// open.
///
/// ```text
/// node.pem            the node's certificate, then those of its authority
/// node-key.pem        its private key
/// authority.pem       certificates of the authorities that it trusts
/// authority-key.pem   only on nodes that issue certificates
/// secrets             the secrets that all members share: see Secrets
/// ```
///
/// Kubernetes's names `tls.crt`, `tls.key` and `ca.crt` are also accepted. Immutable.
///
/// @param chain the certificate chain, starting with the node's
/// @param trusted the certificates of the trusted authorities
/// @param secrets the cluster's secrets, or [Secrets#NONE] if they are not known yet
public record Credentials(
    List<X509Certificate> chain,
    PrivateKey key,
    List<X509Certificate> trusted,
    Secrets secrets,
    Peer node) {
  /// The name of the credentials directory within a node's data directory.
  public static final String DIRECTORY = "credentials";

  static final String CERTIFICATE = "node.pem";
  static final String KEY = "node-key.pem";
  static final String SECRETS = "secrets";

  private static final List<String> CERTIFICATES = List.of(CERTIFICATE, "tls.crt");
  private static final List<String> KEYS = List.of(KEY, "tls.key");
  private static final List<String> AUTHORITIES = List.of(Authority.CERTIFICATE, "ca.crt");
  private static final int LINE_LENGTH = 76;

  /// Returns the host names and addresses that the node's certificate lists for the admin API.
  /// Loopback is omitted.
  public List<String> hosts() {
    return Peer.hosts(chain.getFirst());
  }

  /// Returns whether the node's certificate chain ends with the given authority.
  ///
  /// @param authority the authority's certificate as PEM
  public boolean isSignedBy(String authority) throws IOException {
    return Pem.certificates(authority).contains(chain.getLast());
  }

  /// Whether a directory has the certificate of a node.
  public static boolean areIn(Path directory) {
    return CERTIFICATES.stream().anyMatch(name -> Files.exists(directory.resolve(name)));
  }

  /// Checks that a directory with a private key also has a certificate. Otherwise a node whose
  /// certificate file was deleted would silently start without encryption.
  ///
  /// @throws IOException if the directory has a private key but no certificate
  public static void requireNoneLost(Path directory) throws IOException {
    if (KEYS.stream().anyMatch(name -> Files.exists(directory.resolve(name)))) {
      Path _ = findFile(directory, CERTIFICATES);
    }
  }

  /// Loads the credentials in a directory.
  ///
  /// @throws IOException if a file is missing or invalid. The message names the file and the
  ///   problem
  public static Credentials load(Path directory) throws IOException {
    Path file = findFile(directory, CERTIFICATES);
    List<X509Certificate> chain = Pem.certificates(file);
    PublicKey publicKey = chain.getFirst().getPublicKey();
    PrivateKey key =
        Pem.privateKeys(findFile(directory, KEYS)).stream()
            .filter(each -> Authority.isPair(publicKey, each))
            .findFirst()
            .orElseThrow(
                () ->
                    new IOException(
                        "the private key in " + directory + " does not belong to " + file));
    List<X509Certificate> trusted = Pem.certificates(findFile(directory, AUTHORITIES));
    try {
      return new Credentials(chain, key, trusted, secrets(directory), Peer.of(chain.getFirst()));
    } catch (CertificateParsingException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  /// Like [#load], but returns these credentials if the directory's certificates and key are still
  /// the same. That saves a signature, and decoding the secrets, which grow with the cluster.
  public Credentials reload(Path directory) throws IOException {
    boolean unchanged =
        Pem.certificates(findFile(directory, CERTIFICATES)).equals(chain)
            && Pem.privateKeys(findFile(directory, KEYS)).contains(key)
            && Pem.certificates(findFile(directory, AUTHORITIES)).equals(trusted);
    return unchanged ? this : load(directory);
  }

  private static Path findFile(Path directory, List<String> names) throws IOException {
    for (String name : names) {
      if (Files.exists(directory.resolve(name))) {
        return directory.resolve(name);
      }
    }
    throw new IOException(directory + " lacks the file " + names.getFirst());
  }

  /// Reads this directory's copy of the cluster's secrets.
  public static Secrets secrets(Path directory) throws IOException {
    Path file = directory.resolve(SECRETS);
    if (!Files.exists(file)) {
      return Secrets.NONE;
    }
    try {
      return Secrets.decode(Base64.getMimeDecoder().decode(Files.readAllBytes(file)));
    } catch (IllegalArgumentException | MalformedFrame e) {
      throw new IOException(
          file + " is damaged: delete it, and the node will fetch it from the other members", e);
    }
  }

  /// Saves the cluster's secrets in the directory.
  public static void keep(Path directory, Secrets secrets) throws IOException {
    String text =
        Base64.getMimeEncoder(LINE_LENGTH, "\n".getBytes(StandardCharsets.US_ASCII))
            .encodeToString(secrets.encode());
    PrivateFiles.replace(directory.resolve(SECRETS), text + "\n");
  }

  /// Creates a new cluster's certificate authority, and its first key for encrypting datagrams.
  ///
  /// @throws IOException if the directory already has an authority, or cannot be written
  public static void makeAuthority(Path directory, String cluster) throws IOException {
    if (!Authority.isIn(directory)) {
      PrivateFiles.createDirectories(directory);
      keep(directory, Secrets.NONE.with(firstKey(), NodeId.NONE));
    }
    Authority _ = Authority.create(directory, cluster);
  }

  /// Returns the [Secrets] entries that give a cluster its first datagram key.
  public static SortedMap<String, byte[]> firstKey() {
    SortedMap<String, byte[]> first = new TreeMap<>();
    first.put(Secrets.key(1), newKey());
    first.put(Secrets.KEY, "1".getBytes(StandardCharsets.UTF_8));
    return first;
  }

  /// Generates a key for encrypting datagrams.
  public static byte[] newKey() {
    byte[] key = new byte[Crypto.KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return key;
  }

  /// Issues a certificate and writes a node's credentials.
  ///
  /// @param authority the authority's directory, whose secrets are copied too
  /// @param hosts as in [Authority#issue]
  /// @param directory the node's credentials directory, which is created if necessary
  public static void issue(Path authority, Peer node, List<String> hosts, Path directory)
      throws IOException {
    KeyPair keys = Authority.newKeys();
    Authority issuer = Authority.load(authority);
    X509Certificate certificate = issuer.issue(node, keys.getPublic(), hosts, Authority.VALID);
    List<X509Certificate> trusted = issuer.trusted(authority);
    write(
        directory,
        List.of(certificate, issuer.certificate()),
        keys.getPrivate(),
        trusted,
        secrets(authority));
  }

  /// Adds an authority to those that a node trusts.
  ///
  /// @param authority the authority's certificate as PEM
  public static void trustAlso(Path directory, String authority) throws IOException {
    List<X509Certificate> roots = new ArrayList<>(load(directory).trusted());
    Pem.certificates(authority).stream().filter(each -> !roots.contains(each)).forEach(roots::add);
    PrivateFiles.replace(directory.resolve(Authority.CERTIFICATE), Pem.of(roots));
  }

  /// Replaces all trusted authorities in a credentials directory with the given one.
  ///
  /// @param authority the authority's certificate as PEM
  public static void trustOnly(Path directory, String authority) throws IOException {
    PrivateFiles.replace(
        directory.resolve(Authority.CERTIFICATE), Pem.of(Pem.certificates(authority)));
  }

  /// Writes credentials in a crash-safe order. Replacing the certificate is the commit point. Until
  /// then the previous certificate is in use, so the key file temporarily holds both keys.
  static void write(
      Path directory,
      List<X509Certificate> chain,
      PrivateKey key,
      List<X509Certificate> trusted,
      Secrets secrets)
      throws IOException {
    PrivateFiles.createDirectories(directory);
    if (!secrets.equals(Secrets.NONE)) {
      keep(directory, secrets);
    }
    PrivateFiles.replace(directory.resolve(Authority.CERTIFICATE), Pem.of(trusted));
    Path keys = directory.resolve(KEY);
    String previousKeys = Files.exists(keys) ? Files.readString(keys) : "";
    PrivateFiles.replace(keys, Pem.of(key) + previousKeys);
    PrivateFiles.replace(directory.resolve(CERTIFICATE), Pem.of(chain));
    PrivateFiles.replace(keys, Pem.of(key));
  }
}
