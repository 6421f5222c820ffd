package dev.dcore.node;

import dev.dcore.node.security.Secured;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;

/// The keys and certificates of a protected cluster, as one of its nodes deals with them (see
/// [NodeBuilder#credentials]). All members learn of a change within a moment. Thread-safe.
///
/// Each node has its certificate renewed after two thirds of its time.
public final class Security {
  /// A key of the cluster's datagrams.
  ///
  /// @param used whether it is the one that encrypts
  /// @param holders members that have it
  /// @param missing members that lack it, or did not answer
  public record Key(int number, boolean used, List<String> holders, List<String> missing) {}

  /// A member's certificate.
  ///
  /// @param id of the member
  /// @param serial in hexadecimal digits
  /// @param issues whether the member has the authority's key, and signs certificates
  public record Certificate(
      String member, String id, String serial, Instant ends, boolean issues, boolean revoked) {}

  private final Secured parts;

  Security(Secured parts) {
    this.parts = parts;
  }

  /// The server's end of a TLS connection, for a server of yours that shows the certificate which
  /// this node has now. Clients need none.
  public SSLEngine server() {
    return parts.loop().server();
  }

  /// All keys, and which members have them.
  public List<Key> keys() throws NodeFailed {
    return parts.keys().list();
  }

  /// Gives all members another key, with which they understand each other from now on. Datagrams
  /// are encrypted with it after [#useKey].
  ///
  /// @return its number
  public int installKey() throws NodeFailed {
    return parts.keys().install();
  }

  /// Encrypts datagrams with this key from now on.
  ///
  /// @throws NodeFailed when a living member lacks it, which would understand nothing any more
  public void useKey(int number) throws NodeFailed {
    parts.keys().use(number);
  }

  /// Forgets a key: what it encrypts is worth nothing any more.
  public void removeKey(int number) throws NodeFailed {
    parts.keys().remove(number);
  }

  /// The certificates that members use, or used when they were last members.
  public List<Certificate> certificates() throws NodeFailed {
    return parts.certificates().list();
  }

  /// Shuts out a member at once, and ends all join tokens. Every certificate for its name is
  /// refused, also one that is issued later or for another disk, until [#admit] or until a machine
  /// joins under that name with a new token. With a number, only that certificate is revoked. A
  /// member that has the authority's key can sign one for another name: see [#replaceAuthority].
  ///
  /// @param memberOrSerial a name, or a certificate's number
  /// @return the numbers of the certificates, of each member the last one
  /// @throws NodeFailed when no such member is known, or other members share its certificate's name
  public List<String> revoke(String memberOrSerial) throws NodeFailed {
    return parts.certificates().revoke(memberOrSerial);
  }

  /// As [#revoke], for a name that no member needs to have had.
  public List<String> revokeName(String name) throws NodeFailed {
    return parts.certificates().revokeName(name);
  }

  /// Lets a revoked name in again, with certificates that are issued from now on. Those from before
  /// stay revoked, also the ones that were issued while the name was.
  ///
  /// @throws NodeFailed when the name was never revoked
  public void admit(String name) throws NodeFailed {
    parts.certificates().admit(name);
  }

  /// As [#admit(String)], and with one certificate that is older or backdated.
  ///
  /// @param serial its number in hexadecimal digits
  /// @throws NodeFailed also when that very certificate is revoked
  public void admit(String name, String serial) throws NodeFailed {
    parts.certificates().admit(name, serial);
  }

  /// Why this node is shut out, in one sentence; empty while it sees another member alive, and
  /// unless a member has refused its certificate.
  public Optional<String> rejection() {
    return parts.rejection();
  }

  /// Gives the cluster a new authority, whose key only this node has, and every living member a
  /// certificate of it. The old one is trusted no more, and all join tokens end. Members that are
  /// away need a new token, and clients the new `authority.pem`. Requests between members may fail
  /// once, since their streams are opened again.
  ///
  /// @return the names of the members with a new certificate
  /// @throws NodeFailed when a member fails; the cluster keeps working, and the call can be
  ///   repeated
  public List<String> replaceAuthority() throws NodeFailed {
    return parts.authority().replace();
  }

  /// Gets another certificate for this node, and uses it; nothing is interrupted.
  public void renew() throws NodeFailed {
    parts.issuance().renew();
  }

  /// Makes a token that lets machines join for some time.
  public String createToken(Duration valid) throws NodeFailed {
    return parts.issuance().createToken(valid);
  }

  /// Waits until all that this node knows of keys, revocations and tokens is on its disk. The
  /// methods of this class do so before they return.
  ///
  /// @throws NodeFailed when it cannot be written
  public void awaitSaved() throws NodeFailed {
    parts.secrets().awaitSaved();
  }
}
