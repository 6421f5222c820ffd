package dev.dcore.io.internal.security;

import static java.util.stream.Collectors.joining;

import dev.dcore.kernel.internal.base.TypedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.jspecify.annotations.Nullable;

/// Reads and writes certificates and private keys in PEM (RFC 7468), the format of openssl,
/// cert-manager and Vault.
final class Pem {
  private static final int LINE_LENGTH = 64;
  private static final String BEGIN = "-----BEGIN CERTIFICATE-----";
  private static final String END = "-----END CERTIFICATE-----";
  private static final Pattern CERTIFICATE =
      Pattern.compile(BEGIN + ".*?(" + END + "|\\z)", Pattern.DOTALL);

  private static final String BEGIN_KEY = "-----BEGIN PRIVATE KEY-----";
  private static final String END_KEY = "-----END PRIVATE KEY-----";

  private Pem() {}

  /// Reads all certificates in a file, in order, and skips other blocks.
  ///
  /// @throws IOException if the file is unreadable or damaged, or has no certificate
  static List<X509Certificate> certificates(Path file) throws IOException {
    String text = text(file);
    try {
      List<X509Certificate> found = certificates(text);
      if (found.isEmpty()) {
        throw new IOException("no block begins with " + BEGIN);
      }
      return found;
    } catch (IOException e) {
      throw new IOException("no certificate can be read from " + file + ": " + e.getMessage(), e);
    }
  }

  static List<X509Certificate> certificates(String text) throws IOException {
    // The JDK rejects blocks of other kinds, such as a key in the same file.
    List<String> blocks = CERTIFICATE.matcher(text).results().map(MatchResult::group).toList();
    if (!blocks.isEmpty() && !blocks.getLast().endsWith(END)) {
      throw new IOException("a certificate is truncated");
    }
    try {
      // It also rejects the spaces that copying adds around lines.
      String lines = String.join("\n", blocks).lines().map(String::strip).collect(joining("\n"));
      byte[] bytes = lines.getBytes(StandardCharsets.US_ASCII);
      var found =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(bytes));
      // The JDK can take a damaged block for the end of the input.
      if (found.size() < blocks.size()) {
        throw new IOException("a certificate is damaged");
      }
      return found.stream().map(X509Certificate.class::cast).toList();
    } catch (CertificateException e) {
      throw new IOException("a certificate is damaged", e);
    }
  }

  /// Reads the private keys in a file.
  ///
  /// @throws IOException if the file is unreadable or damaged, or has no key
  static List<PrivateKey> privateKeys(Path file) throws IOException {
    String text = text(file);
    try {
      return privateKeys(text);
    } catch (IOException e) {
      throw new IOException("no private key can be read from " + file + ": " + e.getMessage(), e);
    }
  }

  static List<PrivateKey> privateKeys(String text) throws IOException {
    List<PrivateKey> keys = new ArrayList<>();
    for (byte[] each :
        text.contains(BEGIN_KEY) ? decodePkcs8(text) : List.of(convertToPkcs8(text))) {
      keys.add(privateKey(each));
    }
    return keys;
  }

  private static PrivateKey privateKey(byte[] encoded) throws IOException {
    for (String algorithm : List.of("EC", "RSA", "Ed25519")) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
      } catch (InvalidKeySpecException _) {
        // Try the next algorithm.
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException("this JVM does not support " + algorithm, e);
      }
    }
    throw new IOException("the key is damaged, or not an EC, RSA or Ed25519 key");
  }

  /// Decodes PKCS #8 keys. The JDK reads these itself, which avoids loading Bouncy Castle.
  private static List<byte[]> decodePkcs8(String text) throws IOException {
    List<byte[]> keys = new ArrayList<>();
    int at = text.indexOf(BEGIN_KEY);
    while (at >= 0) {
      int begin = at + BEGIN_KEY.length();
      int end = text.indexOf(END_KEY, begin);
      if (end < 0) {
        throw new IOException("the key is truncated");
      }
      try {
        keys.add(Base64.getMimeDecoder().decode(text.substring(begin, end)));
      } catch (IllegalArgumentException e) {
        throw new IOException("the key is damaged", e);
      }
      at = text.indexOf(BEGIN_KEY, end);
    }
    return keys;
  }

  /// Converts a key from an algorithm-specific format (PKCS #1 or SEC 1) to PKCS #8.
  private static byte[] convertToPkcs8(String text) throws IOException {
    if (text.contains("ENCRYPTED")) {
      throw new IOException("the key has a password; save it without one");
    }
    try (PEMParser parser = new PEMParser(new StringReader(text))) {
      for (Object next = parser.readObject(); next != null; next = parser.readObject()) {
        PrivateKeyInfo key = key(next);
        if (key != null) {
          return key.getEncoded();
        }
      }
    } catch (IOException e) {
      throw new IOException("the key is damaged", e);
    }
    throw new IOException("no block begins with " + BEGIN_KEY);
  }

  private static @Nullable PrivateKeyInfo key(Object parsed) {
    return switch (parsed) {
      case PrivateKeyInfo key -> key;
      case PEMKeyPair pair -> pair.getPrivateKeyInfo();
      default -> null;
    };
  }

  private static String text(Path file) throws IOException {
    try {
      return TypedText.decode(Files.readAllBytes(file));
    } catch (AccessDeniedException e) {
      throw new IOException("this user may not read " + file, e);
    } catch (IOException e) {
      throw new IOException(file + " cannot be read as PEM: " + e.getMessage(), e);
    }
  }

  static String of(List<X509Certificate> certificates) {
    StringBuilder text = new StringBuilder();
    for (X509Certificate each : certificates) {
      try {
        text.append(block("CERTIFICATE", each.getEncoded()));
      } catch (CertificateEncodingException e) {
        throw new IllegalStateException("cannot encode a certificate", e);
      }
    }
    return text.toString();
  }

  static String of(PrivateKey key) {
    return block("PRIVATE KEY", key.getEncoded());
  }

  static String block(String kind, byte[] bytes) {
    String lines = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(bytes);
    return "-----BEGIN " + kind + "-----\n" + lines + "\n-----END " + kind + "-----\n";
  }
}
