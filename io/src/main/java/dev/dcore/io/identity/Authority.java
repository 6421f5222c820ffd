package dev.dcore.io.identity;

import dev.dcore.io.persistence.PrivateFiles;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.secrets.Secrets;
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

/// A small authority for clusters: it signs the certificates of nodes and of clients.
@Internal
public final class Authority {
  /// The file with the certificates of the trusted authorities.
  public static final String CERTIFICATE = "authority.pem";

  /// The file with an authority's private key.
  public static final String KEY = "authority-key.pem";

  private static final String NAME_SUFFIX = " authority";

  /// Nodes renew theirs after two thirds of it.
  public static final Duration VALID = Duration.ofDays(365);

  private static final Duration AUTHORITY_VALID = Duration.ofDays(3650);

  /// Clocks of machines differ: by hours where one takes the local time for the world's.
  static final Duration EARLIER = Duration.ofDays(1);

  /// The object identifier of the subject key identifier (RFC 5280, 4.2.1.2).
  static final String KEY_IDENTIFIER = "2.5.29.14";

  private final X509Certificate certificate;
  private final PrivateKey key;

  private Authority(X509Certificate certificate, PrivateKey key) {
    this.certificate = certificate;
    this.key = key;
  }

  /// Makes an authority, in a directory that has none.
  ///
  /// @throws IOException in one sentence
  public static Authority create(Path directory, String cluster) throws IOException {
    if (isIn(directory)) {
      throw new IOException(directory + " has an authority already");
    }
    Authority made = generate(cluster);
    PrivateFiles.createDirectories(directory);
    // The key last: a directory has an authority when that is there.
    PrivateFiles.replace(directory.resolve(CERTIFICATE), Pem.of(List.of(made.certificate)));
    PrivateFiles.replace(directory.resolve(KEY), Pem.of(made.key));
    return made;
  }

  /// Makes an authority that is in no directory yet.
  public static Authority generate(String cluster) throws IOException {
    KeyPair pair = newKeys();
    Instant ends = Instant.now().plus(AUTHORITY_VALID);
    return new Authority(Signer.root(cluster + NAME_SUFFIX, pair, ends), pair.getPrivate());
  }

  /// Whether a directory has the key of an authority.
  public static boolean isIn(Path directory) {
    return Files.exists(directory.resolve(KEY));
  }

  /// @throws IOException in one sentence
  public static Authority load(Path directory) throws IOException {
    PrivateKey key = Pem.privateKeys(directory.resolve(KEY)).getFirst();
    // Of several that are trusted, the one of this key.
    for (X509Certificate each : Pem.certificates(directory.resolve(CERTIFICATE))) {
      if (isPair(each.getPublicKey(), key)) {
        return new Authority(original(each, directory), key);
      }
    }
    throw new IOException(
        "no certificate in " + directory.resolve(CERTIFICATE) + " belongs to the key beside it");
  }

  /// Join tokens name the last certificate of a node's chain, so all chains end with the same one,
  /// also where [#trusted] has replaced it.
  private static X509Certificate original(X509Certificate trusted, Path directory) {
    try {
      X509Certificate last = Pem.certificates(directory.resolve(Credentials.CERTIFICATE)).getLast();
      return last.getPublicKey().equals(trusted.getPublicKey()) && lacksKeyIdentifier(last)
          ? last
          : trusted;
    } catch (IOException _) {
      return trusted; // No node has this directory, or it is about to get a certificate.
    }
  }

  /// The authorities that the nodes of this one trust. Strict verifiers refuse a root without a key
  /// identifier, as 0.2 made them: such a root is signed again, with its name, key and expiry.
  List<X509Certificate> trusted(Path directory) throws IOException {
    List<X509Certificate> all = new ArrayList<>();
    for (X509Certificate each : Pem.certificates(directory.resolve(CERTIFICATE))) {
      boolean outdated =
          each.getPublicKey().equals(certificate.getPublicKey()) && lacksKeyIdentifier(each);
      all.add(outdated ? new Signer(each, key).rootAgain() : each);
    }
    return all;
  }

  /// Whether it is a root that [#create] made without one.
  private static boolean lacksKeyIdentifier(X509Certificate root) {
    return root.getExtensionValue(KEY_IDENTIFIER) == null
        && root.getSubjectX500Principal().equals(root.getIssuerX500Principal())
        && root.getSubjectX500Principal().getName().endsWith(NAME_SUFFIX);
  }

  /// Takes the key of an authority from a directory, if it has one.
  public static void removeFrom(Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve(KEY));
  }

  /// Sets the key of an authority aside that is none of these, so that its node signs no more.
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

  /// Reads what [#pemWithKey] wrote.
  ///
  /// @throws IOException in one sentence
  public static Authority parse(String pem) throws IOException {
    PrivateKey key = Pem.privateKeys(pem).getFirst();
    for (X509Certificate each : Pem.certificates(pem)) {
      if (isPair(each.getPublicKey(), key)) {
        return new Authority(each, key);
      }
    }
    throw new IOException("no certificate belongs to the key");
  }

  /// The name of the entry of [Secrets] that ends the trust in a replaced authority.
  public static String revocation(X509Certificate authority) {
    return Secrets.REVOKED + "authority/" + JoinToken.hash(authority.getPublicKey().getEncoded());
  }

  /// The label of the cluster that it was made for; empty for an authority that others have made.
  public String cluster() {
    String name = Peer.commonName(certificate);
    return name.endsWith(NAME_SUFFIX)
        ? name.substring(0, name.length() - NAME_SUFFIX.length())
        : "";
  }

  /// The authority's own.
  public X509Certificate certificate() {
    return certificate;
  }

  /// Lets the node with these credentials sign certificates, too.
  public void copyTo(Path credentials) throws IOException {
    PrivateFiles.createDirectories(credentials);
    PrivateFiles.replace(credentials.resolve(KEY), Pem.of(key));
  }

  /// Signs the certificate of a node.
  ///
  /// @param hosts further names and addresses under which its admin API is reached
  public X509Certificate issue(Peer node, PublicKey of, List<String> hosts, Duration valid)
      throws IOException {
    return new Signer(certificate, key).issue(node, of, hosts, valid);
  }

  X509Certificate issue(Client client, PublicKey of, Duration valid) throws IOException {
    return new Signer(certificate, key).issue(client, of, valid);
  }

  /// When an authority of this kind signed a certificate.
  static Instant issuedAt(X509Certificate certificate) {
    return certificate.getNotBefore().toInstant().plus(EARLIER);
  }

  /// Keys for a certificate.
  public static KeyPair newKeys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java lacks the curve P-256", e);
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

  /// Whether one can verify what the other signs.
  static boolean isPair(PublicKey open, PrivateKey secret) {
    try {
      byte[] text = {1};
      Signature signature = Signature.getInstance(algorithm(secret));
      signature.initSign(secret);
      signature.update(text);
      byte[] signed = signature.sign();
      signature.initVerify(open);
      signature.update(text);
      return signature.verify(signed);
    } catch (GeneralSecurityException _) {
      return false; // Of different kinds.
    }
  }
}
