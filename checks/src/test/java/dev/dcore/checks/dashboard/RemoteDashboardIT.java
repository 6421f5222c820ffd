package dev.dcore.checks.dashboard;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.checks.cluster.Link;
import dev.dcore.checks.cluster.Namespaces;
import dev.dcore.cli.Dcore;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.testbed.browser.Browser;
import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.process.Child;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Opens the dashboard as a remote operator does: over HTTPS, from another network namespace.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
@Needs("chromium")
class RemoteDashboardIT {
  private static final Path LAUNCHER = Path.of("").toAbsolutePath().getParent().resolve("dcore");
  private static final String HOST = Link.LEFT_ADDRESS;
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");

  @TempDir private Path directory;

  @Test
  void thePageFailsOverToAnAgentThatListensOnAllInterfaces() throws Exception {
    Optional<String> missing = Namespaces.missing();
    assumeTrue(missing.isEmpty(), () -> missing.orElseThrow());
    new Dcore(directory).runHere("certs", "init", directory.resolve("ca").toString()).succeeded();
    try (Namespace servers = Namespace.make();
        Namespace laptop = Namespace.make()) {
      Link.between(servers, laptop);
      List<Child> agents = List.of(agent(servers, 1), agent(servers, 2), agent(servers, 3));
      List<String> grant = dcore(servers, 1, "access grant viewer read");
      String token =
          Child.await(
              "a token is granted",
              PATIENCE.multipliedBy(2),
              agents,
              () -> Optional.of(Child.run(PATIENCE, grant).out().strip()));
      List<String> trust = List.of("--ignore-certificate-errors-spki-list=" + agentsKeys());
      Path profile = Files.createDirectory(directory.resolve("browser"));
      try (Browser browser = laptop.inside(() -> Browser.start(profile, HOST, trust))) {
        Browser.Tab tab =
            browser.open("https://" + HOST + ":7101/dashboard#token=" + token, 1366, 768);
        tab.await("document.querySelector('#link').innerText === 'Live from n1, read-only'");
        tab.await("document.querySelector('#store-note').innerText.includes('the loss of 1')");

        agents.getFirst().signal("KILL");

        tab.await("/Live from n[23]/.test(document.querySelector('#link').innerText)");
        tab.await("document.querySelector('#troubles').innerText.includes('the voter n1')");
        assertEquals("https:", tab.value("location.protocol"));
        assertEquals(List.of(), tab.value("failures"));
      } finally {
        agents.forEach(Child::close);
      }
    }
  }

  private Child agent(Namespace place, int number) throws Exception {
    String seeds = "%1$s:7001,%1$s:7002,%1$s:7003".formatted(HOST);
    List<String> command =
        dcore(
            place,
            number,
            "agent --name n%1$d --bind %2$s:700%1$d --admin 0.0.0.0:710%1$d --join %3$s --expect 3"
                .formatted(number, HOST, seeds));
    command.addAll(List.of("--authority-dir", directory.resolve("ca").toString()));
    return Child.start("n" + number, command, directory.resolve("n" + number + ".log"));
  }

  private List<String> dcore(Namespace place, int agent, String arguments) {
    List<String> command = new ArrayList<>(place.prefix());
    command.addAll(
        List.of(
            "env",
            "JAVA_HOME=" + System.getProperty("java.home"),
            "DCORE_NO_BUILD=1",
            LAUNCHER.toString()));
    command.addAll(List.of(arguments.split(" ", -1)));
    command.addAll(List.of("--data-dir", directory.resolve("n" + agent).toString()));
    return command;
  }

  /// The hashes of the keys in the cluster's certificates. The browser trusts no others.
  private String agentsKeys() throws Exception {
    List<String> hashes = new ArrayList<>();
    try (Stream<Path> files = Files.walk(directory, 3)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".pem")).toList()) {
        for (Matcher pem = CERTIFICATE.matcher(Files.readString(file)); pem.find(); ) {
          byte[] key =
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(new ByteArrayInputStream(pem.group().getBytes(UTF_8)))
                  .getPublicKey()
                  .getEncoded();
          byte[] hash = MessageDigest.getInstance("SHA-256").digest(key);
          hashes.add(Base64.getEncoder().encodeToString(hash));
        }
      }
    }
    return String.join(",", hashes);
  }
}
