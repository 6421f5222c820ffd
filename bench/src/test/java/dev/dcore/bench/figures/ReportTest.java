package dev.dcore.bench.figures;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.testbed.process.Machine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the file of results, which is updated one part at a time.
@Tag("static")
class ReportTest {
  @TempDir private Path directory;

  private void put(String part, String figure, String commit) throws CommandFailed {
    Row row = Row.of(new Figure(figure, "s"), Samples.of(1));
    Report.in(directory).put(part, List.of(row), 12.3, commit, "a machine");
  }

  @Test
  void aPartReplacesOnlyItsOwnResults() throws Exception {
    put("store", "writes", "abc1234");
    put("locks", "handovers", "bcd2345");
    put("store", "reads", "cde3456");

    String json = Files.readString(directory.resolve("all-bench.json"));
    for (String kept : List.of("handovers", "bcd2345", "reads", "cde3456", Machine.hardware())) {
      assertTrue(json.contains(kept), json);
    }
    assertFalse(json.contains("writes") || json.contains("abc1234"), json);
  }

  @Test
  void anUnrelatedFileIsNotOverwritten() throws Exception {
    Path file = Files.writeString(directory.resolve("all-bench.json"), "[");

    assertThrows(CommandFailed.class, () -> Report.in(directory));
    assertEquals("[", Files.readString(file));
  }
}
