package dev.dcore.kernel.internal.identity;

import dev.dcore.kernel.identity.NodeId;

/// The interface to authenticated encryption of datagrams. To *seal* is to encrypt and
/// authenticate, and to *open* is to verify and decrypt. Confined to the node's loop.
///
/// The cluster's key is never used directly. A separate key is derived from it for each sender, so
/// senders need not coordinate their nonces.
public interface Crypto {
  /// The size of the authentication tag at the end of a sealed datagram.
  int TAG_BYTES = 16;

  int NONCE_BYTES = 12;

  /// The size of a cluster's key.
  int KEY_BYTES = 32;

  /// Derives the key of one sender.
  ///
  /// @param key the cluster's key, of [#KEY_BYTES] bytes
  SenderKey derive(byte[] key, NodeId sender);

  /// Seals and opens the datagrams of one sender, which have this layout:
  ///
  /// ```text
  ///   | ... | nonce, 12 bytes | ... | body | tag, 16 bytes |
  ///   |<------- header ------------>|
  /// ```
  ///
  /// The header is authenticated but not encrypted.
  interface SenderKey {
    /// Encrypts the body in place, and writes the tag.
    ///
    /// @param nonce the offset of the nonce, which must never repeat for this key
    /// @param header the length of the header
    void seal(byte[] bytes, int nonce, int header);

    /// Verifies the tag, and decrypts the body in place.
    ///
    /// @return false if the datagram was modified or sealed with another key; the body must then be
    ///   discarded
    boolean open(byte[] bytes, int nonce, int header);
  }
}
