package dev.dcore.cli.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class SpanConverterTest {
  @ParameterizedTest
  @CsvSource({
    "30, 30000",
    "30s, 30000",
    "500ms, 500",
    "1m30s, 90000",
    "1d, 86400000",
    "365d, 31536000000",
    "1h0.5s, 3600500",
    "0.0001s, 1",
    "' 5m\r', 300000"
  })
  void spansAsPeopleWriteThem(String text, long millis) {
    assertEquals(millis, new SpanConverter().convert(text).toMillis());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0", "0s", "-1", "5x", "30s1m", "1m30", "1m 30s", "1y", "1e3s"})
  void theErrorForAnInvalidDurationStatesTheRule(String text) {
    String said =
        String.valueOf(
            assertThrows(TypeConversionException.class, () -> new SpanConverter().convert(text))
                .getMessage());
    assertTrue(said.contains("must be positive") && said.contains("1m30s"), said);
  }

  @Test
  void aPrintedDurationCanBeParsedAgain() {
    assertEquals("365d", SpanConverter.text(31_536_000_000L));
    assertEquals("1m30s", SpanConverter.text(90_000));
    assertEquals("1s500ms", SpanConverter.text(1_500));
  }
}
