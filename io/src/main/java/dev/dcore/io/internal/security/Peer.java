package dev.dcore.io.internal.security;

import dev.dcore.kernel.identity.NodeId;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import org.jspecify.annotations.Nullable;

/// The identity of a node, as its certificate states it.
///
/// Certificates from [Authority] have the alternative name `dcore://CLUSTER/NAME/ID`. A certificate
/// from an external authority may have only a common name, which is the node's name. It is then
/// valid for any id, in any cluster that trusts its authority.
///
/// @param cluster the cluster's label, or empty for any cluster
/// @param id the node's id, or [NodeId#NONE] for any id
public record Peer(String cluster, String name, NodeId id) {
  static final String SCHEME = "dcore";

  /// The type codes of `getSubjectAlternativeNames` (RFC 5280, GeneralName).
  private static final int DNS_NAME = 2;

  private static final int URI_NAME = 6;
  private static final int ADDRESS = 7;

  /// The loopback names, as they are read from a certificate.
  private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "0:0:0:0:0:0:0:1");

  /// Reads a node's identity from its certificate.
  ///
  /// @throws CertificateParsingException if the certificate does not name a node
  public static Peer of(X509Certificate certificate) throws CertificateParsingException {
    Optional<List<String>> uri = uri(certificate);
    if (uri.isPresent()) {
      return parse(uri.get());
    }
    String common = commonName(certificate);
    List<String> hosts = names(certificate, DNS_NAME);
    if (common.isEmpty() && hosts.isEmpty()) {
      throw new CertificateParsingException("the certificate does not name a node");
    }
    return new Peer("", common.isEmpty() ? hosts.getFirst() : common, NodeId.NONE);
  }

  private static List<String> names(X509Certificate certificate, int kind)
      throws CertificateParsingException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    return names == null
        ? List.of()
        : names.stream()
            .filter(name -> name.getFirst().equals(kind))
            .map(name -> String.valueOf(name.getLast()))
            .toList();
  }

  /// Returns the parts of the certificate's `dcore://` alternative name, if it has one.
  static Optional<List<String>> uri(X509Certificate certificate)
      throws CertificateParsingException {
    String start = SCHEME + "://";
    return names(certificate, URI_NAME).stream()
        .filter(uri -> uri.startsWith(start))
        .findFirst()
        .map(uri -> List.of(uri.substring(start.length()).split("/", -1)));
  }

  private static Peer parse(List<String> parts) throws CertificateParsingException {
    if (parts.size() == Client.URI_PARTS) {
      throw new CertificateParsingException(
          "the certificate is for a client, not for a member: " + parts.getLast());
    }
    NodeId id = parts.size() == 3 ? NodeId.parse(parts.get(2)) : null;
    if (id == null) {
      throw new CertificateParsingException(
          "the certificate has a malformed name: " + SCHEME + "://" + String.join("/", parts));
    }
    return new Peer(parts.get(0), parts.get(1), id);
  }

  /// Returns the hosts that a certificate is valid for, other than loopback.
  static List<String> hosts(X509Certificate certificate) {
    try {
      List<String> hosts = new ArrayList<>(names(certificate, DNS_NAME));
      hosts.addAll(names(certificate, ADDRESS));
      hosts.removeAll(LOOPBACK);
      return hosts;
    } catch (CertificateParsingException _) {
      return List.of();
    }
  }

  /// Returns the subject's most specific common name, or an empty string.
  static String commonName(X509Certificate certificate) {
    String common = "";
    try {
      for (Rdn rdn : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        if (rdn.getType().equalsIgnoreCase("CN")) {
          common = rdn.getValue().toString();
        }
      }
    } catch (InvalidNameException _) {
      // An invalid subject has no common name.
    }
    return common;
  }

  /// Whether the certificate is valid for this id.
  public boolean isFor(@Nullable NodeId nodeId) {
    return id.equals(NodeId.NONE) || id.equals(nodeId);
  }

  /// The URI in the certificate's subject alternative name.
  String uri() {
    return SCHEME + "://" + cluster + "/" + name + "/" + id;
  }
}
