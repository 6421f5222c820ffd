package dev.dcore.kernel.internal.wire;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Slice;
import dev.dcore.kernel.internal.identity.Crypto;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The format of every datagram and every stream frame.
///
/// ```text
/// offset
///  0  u32  length       of the whole frame, including this field
///  4  u32  checksum     CRC32C of everything else
///  8  u8   magic        0xDC
///  9  u8   version      3
/// 10  u8   type         the code of the body's message (see MessageTable)
/// 11  u8   key          the number of the encryption key; 0 if not encrypted
/// 12  u32  label        CRC32C of the cluster's label
/// 16  u32  boot         the sender's boot number
/// 20  u64  counter      counts datagrams or stream frames; forms the nonce with the boot number
/// 28  u128 sender       the sender's node id
/// 44  u64  cluster      the cluster's random id; 0 if the sender has no cluster yet
/// 52  ...  body         one encoded message
/// ```
///
/// A datagram omits the first two fields, and begins at the magic byte. It ends with a 16-byte
/// authentication tag over all preceding bytes. Without a key, those 16 bytes hold the checksum and
/// zeros.
///
/// Numbers are big endian. [Seals] encrypts the body of a datagram, and streams use TLS. An unknown
/// version is rejected, but unknown fields inside a body are skipped.
///
/// @param type the code of the message in the body
/// @param label the [#clusterCode] of the cluster's label
/// @param cluster the current id in the sender's [dev.dcore.kernel.internal.identity.ClusterIds]
/// @param sender the node that sent it, or [NodeId#NONE]
/// @param boot the sender's boot number
/// @param counter the sender's frame counter
/// @param body the encoded message. Its array has room for the header and the tag, so that the
///   frame is built without copying
public record Frame(
    int type, int label, long cluster, NodeId sender, long boot, long counter, Slice body) {
  /// The size of a stream frame's header.
  public static final int HEADER_BYTES = 52;

  /// The size of the length and checksum fields.
  private static final int PREFIX_BYTES = 8;

  public static final int DATAGRAM_HEADER_BYTES = HEADER_BYTES - PREFIX_BYTES;
  public static final int TAG_BYTES = Crypto.TAG_BYTES;
  private static final int MAGIC = 0xDC;
  private static final int VERSION = 3;
  private static final int CHECKSUM_OFFSET = 4;

  // This offset and the next three are relative to the magic byte.
  private static final int KEY_OFFSET = 3;

  /// The nonce consists of the boot number and the counter.
  static final int NONCE_OFFSET = 8;

  private static final int SENDER_OFFSET = 20;
  private static final int CLUSTER_OFFSET = 36;
  private static final String CHECKSUM_DIFFERS = "checksum does not match";

  /// The maximum size of a datagram's body.
  public static final int DATAGRAM_BODY_BYTES_MAX =
      Transport.DATAGRAM_BYTES_MAX - DATAGRAM_HEADER_BYTES - TAG_BYTES;

  /// The maximum size of a stream frame's body.
  public static final int STREAM_BODY_BYTES_MAX = Transport.STREAM_FRAME_BYTES_MAX - HEADER_BYTES;

  /// Returns the hash that represents a cluster's label in the header.
  public static int clusterCode(String label) {
    CRC32C crc = new CRC32C();
    crc.update(label.getBytes(StandardCharsets.UTF_8));
    return (int) crc.getValue();
  }

  /// Builds an unencrypted datagram in the body's own array, which must have
  /// [#DATAGRAM_HEADER_BYTES] free before the body and [#TAG_BYTES] after it.
  public byte[] toDatagram() {
    Invariant.check(
        body.length() <= DATAGRAM_BODY_BYTES_MAX, "a datagram's body must fit its size limit");
    byte[] bytes = writeHeader(0, TAG_BYTES);
    Bytes.putInt(bytes, body.end(), checksum(bytes, 0, body.end()));
    return bytes;
  }

  /// Like [#toDatagram], but encrypts and authenticates the datagram.
  ///
  /// @param keyNumber the number that identifies the cluster key in use
  /// @param senderKey this node's key, which is derived from that cluster key
  byte[] toDatagram(int keyNumber, Crypto.SenderKey senderKey) {
    byte[] bytes = writeHeader(0, TAG_BYTES);
    bytes[KEY_OFFSET] = (byte) keyNumber;
    senderKey.seal(bytes, NONCE_OFFSET, DATAGRAM_HEADER_BYTES);
    return bytes;
  }

  /// Builds a stream frame in the body's own array, which must have [#HEADER_BYTES] free before the
  /// body and nothing after it.
  public byte[] toStreamFrame() {
    Invariant.check(
        body.length() <= STREAM_BODY_BYTES_MAX, "a stream frame's body must fit its size limit");
    byte[] bytes = writeHeader(PREFIX_BYTES, 0);
    Bytes.putInt(bytes, 0, bytes.length);
    Bytes.putInt(bytes, CHECKSUM_OFFSET, streamChecksum(bytes));
    return bytes;
  }

  /// Parses an unencrypted datagram and verifies its checksum.
  ///
  /// @throws MalformedFrame when the bytes are not exactly one datagram
  public static Frame ofDatagram(byte[] bytes) throws MalformedFrame {
    Frame frame = ofSealed(bytes);
    requireNoKey(bytes, 0);
    int end = frame.body.end();
    if (Bytes.getInt(bytes, end) != checksum(bytes, 0, end)) {
      throw new MalformedFrame(CHECKSUM_DIFFERS);
    }
    return frame;
  }

  /// Returns the number of the key that encrypted a datagram, or 0 if the datagram is not
  /// encrypted.
  static int key(byte[] bytes) {
    return bytes.length > KEY_OFFSET ? bytes[KEY_OFFSET] & 0xFF : 0;
  }

  /// Parses the header of an encrypted datagram. Until it is decrypted, the body is unreadable and
  /// the sender is not authenticated.
  ///
  /// @throws MalformedFrame when the bytes are not exactly one datagram
  static Frame ofSealed(byte[] bytes) throws MalformedFrame {
    if (bytes.length > Transport.DATAGRAM_BYTES_MAX) {
      throw new MalformedFrame("datagram of " + bytes.length + " bytes is too large");
    }
    requireFrame(bytes, 0, TAG_BYTES);
    return read(bytes, 0, bytes.length - TAG_BYTES);
  }

  /// Returns the unverified sender of a stream frame, or null if the frame is too short.
  public static @Nullable NodeId sender(byte[] bytes) {
    return bytes.length < HEADER_BYTES ? null : id(bytes, PREFIX_BYTES + SENDER_OFFSET);
  }

  /// Returns the message code of a stream frame, which must be well formed.
  public static int type(byte[] bytes) {
    return bytes[PREFIX_BYTES + 2] & 0xFF;
  }

  private static NodeId id(byte[] bytes, int at) {
    return new NodeId(Bytes.getLong(bytes, at), Bytes.getLong(bytes, at + Long.BYTES));
  }

  /// Parses a stream frame and verifies its checksum.
  ///
  /// @throws MalformedFrame when the bytes are not exactly one stream frame
  public static Frame ofStreamFrame(byte[] bytes) throws MalformedFrame {
    if (bytes.length > Transport.STREAM_FRAME_BYTES_MAX) {
      throw new MalformedFrame("stream frame of " + bytes.length + " bytes is too large");
    }
    requireFrame(bytes, PREFIX_BYTES, 0);
    if (Bytes.getInt(bytes, 0) != bytes.length) {
      throw new MalformedFrame("length field does not match");
    }
    requireNoKey(bytes, PREFIX_BYTES);
    if (Bytes.getInt(bytes, CHECKSUM_OFFSET) != streamChecksum(bytes)) {
      throw new MalformedFrame(CHECKSUM_DIFFERS);
    }
    return read(bytes, PREFIX_BYTES, bytes.length);
  }

  /// Writes the header into the body's array, with the magic byte at `at`, and returns the array.
  private byte[] writeHeader(int at, int tagBytes) {
    byte[] bytes = body.bytes();
    Invariant.check(
        body.offset() == at + DATAGRAM_HEADER_BYTES && bytes.length == body.end() + tagBytes,
        "a body's array must have exactly the room for its frame");
    bytes[at] = (byte) MAGIC;
    bytes[at + 1] = (byte) VERSION;
    bytes[at + 2] = (byte) type;
    Bytes.putInt(bytes, at + 4, label);
    Bytes.putInt(bytes, at + NONCE_OFFSET, (int) boot);
    Bytes.putLong(bytes, at + NONCE_OFFSET + Integer.BYTES, counter);
    Bytes.putLong(bytes, at + SENDER_OFFSET, sender.high());
    Bytes.putLong(bytes, at + SENDER_OFFSET + Long.BYTES, sender.low());
    Bytes.putLong(bytes, at + CLUSTER_OFFSET, cluster);
    return bytes;
  }

  private static void requireFrame(byte[] bytes, int at, int tagBytes) throws MalformedFrame {
    if (bytes.length < at + DATAGRAM_HEADER_BYTES + tagBytes) {
      throw new MalformedFrame("frame of only " + bytes.length + " bytes");
    }
    if ((bytes[at] & 0xFF) != MAGIC) {
      throw new MalformedFrame("magic byte does not match");
    }
    int version = bytes[at + 1] & 0xFF;
    if (version != VERSION) {
      throw new MalformedFrame("frame version " + version + " is not known");
    }
  }

  private static void requireNoKey(byte[] bytes, int at) throws MalformedFrame {
    if (bytes[at + KEY_OFFSET] != 0) {
      throw new MalformedFrame("frame is encrypted, but no key is available");
    }
  }

  private static Frame read(byte[] bytes, int at, int end) {
    int bodyOffset = at + DATAGRAM_HEADER_BYTES;
    return new Frame(
        bytes[at + 2] & 0xFF,
        Bytes.getInt(bytes, at + 4),
        Bytes.getLong(bytes, at + CLUSTER_OFFSET),
        id(bytes, at + SENDER_OFFSET),
        Integer.toUnsignedLong(Bytes.getInt(bytes, at + NONCE_OFFSET)),
        Bytes.getLong(bytes, at + NONCE_OFFSET + Integer.BYTES),
        new Slice(bytes, bodyOffset, end - bodyOffset));
  }

  private static int checksum(byte[] bytes, int from, int end) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, end - from);
    return (int) crc.getValue();
  }

  /// Computes a stream frame's checksum, over the length field and everything after the checksum
  /// field.
  private static int streamChecksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, CHECKSUM_OFFSET);
    crc.update(bytes, PREFIX_BYTES, bytes.length - PREFIX_BYTES);
    return (int) crc.getValue();
  }
}
