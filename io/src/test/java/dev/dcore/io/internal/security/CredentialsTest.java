package dev.dcore.io.internal.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that certificates and keys are read in the formats that other tools write.
final class CredentialsTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "ec, ec-sec1.key",
    "rsa, rsa-pkcs1.key",
    "rsa, rsa-pkcs8.key",
    "ed25519, ed25519.key"
  })
  void filesOfOpensslAreTrustedWhateverTheirKey(String name, String key) throws IOException {
    CertificateFiles.write(directory, name + ".crt", key);

    Credentials read = Credentials.load(directory);

    assertEquals(new Peer("", name, NodeId.NONE), read.node());
    assertEquals(2, read.chain().size(), "the certificate of the authority between is there, too");
    assertEquals("", distrust(read, read));
  }

  @Test
  void reloadChecksOnlyFilesThatHaveChanged() throws IOException {
    CertificateFiles.write(directory, "ec.crt", "ec-sec1.key");
    Credentials first = Credentials.load(directory);
    assertSame(first, first.reload(directory));

    CertificateFiles.write(directory, "ec.crt", "ed25519.key");
    assertThrows(IOException.class, () -> first.reload(directory));

    CertificateFiles.write(directory, "ed25519.crt", "ed25519.key");
    assertEquals("ed25519", first.reload(directory).node().name());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\uFEFF"})
  void filesOfWindowsAreRead(String mark) throws IOException {
    CertificateFiles.write(directory, "ec.crt", "ec-sec1.key");
    for (String name : List.of("tls.crt", "tls.key", "ca.crt")) {
      String text = Files.readString(directory.resolve(name)).replace("\n", "\r\n");
      Files.writeString(directory.resolve(name), mark + text);
    }

    assertEquals("ec", Credentials.load(directory).node().name());
  }

  @ParameterizedTest
  @ValueSource(strings = {"ec-pkcs8-password.key", "ec-sec1-password.key"})
  void keyWithAPasswordIsRefusedInOneSentence(String key) throws IOException {
    CertificateFiles.write(directory, "ec.crt", key);

    assertRefused("tls.key: the key has a password; save it without one");
  }

  @Test
  void keyOfAnotherCertificateIsRefused() throws IOException {
    CertificateFiles.write(directory, "ec.crt", "rsa-pkcs8.key");

    assertRefused("does not belong to " + directory.resolve("tls.crt"));
  }

  /// Simulates a process that is killed before it has written the new certificate.
  @Test
  void certificateSurvivesAnInterruptedRenewal() throws IOException {
    Path own = directory.resolve("own");
    Path file = own.resolve("node.pem");
    Peer node = new Peer(TestAuthority.CLUSTER, "n1", new NodeId(1, 2));
    Credentials.makeAuthority(directory, TestAuthority.CLUSTER);
    Credentials.issue(directory, node, List.of(), own);
    String before = Files.readString(file);
    Files.delete(file);
    Path obstacle = Files.createDirectories(file.resolve("obstacle"));

    assertThrows(IOException.class, () -> Credentials.issue(directory, node, List.of(), own));

    Files.delete(obstacle);
    Files.delete(file);
    Files.writeString(file, before);
    assertEquals(node, Credentials.load(own).node());
  }

  @Test
  void aFileInUtf16IsNamed() throws IOException {
    CertificateFiles.write(directory, "ec.crt", "ec-sec1.key");
    Path file = directory.resolve("ca.crt");
    Files.writeString(file, Files.readString(file), StandardCharsets.UTF_16);

    assertRefused("ca.crt cannot be read as PEM: line 1 is not UTF-8 text");
  }

  @Test
  void otherBlocksAreSkippedButADamagedCertificateIsNot() throws IOException {
    CertificateFiles.write(directory, "ec.crt", "ec-sec1.key");
    Path file = directory.resolve("tls.crt");
    String chain = Files.readString(file);
    String key = Files.readString(directory.resolve("tls.key"));

    Files.writeString(file, "subject=Zürich\n" + key + chain.replace("\n", " \n  ") + key);
    assertEquals("ec", Credentials.load(directory).node().name());
    String cut = chain.substring(0, chain.indexOf("-----BEGIN") + 200);
    Files.writeString(file, chain + cut + "\n" + chain);
    assertRefused("tls.crt: a certificate is damaged");
    Files.writeString(file, chain + cut);
    assertRefused("tls.crt: a certificate is truncated");
  }

  /// Each file is truncated, then emptied, then deleted.
  @ParameterizedTest
  @CsvSource({
    "tls.crt, a certificate is truncated",
    "tls.key, the key is damaged",
    "ca.crt, a certificate is truncated"
  })
  void damagedFilesAreNamed(String name, String reason) throws IOException {
    CertificateFiles.write(directory, "ec.crt", "ec-sec1.key");
    Path file = directory.resolve(name);
    String text = Files.readString(file);

    Files.writeString(file, text.substring(0, text.length() - 60));
    assertRefused(name + ": " + reason);
    Files.writeString(file, "");
    assertRefused(name + ": no block begins with -----BEGIN");
    Files.delete(file);
    assertRefused(directory + " lacks the file ");
  }

  @Test
  void aCertificatesRejectionNamesItsNode() {
    TestAuthority authority = new TestAuthority();
    Credentials own = authority.credentials("n1");
    Peer there = new Peer("prod", "n2", NodeId.NONE);
    Peer here = new Peer(TestAuthority.CLUSTER, "n2", NodeId.NONE);

    assertEquals("", distrust(own, authority.credentials("n2")));
    assertEquals(
        "the certificate is for another cluster: n2 for prod",
        distrust(own, authority.credentials(there, Authority.VALID)));
    String ended = distrust(own, authority.credentials(here, Duration.ofMinutes(-30)));
    assertTrue(ended.startsWith("the certificate has expired: n2 at 20"), ended);
    String foreign = distrust(own, new TestAuthority().credentials("n2"));
    assertTrue(foreign.startsWith("the certificate is not from a trusted authority"), foreign);
  }

  @Test
  void revokedNodeIsRefusedWithAllCertificatesThatItHadByThen() {
    TestAuthority authority = new TestAuthority();
    Peer node = new Peer(TestAuthority.CLUSTER, "n2", new NodeId(1, 2));
    Credentials of = authority.credentials(node, Authority.VALID);
    Instant issued = Authority.issuedAt(of.chain().getFirst());

    assertEquals("", distrust(of, node.id(), issued));
    String refused = distrust(of, node.id(), issued.plusSeconds(1));
    assertTrue(refused.startsWith("the certificate is revoked: n2"), refused);
    assertEquals("", distrust(of, new NodeId(1, 3), issued.plusSeconds(1)));
  }

  @Test
  void certificateNamesAddressesWithoutTheirInterface() throws Exception {
    Authority authority = Authority.create(directory, TestAuthority.CLUSTER);
    Peer node = new Peer(TestAuthority.CLUSTER, "n1", new NodeId(1, 2));
    PublicKey key = Authority.newKeys().getPublic();

    X509Certificate issued = authority.issue(node, key, List.of("fe80::1%eth0"), Authority.VALID);

    assertEquals(node, Peer.of(issued));
    IOException refused =
        assertThrows(
            IOException.class, () -> authority.issue(node, key, List.of("1.2.3"), Authority.VALID));
    assertEquals(
        "the certificate of n1 cannot name the address 1.2.3",
        String.valueOf(refused.getMessage()));
  }

  @Test
  void certificateNamesTheKeyOfItsAuthority() throws Exception {
    Credentials.makeAuthority(directory, TestAuthority.CLUSTER);

    assertKeyIdentifiersMatch(issued(directory, directory.resolve("own")));
  }

  /// Root certificates from release 0.2 have no key identifier. The original root must stay last in
  /// the chain, because join tokens identify that certificate.
  @Test
  void rootWithoutAKeyIdentifierIsSignedAgainAndStillEndsAllChains() throws Exception {
    X509Certificate root = bareAuthority(Authority.newKeys(), "SHA256withECDSA");
    Path own = directory.resolve("own");
    Authority.load(directory).copyTo(own);
    Credentials first = issued(directory, own);

    Credentials renewed = issued(own, own);

    assertKeyIdentifiersMatch(renewed);
    assertEquals(root, renewed.chain().getLast());
    assertEquals("", distrust(first, renewed));
    Credentials older =
        new Credentials(first.chain(), first.key(), List.of(root), Secrets.NONE, first.node());
    assertEquals("", distrust(older, renewed));
  }

  @Test
  void authorityWithAnEd25519KeyIssues() throws Exception {
    bareAuthority(KeyPairGenerator.getInstance("Ed25519").generateKeyPair(), "Ed25519");

    Credentials issued = issued(directory, directory.resolve("own"));

    assertEquals("", distrust(issued, issued));
  }

  private X509Certificate bareAuthority(KeyPair keys, String algorithm) throws Exception {
    X500Name name = new X500Name("CN=test authority");
    Date begins = Date.from(Instant.now().minusSeconds(60));
    Date ends = Date.from(Instant.now().plus(Authority.VALID));
    X509Certificate root =
        new JcaX509CertificateConverter()
            .getCertificate(
                new JcaX509v3CertificateBuilder(
                        name, BigInteger.ONE, begins, ends, name, keys.getPublic())
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                    .build(new JcaContentSignerBuilder(algorithm).build(keys.getPrivate())));
    Files.writeString(directory.resolve(Authority.CERTIFICATE), Pem.of(List.of(root)));
    Files.writeString(directory.resolve(Authority.KEY), Pem.of(keys.getPrivate()));
    return root;
  }

  private static Credentials issued(Path authority, Path to) throws IOException {
    Credentials.issue(
        authority, new Peer(TestAuthority.CLUSTER, "n1", new NodeId(1, 2)), List.of(), to);
    return Credentials.load(to);
  }

  private static void assertKeyIdentifiersMatch(Credentials of) throws Exception {
    assertEquals(1, of.trusted().size());
    assertArrayEquals(
        SubjectKeyIdentifier.fromExtensions(extensions(of.trusted().getFirst())).getKeyIdentifier(),
        AuthorityKeyIdentifier.fromExtensions(extensions(of.chain().getFirst()))
            .getKeyIdentifierOctets());
  }

  private static Extensions extensions(X509Certificate of) throws Exception {
    return new X509CertificateHolder(of.getEncoded()).getExtensions();
  }

  private static String distrust(Credentials by, Credentials of) {
    return new Tls(by, Secrets.NONE, TestAuthority.CLUSTER)
        .distrust(of.chain().toArray(new X509Certificate[0]));
  }

  private static String distrust(Credentials of, NodeId revoked, Instant at) {
    byte[] time = at.toString().getBytes(StandardCharsets.UTF_8);
    Secrets secrets =
        Secrets.NONE.with(new TreeMap<>(Map.of(Secrets.REVOKED + revoked, time)), NodeId.NONE);
    return new Tls(of, secrets, TestAuthority.CLUSTER).distrust(of.chain().getFirst());
  }

  private void assertRefused(String reason) {
    String message =
        String.valueOf(
            assertThrows(IOException.class, () -> Credentials.load(directory)).getMessage());
    assertTrue(message.contains(reason), message);
    assertEquals(1, message.lines().count(), message);
  }
}
