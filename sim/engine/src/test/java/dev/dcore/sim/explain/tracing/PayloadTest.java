package dev.dcore.sim.explain.tracing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class PayloadTest {
  private static String shown(String... writes) {
    Payload payload = new Payload();
    String text = "";
    for (String each : writes) {
      byte[] bytes = each.getBytes(UTF_8);
      payload.add(bytes, 0, bytes.length);
      text = payload.toString();
    }
    return text;
  }

  @Test
  void binaryBytesAreEscaped() {
    assertEquals("\"\\x00\\x09profile 2\"", shown("\0\t", "profile 2"));
    assertEquals("\"\\x1b[2Jclear\"", shown("\033[2Jclear"));
    assertEquals("0x00000002", shown("\0\0\0\2"));
    assertEquals("13 bytes", shown("\0".repeat(12), "\0"));
  }

  @Test
  void aTextWhoseEndIsNotKeptShowsNoEnd() {
    assertEquals('"' + "€".repeat(100) + "…\"", shown("€".repeat(5_000)));
  }

  @Test
  void onlyTheHeadersDecideHowABodyIsFramed() {
    assertEquals(
        "200 \"a 12 b\"",
        shown(
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: Chunked\r\n\r\n",
            "7\r\na\r\n12\r\n\r\n1\r\nb\r\n0\r\n\r\n"));
    assertEquals(
        "PROPFIND /chunked \"12\"",
        shown("PROPFIND /chunked HTTP/1.1\r\nContent-Length: 4\r\n\r\n12\r\n"));
    assertEquals("200 \"until closed\"", shown("HTTP/1.0 200 OK\r\n\r\nuntil closed"));
  }
}
