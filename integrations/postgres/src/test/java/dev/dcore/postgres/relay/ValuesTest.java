package dev.dcore.postgres.relay;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.explain.spans.Caller;
import dev.dcore.sim.explain.spans.Lane;
import dev.dcore.sim.explain.spans.SessionSpans;
import dev.dcore.sim.explain.spans.Spans;
import dev.dcore.sim.program.Simulated;
import java.nio.ByteBuffer;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ValuesTest {
  /// A type's send function, an argument, and how its bytes are shown.
  private static final String VALUES =
      """
      boolsend | true | t
      textsend | 'Zürich'::text | Zürich
      date_send | date '1999-02-03' | 1999-02-03
      date_send | date 'infinity' | infinity
      time_send | time '04:05:06.5' | 04:05:06.500
      timetz_send | timetz '04:05+02' | 04:05+02:00
      timestamp_send | timestamp '2026-01-02 03:04:05' | 2026-01-02T03:04:05
      timestamptz_send | timestamptz '-infinity' | -infinity
      interval_send | interval '1 month 2 days 3 hours' | P1M2DT3H
      jsonb_send | jsonb '[1]' | [1]
      array_send | array[[1, 2], [null, 4]]::int8[] | {1,2,NULL,4}
      array_send | array[-0.50] | {-0.50}
      array_send | array[]::text[] | {}
      array_send | array[repeat('a', 32)::uuid] | {aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa}
      point_send | point(0, 0) | \\x00000000000000000000000000000000
      """;

  @Test
  @Tag("slow")
  @Needs({"linux", "postgresql", "gcc", "libc6-dev"})
  void theServersBinaryFormatsAreReadable() {
    Simulated.run(
        1,
        () -> {
          Simulated.heal();
          String url = SimulatedPostgres.on(Simulated.machine("db")).sql("").start().jdbcUrl();
          Statement statement = DriverManager.getConnection(url).createStatement();
          for (String line : VALUES.lines().toList()) {
            String[] parts = line.split(" \\| ", 3);
            ResultSet row =
                statement.executeQuery(
                    "select %1$s(%2$s), pg_typeof(%2$s)::oid".formatted(parts[0], parts[1]));
            assertTrue(row.next());
            assertEquals(
                parts[2], BinaryValue.text(ByteBuffer.wrap(row.getBytes(1)), row.getInt(2)));
          }
        });
  }

  @Test
  void aTruncatedValueIsShownInHex() {
    assertEquals("\\x07", BinaryValue.text(ByteBuffer.wrap(new byte[] {7}), 23));
  }

  /// Vert.x prepares a statement without types, and asks the server for them.
  @Test
  void describedTypesApplyToArgumentsAndRows() {
    List<String> lines = new ArrayList<>();
    var spans =
        new SessionSpans(new Spans(() -> 0), new Lane("db", "main #1", 0), () -> Caller.on("main"));
    Transcript transcript = new Transcript(spans, lines::add, (_, _) -> {});
    String int4 = "\0\0\0\27";
    String seventy = "\0\1\0\0\0\4\0\0\0F";
    String binary = "\0\1\0\1";
    messages("P\0select $1\0\0\0", "DS\0", "S").forEach(transcript::onRequest);
    messages("t\0\1" + int4, "T\0\1" + "\0".repeat(7) + int4 + "\0".repeat(8), "ZI")
        .forEach(transcript::onOutput);
    messages("B\0\0" + binary + seventy + binary, "E\0\0\0\0\0").forEach(transcript::onRequest);
    messages("D" + seventy, "CSELECT 1\0").forEach(transcript::onOutput);
    assertEquals(List.of("select $1 [70] -> SELECT 1 (70)"), lines);
  }

  /// Inserts the length between each message's type and its body.
  private static List<byte[]> messages(String... texts) {
    List<byte[]> messages = new ArrayList<>();
    for (String each : texts) {
      String length = "\0\0\0" + (char) (each.length() + 3);
      messages.add((each.charAt(0) + length + each.substring(1)).getBytes(ISO_8859_1));
    }
    return messages;
  }
}
