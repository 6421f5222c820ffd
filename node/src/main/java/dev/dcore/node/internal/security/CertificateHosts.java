package dev.dcore.node.internal.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Tls;
import dev.dcore.kernel.internal.base.TypedText;
import java.io.IOException;
import java.net.IDN;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The host names and addresses that a node's certificate must cover. Immutable.
///
/// A host in a certificate was either requested by the node itself, or added by an operator with
/// `dcore certs issue --host`. A renewal keeps the operator's hosts, but drops requested hosts that
/// the node no longer needs, such as a former address. The file `hosts`, next to the certificate,
/// records which hosts the node requested:
///
/// ```text
/// SERIAL    the serial number of the certificate
/// HOST      one line for each requested host
/// ```
public final class CertificateHosts {
  public static final String FILE = "hosts";

  /// Maximum number of addresses to which a wildcard address expands. A machine that runs
  /// containers can have hundreds.
  private static final int ADDRESSES_MAX = 32;

  private static final String ANY_IPV4 = "0.0.0.0";
  private static final String ANY_IPV6 = "0:0:0:0:0:0:0:0";

  /// Every certificate covers these.
  private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "0:0:0:0:0:0:0:1");

  private static final Pattern NAME =
      Pattern.compile("(?![0-9.]+$)(\\*\\.)?[a-z0-9_-]{1,63}(\\.[a-z0-9_-]{1,63}){0,126}");

  private final List<String> configured;

  /// Normalizes the configured hosts.
  ///
  /// @param configured the host names and addresses to cover. The wildcards `0.0.0.0` and `::`
  ///   stand for this machine's name and all its addresses
  public CertificateHosts(List<String> configured) {
    this.configured =
        configured.stream()
            .flatMap(each -> Arrays.stream(each.split(" ")))
            .map(CertificateHosts::canonical)
            .filter(each -> !each.isEmpty() && !LOOPBACK.contains(each))
            .distinct()
            .toList();
  }

  /// Validates a host, and returns it in the canonical form used in certificates.
  ///
  /// @throws IllegalArgumentException if the text is neither a host name nor an address
  public static String require(String input) {
    String host = canonical(input);
    if (!NAME.matcher(host).matches() && !isAddress(host)) {
      throw new IllegalArgumentException(
          "\"%s\" is not a host name or an IP address: leave out any scheme, port and path"
              .formatted(input));
    }
    return host;
  }

  private static String canonical(String input) {
    String host = TypedText.word(input).toLowerCase(Locale.ROOT);
    String bare = host.replaceFirst("^\\[(.*)]$", "$1").replaceFirst("%.*", "");
    if (isAddress(bare)) {
      return InetAddress.ofLiteral(bare).getHostAddress();
    }
    try {
      return IDN.toASCII(host).replaceFirst("\\.$", "");
    } catch (IllegalArgumentException _) {
      return host;
    }
  }

  /// Returns whether the host is an IP address. Unlike the JDK, this rejects abbreviated forms such
  /// as `10.1`.
  private static boolean isAddress(String host) {
    try {
      InetAddress _ = InetAddress.ofLiteral(host);
      return host.contains(":") || host.split("\\.", -1).length == 4;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// The hosts that the node needs now.
  List<String> needed() {
    List<String> hosts = new ArrayList<>(configured);
    if (hosts.removeAll(List.of(ANY_IPV4, ANY_IPV6))) {
      ThisMachine.name()
          .map(CertificateHosts::canonical)
          .filter(NAME.asMatchPredicate())
          .ifPresent(hosts::add);
      ThisMachine.addresses().stream()
          .filter(each -> configured.contains(ANY_IPV6) || !(each instanceof Inet6Address))
          .limit(ADDRESSES_MAX)
          .forEach(each -> hosts.add(canonical(each.getHostAddress())));
      hosts.removeAll(LOOPBACK);
    }
    return hosts.stream().distinct().toList();
  }

  /// The needed hosts that a certificate does not cover.
  List<String> missing(Credentials credentials) {
    return without(needed(), coveredHosts(credentials));
  }

  /// Whether the certificate lacks a host, or covers one that the node no longer needs.
  boolean haveChanged(Path directory, Credentials credentials) throws IOException {
    return !missing(credentials).isEmpty()
        || !needed().containsAll(readRequestedHosts(directory, credentials));
  }

  /// Obtains a new certificate for a credentials directory, and records which hosts the node
  /// requested. If the directory already has a certificate, the hosts that an operator added are
  /// carried over.
  void certify(Path directory, Issuer issuer) throws IOException {
    List<String> operatorHosts = List.of();
    if (Credentials.areIn(directory)) {
      Credentials oldCredentials = Credentials.load(directory);
      operatorHosts =
          without(coveredHosts(oldCredentials), readRequestedHosts(directory, oldCredentials));
    }
    List<String> added = without(needed(), operatorHosts);
    issuer.issue(Stream.concat(operatorHosts.stream(), added.stream()).toList());
    if (added.isEmpty()) {
      Files.deleteIfExists(directory.resolve(FILE));
    } else {
      String serial = serial(Credentials.load(directory));
      PrivateFiles.replace(
          directory.resolve(FILE), serial + "\n" + String.join("\n", added) + "\n");
    }
  }

  /// Writes a certificate for these hosts into the node's credentials.
  @FunctionalInterface
  interface Issuer {
    void issue(List<String> hosts) throws IOException;
  }

  private static List<String> coveredHosts(Credentials credentials) {
    return credentials.hosts().stream().map(CertificateHosts::canonical).distinct().toList();
  }

  private static List<String> readRequestedHosts(Path directory, Credentials credentials)
      throws IOException {
    Path file = directory.resolve(FILE);
    List<String> lines =
        Files.exists(file)
            ? new String(Files.readAllBytes(file), UTF_8).lines().toList()
            : List.of();
    // Ignore a file that was written for a different certificate.
    return lines.indexOf(serial(credentials)) == 0 ? lines.subList(1, lines.size()) : List.of();
  }

  private static String serial(Credentials credentials) {
    return Tls.serial(credentials.chain().getFirst());
  }

  private static List<String> without(List<String> hosts, List<String> others) {
    return hosts.stream().filter(each -> !others.contains(each)).toList();
  }
}
