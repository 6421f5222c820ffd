package dev.dcore.checks.released;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// Re-signs a recording's certificates, changing only their expiry. A release issues certificates
/// for one year and its CA certificate for ten.
final class LongLivedCertificates {
  static final Duration VALID = Duration.ofDays(36_500);

  private LongLivedCertificates() {}

  /// @param data the data directory of `up`
  static void replaceAll(Path data) throws IOException, OperatorCreationException {
    Path credentials = data.resolve("credentials");
    PrivateKey key = privateKey(credentials.resolve("authority-key.pem"));
    X509CertificateHolder authority = extended(credentials.resolve("authority.pem"), key);
    List<Path> files = new ArrayList<>();
    try (Stream<Path> all = Files.walk(data)) {
      all.forEach(files::add);
    }
    for (Path file : files) {
      if (file.endsWith("authority.pem")) {
        write(file, List.of(authority));
      } else if (file.endsWith("node.pem")) {
        write(file, List.of(extended(file, key), authority));
      }
    }
  }

  @SuppressWarnings("JavaUtilDate") // Bouncy Castle takes dates.
  private static X509CertificateHolder extended(Path file, PrivateKey key)
      throws IOException, OperatorCreationException {
    X509CertificateHolder issued = (X509CertificateHolder) first(file);
    X509v3CertificateBuilder copy =
        new X509v3CertificateBuilder(
            issued.getIssuer(),
            issued.getSerialNumber(),
            issued.getNotBefore(),
            Date.from(issued.getNotBefore().toInstant().plus(VALID)),
            issued.getSubject(),
            issued.getSubjectPublicKeyInfo());
    for (ASN1ObjectIdentifier id : issued.getExtensions().getExtensionOIDs()) {
      copy.addExtension(issued.getExtension(id));
    }
    return copy.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key));
  }

  static PrivateKey privateKey(Path file) throws IOException {
    return new JcaPEMKeyConverter().getPrivateKey((PrivateKeyInfo) first(file));
  }

  private static Object first(Path file) throws IOException {
    try (PEMParser parser = new PEMParser(Files.newBufferedReader(file))) {
      return parser.readObject();
    }
  }

  private static void write(Path file, List<X509CertificateHolder> chain) throws IOException {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
      for (X509CertificateHolder each : chain) {
        writer.writeObject(each);
      }
    }
    Files.writeString(file, text.toString());
  }
}
