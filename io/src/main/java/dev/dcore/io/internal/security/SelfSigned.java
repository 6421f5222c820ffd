package dev.dcore.io.internal.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.util.HexFormat;

/// Creates a key with a self-signed certificate, for peers that all hold the same key. The
/// certificate never expires, since renewing it would not change who knows the key.
///
/// Bouncy Castle would add its loading time to a first start, and a Vert.x instance on
/// `dcore-client` does not have it. This class therefore writes the one fixed form of certificate
/// that it needs (RFC 5280, 4.1, version 1):
///
/// ```text
/// { { serial 1, algorithm, issuer, { 2000-01-01, 9999-12-31 }, subject, public key },
///   algorithm, signature }
/// ```
public final class SelfSigned {
  // The tags of DER (X.690).
  private static final int INTEGER = 0x02;
  private static final int BIT_STRING = 0x03;
  private static final int UTF8_STRING = 0x0c;
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;
  private static final int SEQUENCE = 0x30;
  private static final int SET = 0x31;

  // Object identifiers, with their tag and length.
  private static final String ECDSA_WITH_SHA256 = "06082a8648ce3d040302";
  private static final String COMMON_NAME = "0603550403";

  private SelfSigned() {}

  /// Returns the certificate and its private key as PEM. Keep it secret.
  ///
  /// @param commonName a short name in ASCII
  public static String generate(String commonName) {
    KeyPair keys = Authority.newKeys();
    byte[] algorithm = der(SEQUENCE, HexFormat.of().parseHex(ECDSA_WITH_SHA256));
    byte[] text = der(UTF8_STRING, commonName.getBytes(US_ASCII));
    byte[] name =
        der(SEQUENCE, der(SET, der(SEQUENCE, HexFormat.of().parseHex(COMMON_NAME), text)));
    byte[] validity =
        der(
            SEQUENCE,
            der(UTC_TIME, "000101000000Z".getBytes(US_ASCII)),
            der(GENERALIZED_TIME, "99991231235959Z".getBytes(US_ASCII)));
    byte[] serial = der(INTEGER, new byte[] {1});
    byte[] signed =
        der(SEQUENCE, serial, algorithm, name, validity, name, keys.getPublic().getEncoded());
    byte[] noUnusedBits = {0};
    byte[] signature = der(BIT_STRING, noUnusedBits, sign(signed, keys));
    return Pem.block("CERTIFICATE", der(SEQUENCE, signed, algorithm, signature))
        + Pem.of(keys.getPrivate());
  }

  private static byte[] sign(byte[] bytes, KeyPair keys) {
    try {
      Signature signature = Signature.getInstance("SHA256withECDSA");
      signature.initSign(keys.getPrivate());
      signature.update(bytes);
      return signature.sign();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support ECDSA", e);
    }
  }

  /// Encodes a value of less than 64 KiB.
  private static byte[] der(int tag, byte[]... parts) {
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(0x82);
      out.write(length >> Byte.SIZE);
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    for (byte[] part : parts) {
      out.writeBytes(part);
    }
    return out.toByteArray();
  }
}
