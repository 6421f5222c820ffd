package dev.dcore.io.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TargetTest {
  private static final int RUNS = 20_000;
  private static final String ALPHABET = "/?&=%+:#ab0F \0\u00c3\u00bc\u00ff";

  @Test
  void parametersAreInTheirOrder() throws Exception {
    Target target = Target.parse("http://here/v1/a%20b?x=1&y&=z&x=&%78=a=b+%2B");
    assertEquals("/v1/a b", target.path());
    StringBuilder said = new StringBuilder();
    for (Target.Parameter each : target.parameters()) {
      said.append(each.name()).append('<').append(Target.text(each.value())).append('>');
    }
    assertEquals("x<1>x<>x<a=b +>", said.toString());
  }

  /// Random input must either parse or be rejected with a 400, and never throw anything else.
  @Test
  void anyTextIsATargetOrRefused() {
    Random random = new Random(7);
    int refused = 0;
    for (int run = 0; run < RUNS; run++) {
      StringBuilder text = new StringBuilder();
      for (int left = random.nextInt(24); left > 0; left--) {
        text.append(ALPHABET.charAt(random.nextInt(ALPHABET.length())));
      }
      try {
        Target.parse(text.toString());
      } catch (RequestRefused e) {
        assertEquals(400, e.status());
        refused++;
      }
    }
    assertTrue(refused > RUNS / 10 && refused < RUNS, "both happen");
  }

  @Test
  void binaryParametersRoundTrip() throws Exception {
    Random random = new Random(7);
    for (int run = 0; run < 1_000; run++) {
      byte[] bytes = new byte[random.nextInt(64)];
      random.nextBytes(bytes);
      String text = new String(bytes, StandardCharsets.ISO_8859_1);
      String encoded = URLEncoder.encode(text, StandardCharsets.ISO_8859_1);
      assertArrayEquals(bytes, Target.parse("/?k=" + encoded).parameters().getFirst().value());
    }
  }

  @Test
  void aSlashInTheQueryDoesNotBeginThePath() throws Exception {
    Target target = Target.parse("http://here?x=/v1/kv");

    assertEquals("/", target.path());
    assertEquals("/v1/kv", Target.text(target.parameters().getFirst().value()));
  }
}
