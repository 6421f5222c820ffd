package dev.dcore.node;

import dev.dcore.kernel.annotations.Internal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;

/// Manages the keys and certificates of a secured cluster through one of its nodes (see
/// [NodeBuilder#credentials]). Changes quickly propagate to all members. Thread-safe.
///
/// Each node renews its certificate after two thirds of the certificate's lifetime.
@Internal
public abstract class Security {
  /// A key for encrypting the cluster's datagrams.
  ///
  /// @param used whether datagrams are currently encrypted with it
  /// @param holders the members that have it
  /// @param missing the members that do not have it, or did not respond
  public record Key(int number, boolean used, List<String> holders, List<String> missing) {}

  /// A member's certificate.
  ///
  /// @param id the member's ID
  /// @param serial the serial number, in hexadecimal
  /// @param ends when the certificate expires
  /// @param issues whether the member holds the certificate authority's key and signs certificates
  public record Certificate(
      String member, String id, String serial, Instant ends, boolean issues, boolean revoked) {}

  /// Constructor for the implementation and for test fakes.
  protected Security() {}

  /// Returns a server-side TLS engine that presents this node's current certificate, for use in
  /// your own server. It does not require client certificates.
  public abstract SSLEngine server();

  /// Returns all datagram keys, and which members have them.
  public abstract List<Key> keys() throws NodeFailed;

  /// Distributes a new datagram key to all members. They can decrypt with it immediately, but
  /// encrypt with it only after [#useKey].
  ///
  /// @return the new key's number
  public abstract int installKey() throws NodeFailed;

  /// Encrypts datagrams with this key from now on.
  ///
  /// @throws NodeFailed if a live member does not have the key, and so could no longer decrypt
  ///   datagrams
  public abstract void useKey(int number) throws NodeFailed;

  /// Removes a key that is not in use. Datagrams that are encrypted with it are no longer accepted.
  public abstract void removeKey(int number) throws NodeFailed;

  /// Returns the certificate of each current member, and the last certificate of each former
  /// member.
  public abstract List<Certificate> certificates() throws NodeFailed;

  /// Locks a member out of the cluster immediately, and invalidates all join tokens.
  ///
  /// Given a serial number, this method revokes only that certificate. Given a name, it revokes
  /// every certificate for that name. This includes future certificates, and those of a node with
  /// the same name but a different data directory. The name stays revoked until you call [#admit],
  /// or until a machine uses a new token to join under that name.
  ///
  /// A revoked member that holds the authority's key can still sign a certificate for another name.
  /// To prevent that, call [#replaceAuthority].
  ///
  /// @param memberOrSerial a member's name, or a certificate's serial number
  /// @return for each affected member, the serial number of its newest revoked certificate
  /// @throws NodeFailed if the member is unknown, or if other members use certificates with the
  ///   same name
  public abstract List<String> revoke(String memberOrSerial) throws NodeFailed;

  /// Like [#revoke], but the name does not have to belong to a current or former member.
  public abstract List<String> revokeName(String name) throws NodeFailed;

  /// Readmits a revoked name, for certificates that are issued from now on. Earlier certificates
  /// stay revoked, including those issued while the name was revoked.
  ///
  /// @throws NodeFailed if the name was never revoked
  public abstract void admit(String name) throws NodeFailed;

  /// Like [#admit(String)], but also accepts one specific certificate that is older or backdated.
  ///
  /// @param serial that certificate's serial number, in hexadecimal
  /// @throws NodeFailed if the name was never revoked, or that certificate was revoked by its
  ///   serial number
  public abstract void admit(String name, String serial) throws NodeFailed;

  /// Returns why this node is locked out of the cluster, or empty if it is not. A node counts as
  /// locked out if a member has rejected its certificate and it sees no other live member.
  public abstract Optional<String> rejection();

  /// Replaces the cluster's certificate authority, and issues a new certificate to every live
  /// member. Only this node holds the new authority's key. The old authority is no longer trusted,
  /// and all join tokens become invalid.
  ///
  /// Members that are offline need a new join token, and clients need the new `authority.pem`.
  ///
  /// @return the names of the members that received a new certificate
  /// @throws NodeFailed if this node has an [authority directory][NodeBuilder#authorityDirectory],
  ///   or if a member fails. After a member's failure, the cluster keeps working, and you can retry
  ///   the call
  public abstract List<String> replaceAuthority() throws NodeFailed;

  /// Renews this node's certificate, without interrupting traffic.
  public abstract void renew() throws NodeFailed;

  /// Creates a join token that is valid for the given time.
  public abstract String createToken(Duration lifetime) throws NodeFailed;

  /// Waits until this node's keys, revocations and tokens are durable on its disk. The methods of
  /// this class already do so before they return.
  ///
  /// @throws NodeFailed if they cannot be written
  public abstract void awaitSaved() throws NodeFailed;
}
