package dev.dcore.sim.sockets;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Parses a DNS query with one question, and builds replies to it (RFC 1035, 4.1). The fields and
/// their sizes in bytes are:
///
/// ```text
/// header    id:2 flags:2 questions:2 answers:2 authorities:2 additional:2
/// question  (length:1 label)* 0 type:2 class:2
/// answer    pointer to the name:2 type:2 class:2 ttl:4 length:2 address:4
/// ```
///
/// @param bytes the header and the question
record DnsQuery(String name, byte[] bytes) {
  private static final int HEADER_BYTES = 12;
  private static final int TYPE_AND_CLASS_BYTES = 4;
  private static final int ANSWER_BYTES = 16;
  private static final int RESPONSE_AND_OPCODE = 0xf800;
  private static final int RECURSION_DESIRED = 0x0100;

  /// The header flags of a response: QR, authoritative answer, and recursion available.
  private static final int RESPONSE = 0x8480;

  private static final int SERVER_FAILURE = 2;
  private static final int NO_SUCH_NAME = 3;
  private static final short POINTER_TO_QUESTION_NAME = (short) (0xc000 | HEADER_BYTES);
  private static final short TYPE_A = 1;
  private static final short TYPE_ANY = 255;
  private static final short CLASS_IN = 1;

  /// Parses a query.
  ///
  /// @return null if the datagram is not a standard query with one question
  static @Nullable DnsQuery parse(byte[] datagram) {
    StringJoiner name = new StringJoiner(".");
    int offset = HEADER_BYTES;
    while (offset < datagram.length
        && datagram[offset] > 0
        && offset + datagram[offset] < datagram.length) {
      name.add(new String(datagram, offset + 1, datagram[offset], StandardCharsets.ISO_8859_1));
      offset += 1 + datagram[offset];
    }
    int end = offset + 1 + TYPE_AND_CLASS_BYTES;
    ByteBuffer header = ByteBuffer.wrap(datagram);
    boolean valid =
        end <= datagram.length
            && datagram[offset] == 0
            && (header.getShort(2) & RESPONSE_AND_OPCODE) == 0
            && header.getShort(4) == 1;
    return valid ? new DnsQuery(name.toString(), Arrays.copyOf(datagram, end)) : null;
  }

  /// Returns a reply with an A record for the address. Queries for other record types get an empty
  /// answer.
  byte[] answer(InetAddress address) {
    short type = ByteBuffer.wrap(bytes).getShort(bytes.length - TYPE_AND_CLASS_BYTES);
    if (type != TYPE_A && type != TYPE_ANY) {
      return reply(0, 0);
    }
    byte[] reply = reply(0, 1);
    byte[] data = address.getAddress();
    ByteBuffer answer = ByteBuffer.wrap(reply, bytes.length, ANSWER_BYTES);
    answer.putShort(POINTER_TO_QUESTION_NAME).putShort(TYPE_A).putShort(CLASS_IN);
    answer.putInt(NameService.TTL_SECONDS).putShort((short) data.length).put(data);
    return reply;
  }

  byte[] noSuchName() {
    return reply(NO_SUCH_NAME, 0);
  }

  byte[] serverFailure() {
    return reply(SERVER_FAILURE, 0);
  }

  private byte[] reply(int code, int answers) {
    byte[] reply = Arrays.copyOf(bytes, bytes.length + answers * ANSWER_BYTES);
    ByteBuffer header = ByteBuffer.wrap(reply);
    int flags = RESPONSE | (header.getShort(2) & RECURSION_DESIRED) | code;
    header.putShort(2, (short) flags).putShort(6, (short) answers).putInt(8, 0);
    return reply;
  }
}
