package dev.dcore.io.internal.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.contracts.CryptoContract;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.identity.Crypto;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class AesGcmTest extends CryptoContract {
  @Override
  protected Crypto crypto() {
    return new AesGcm();
  }

  /// The expected bytes come from the Python package `cryptography`. Later releases must derive
  /// keys and encrypt in the same way.
  @Test
  void encryptionMatchesAKnownVector() {
    byte[] key = new byte[Crypto.KEY_BYTES];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) i;
    }
    byte[] header = new byte[20];
    for (int i = 0; i < header.length; i++) {
      header[i] = (byte) (100 + i);
    }
    byte[] body = "a datagram".getBytes(StandardCharsets.US_ASCII);
    byte[] bytes = Arrays.copyOf(header, header.length + body.length + Crypto.TAG_BYTES);
    System.arraycopy(body, 0, bytes, header.length, body.length);

    new AesGcm()
        .derive(key, new NodeId(0x0123456789abcdefL, 0x0011223344556677L))
        .seal(bytes, 4, header.length);

    assertEquals(
        "6465666768696a6b6c6d6e6f7071727374757677"
            + "c62e2e71bdc9cbc3f274aab8fa982d9d42b8a89a88dff8fc0e56",
        HexFormat.of().formatHex(bytes));
  }
}
