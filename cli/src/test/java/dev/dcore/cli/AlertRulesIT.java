package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Programs;
import dev.dcore.node.internal.base.metrics.Alert;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that Prometheus accepts the output of `dcore metrics --rules`.
@Tag("real-time")
class AlertRulesIT {
  @Test
  void promtoolAcceptsTheRules(@TempDir Path directory) throws Exception {
    Path program = Programs.path("promtool");
    String rules = new Dcore(directory).run("metrics", "--rules").succeeded().out();
    Path file = Files.writeString(directory.resolve("rules.yml"), rules);

    Process check =
        new ProcessBuilder(program.toString(), "check", "rules", "--lint-fatal", file.toString())
            .redirectErrorStream(true)
            .start();

    String said = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, check.waitFor(), said);
    int all = Alert.values().length + 2; // With DcoreAgentDown and DcoreMixedVersions.
    assertTrue(said.contains(" " + all + " rules found"), said);
  }
}
