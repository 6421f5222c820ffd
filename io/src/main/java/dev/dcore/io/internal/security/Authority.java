package dev.dcore.io.internal.security;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// A cluster's built-in certificate authority, which signs the certificates of nodes and clients.
public final class Authority {
  /// The file with the certificates of the trusted authorities.
  public static final String CERTIFICATE = "authority.pem";

  /// The file with an authority's private key.
  public static final String KEY = "authority-key.pem";

  private static final String NAME_SUFFIX = " authority";

  /// The lifetime of a certificate. A node renews its certificate after two thirds of this.
  public static final Duration VALID = Duration.ofDays(365);

  private static final Duration AUTHORITY_VALID = Duration.ofDays(3650);

  /// How far a certificate's start of validity is set into the past, so that peers with slow clocks
  /// accept it. A clock is off by hours if its machine mistakes local time for UTC.
  static final Duration BACKDATING = Duration.ofDays(1);

  /// The object identifier of the subject key identifier (RFC 5280, 4.2.1.2).
  static final String KEY_IDENTIFIER = "2.5.29.14";

  private final X509Certificate certificate;
  private final PrivateKey key;

  private Authority(X509Certificate certificate, PrivateKey key) {
    this.certificate = certificate;
    this.key = key;
  }

  /// Creates an authority in a directory.
  ///
  /// @throws IOException if the directory already has one, or cannot be written
  public static Authority create(Path directory, String cluster) throws IOException {
    if (isIn(directory)) {
      throw new IOException(directory + " already has an authority");
    }
    Authority authority = generate(cluster);
    PrivateFiles.createDirectories(directory);
    // Write the key last, because its presence marks the authority as complete.
    PrivateFiles.replace(directory.resolve(CERTIFICATE), Pem.of(List.of(authority.certificate)));
    PrivateFiles.replace(directory.resolve(KEY), Pem.of(authority.key));
    return authority;
  }

  /// Creates an authority in memory.
  public static Authority generate(String cluster) throws IOException {
    KeyPair pair = newKeys();
    Instant expiry = Instant.now().plus(AUTHORITY_VALID);
    return new Authority(Signer.root(cluster + NAME_SUFFIX, pair, expiry), pair.getPrivate());
  }

  /// Whether a directory has the key of an authority.
  public static boolean isIn(Path directory) {
    return Files.exists(directory.resolve(KEY));
  }

  /// Loads the authority in a directory.
  ///
  /// @throws IOException if its key or certificate is missing or invalid
  public static Authority load(Path directory) throws IOException {
    PrivateKey key = Pem.privateKeys(directory.resolve(KEY)).getFirst();
    // The file may list several trusted authorities: find the one that matches the key.
    for (X509Certificate each : Pem.certificates(directory.resolve(CERTIFICATE))) {
      if (isPair(each.getPublicKey(), key)) {
        return new Authority(original(each, directory), key);
      }
    }
    throw new IOException(
        "no certificate in " + directory.resolve(CERTIFICATE) + " matches the authority's key");
  }

  /// Returns the root certificate as it was first issued, even if [#trusted] has re-signed it
  /// since. A join token contains the hash of the original root, so every node's chain must keep
  /// ending with that exact certificate.
  private static X509Certificate original(X509Certificate trusted, Path directory) {
    try {
      X509Certificate last = Pem.certificates(directory.resolve(Credentials.CERTIFICATE)).getLast();
      return last.getPublicKey().equals(trusted.getPublicKey()) && lacksKeyIdentifier(last)
          ? last
          : trusted;
    } catch (IOException _) {
      return trusted; // The directory has no node certificate yet.
    }
  }

  /// Returns the roots that this authority's nodes should trust. A stored root may lack a key
  /// identifier, which strict verifiers reject. Such a root is re-signed with the same name, key
  /// and expiry.
  List<X509Certificate> trusted(Path directory) throws IOException {
    List<X509Certificate> roots = new ArrayList<>();
    for (X509Certificate each : Pem.certificates(directory.resolve(CERTIFICATE))) {
      boolean outdated =
          each.getPublicKey().equals(certificate.getPublicKey()) && lacksKeyIdentifier(each);
      roots.add(outdated ? new Signer(each, key).reissueRoot() : each);
    }
    return roots;
  }

