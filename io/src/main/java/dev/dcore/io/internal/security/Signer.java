package dev.dcore.io.internal.security;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.bc.BcX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// Builds and signs the certificates that a certificate [Authority] issues.
///
/// Only this class may refer to Bouncy Castle's signing types. Merely loading a class that refers
/// to them makes the JVM verify Bouncy Castle's signed jars, which takes a second and 4 MiB.
/// Because the references are isolated here, a node that never signs a certificate does not pay
/// that cost.
final class Signer {
  private static final int SERIAL_BITS = 120;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final X509Certificate certificate;
  private final PrivateKey key;

  Signer(X509Certificate certificate, PrivateKey key) {
    this.certificate = certificate;
    this.key = key;
  }

  /// Creates the self-signed certificate of a new authority.
  static X509Certificate root(String commonName, KeyPair pair, Instant expiry) throws IOException {
    return root(name(commonName), pair.getPublic(), pair.getPrivate(), expiry);
  }

  private static X509Certificate root(
      X500Name name, PublicKey publicKey, PrivateKey key, Instant expiry) throws IOException {
    return sign(
        certificateBuilder(name, name, publicKey, expiry)
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
            .addExtension(
                Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign)),
        key);
  }

  /// Re-signs the authority's own certificate with the same name, key and expiry.
  X509Certificate reissueRoot() throws IOException {
    Instant expiry = certificate.getNotAfter().toInstant();
    return root(subject(certificate), certificate.getPublicKey(), key, expiry);
  }

  X509Certificate issue(Peer node, PublicKey publicKey, List<String> hosts, Duration validity)
      throws IOException {
    List<GeneralName> names = new ArrayList<>();
    names.add(new GeneralName(GeneralName.uniformResourceIdentifier, node.uri()));
    names.add(new GeneralName(GeneralName.dNSName, "localhost"));
    names.add(new GeneralName(GeneralName.iPAddress, "127.0.0.1"));
    names.add(new GeneralName(GeneralName.iPAddress, "::1"));
    for (String host : hosts) {
      names.add(name(node, host));
    }
    return issue(
        name(node.name()),
        names,
        publicKey,
        validity,
        KeyPurposeId.id_kp_serverAuth,
        KeyPurposeId.id_kp_clientAuth);
  }

  X509Certificate issue(Client client, PublicKey publicKey, Duration validity) throws IOException {
    GeneralName uri = new GeneralName(GeneralName.uniformResourceIdentifier, client.uri());
    return issue(
        name(client.name()), List.of(uri), publicKey, validity, KeyPurposeId.id_kp_clientAuth);
  }

  private X509Certificate issue(
      X500Name subject,
      List<GeneralName> names,
      PublicKey publicKey,
      Duration validity,
      KeyPurposeId... purposes)
      throws IOException {
    GeneralNames alternatives = new GeneralNames(names.toArray(new GeneralName[0]));
    return sign(
        certificateBuilder(subject(certificate), subject, publicKey, Instant.now().plus(validity))
            .addExtension(Extension.authorityKeyIdentifier, false, keyIdentifier())
            .addExtension(Extension.subjectAlternativeName, false, alternatives)
            .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
            .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes)),
        key);
  }

  /// Returns the key identifier in the authority's certificate. Verifiers compare it with the one
  /// in each issued certificate (RFC 5280, 4.2.1.1).
  private AuthorityKeyIdentifier keyIdentifier() {
    byte[] extension = certificate.getExtensionValue(Authority.KEY_IDENTIFIER);
    SubjectKeyIdentifier authorityKeyId =
        extension == null
            ? keyIdentifier(certificate.getPublicKey())
            : SubjectKeyIdentifier.getInstance(ASN1OctetString.getInstance(extension).getOctets());
    return new AuthorityKeyIdentifier(authorityKeyId.getKeyIdentifier());
  }

  private static SubjectKeyIdentifier keyIdentifier(PublicKey publicKey) {
    return new BcX509ExtensionUtils()
        .createSubjectKeyIdentifier(SubjectPublicKeyInfo.getInstance(publicKey.getEncoded()));
  }

  private static X500Name subject(X509Certificate source) {
    return X500Name.getInstance(source.getSubjectX500Principal().getEncoded());
  }

  private static GeneralName name(Peer node, String host) throws IOException {
    boolean address = host.indexOf(':') >= 0 || host.matches("[0-9.]+");
    int scope = host.indexOf('%');
    try {
      return address
          ? new GeneralName(GeneralName.iPAddress, scope < 0 ? host : host.substring(0, scope))
          : new GeneralName(GeneralName.dNSName, host);
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "the certificate of " + node.name() + " cannot name the address " + host, e);
    }
  }

  private static X500Name name(String common) {
    return new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.CN, common).build();
  }

  private static X509v3CertificateBuilder certificateBuilder(
      X500Name issuer, X500Name subject, PublicKey publicKey, Instant expiry) throws IOException {
    return new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(SERIAL_BITS, RANDOM).setBit(SERIAL_BITS),
            Date.from(Instant.now().minus(Authority.BACKDATING)),
            Date.from(expiry),
            subject,
            publicKey)
        .addExtension(Extension.subjectKeyIdentifier, false, keyIdentifier(publicKey));
  }

  private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey signingKey)
      throws IOException {
    try {
      return new JcaX509CertificateConverter()
          .getCertificate(
              builder.build(
                  new JcaContentSignerBuilder(Authority.algorithm(signingKey)).build(signingKey)));
    } catch (OperatorCreationException | GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException("the authority cannot sign: " + e.getMessage(), e);
    }
  }
}