  /// Whether this is a root that [#create] made without a key identifier.
  private static boolean lacksKeyIdentifier(X509Certificate root) {
    return root.getExtensionValue(KEY_IDENTIFIER) == null
        && root.getSubjectX500Principal().equals(root.getIssuerX500Principal())
        && root.getSubjectX500Principal().getName().endsWith(NAME_SUFFIX);
  }

  /// Deletes the authority's key from a directory, if it is there.
  public static void removeFrom(Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve(KEY));
  }

  /// Stops the node from signing with an authority that is no longer trusted. If the authority key
  /// in the directory matches none of the `trusted` certificates, its file is renamed.
  public static void retireUnless(List<X509Certificate> trusted, Path directory)
      throws IOException {
    if (isIn(directory)) {
      Path file = directory.resolve(KEY);
      PrivateKey key = Pem.privateKeys(file).getFirst();
      if (trusted.stream().noneMatch(each -> isPair(each.getPublicKey(), key))) {
        PrivateFiles.move(file, directory.resolve("replaced-" + KEY));
      }
    }
  }

  /// The authority's certificate as PEM.
  public String pem() {
    return Pem.of(List.of(certificate));
  }

  /// The authority's certificate and its private key as PEM, for [#parse]. Keep it secret.
  public String pemWithKey() {
    return pem() + Pem.of(key);
  }

  /// Parses the output of [#pemWithKey].
  ///
  /// @throws IOException if the text has no matching key and certificate
  public static Authority parse(String pem) throws IOException {
    PrivateKey key = Pem.privateKeys(pem).getFirst();
    for (X509Certificate each : Pem.certificates(pem)) {
      if (isPair(each.getPublicKey(), key)) {
        return new Authority(each, key);
      }
    }
    throw new IOException("no certificate matches the private key");
  }

  /// Returns the name of the [Secrets] entry that revokes a replaced authority.
  public static String revocation(X509Certificate authority) {
    return Secrets.REVOKED + "authority/" + JoinToken.hash(authority.getPublicKey().getEncoded());
  }

  /// Returns the label of this authority's cluster, or an empty string for an external authority.
  public String cluster() {
    String name = Peer.commonName(certificate);
    return name.endsWith(NAME_SUFFIX)
        ? name.substring(0, name.length() - NAME_SUFFIX.length())
        : "";
  }

  /// Returns the authority's own certificate.
  public X509Certificate certificate() {
    return certificate;
  }

  /// Copies the private key to a node's credentials directory, so that the node can sign too.
  public void copyTo(Path credentials) throws IOException {
    PrivateFiles.createDirectories(credentials);
    PrivateFiles.replace(credentials.resolve(KEY), Pem.of(key));
  }

  /// Issues a node's certificate for the given public key.
  ///
  /// @param hosts additional host names and addresses of the node's admin API
  public X509Certificate issue(
      Peer node, PublicKey publicKey, List<String> hosts, Duration lifetime) throws IOException {
    return new Signer(certificate, key).issue(node, publicKey, hosts, lifetime);
  }

  X509Certificate issue(Client client, PublicKey publicKey, Duration lifetime) throws IOException {
    return new Signer(certificate, key).issue(client, publicKey, lifetime);
  }

  /// Returns when a built-in authority signed a certificate, by undoing the backdating.
  static Instant issuedAt(X509Certificate certificate) {
    return certificate.getNotBefore().toInstant().plus(BACKDATING);
  }

  /// Generates a P-256 key pair for a certificate.
  public static KeyPair newKeys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support the curve P-256", e);
    }
  }

  static String algorithm(PrivateKey key) {
    return switch (key.getAlgorithm()) {
      case "EC", "ECDSA" -> "SHA256withECDSA";
      case "RSA" -> "SHA256withRSA";
      case "EdDSA" -> "Ed25519";
      default -> key.getAlgorithm();
    };
  }

  /// Whether the public key matches the private key.
  static boolean isPair(PublicKey publicKey, PrivateKey privateKey) {
    try {
      byte[] text = {1};
      Signature signature = Signature.getInstance(algorithm(privateKey));
      signature.initSign(privateKey);
      signature.update(text);
      byte[] signed = signature.sign();
      signature.initVerify(publicKey);
      signature.update(text);
      return signature.verify(signed);
    } catch (GeneralSecurityException _) {
      return false; // The keys use different algorithms.
    }
  }
}
