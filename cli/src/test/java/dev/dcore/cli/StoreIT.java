package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Tests the standalone store of a real agent process.
@Tag("real-time")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StoreIT {
  @TempDir private static Path directory;
  private Dcore dcore;

  @BeforeAll
  void up() throws Exception {
    dcore = new Dcore(directory);
    // `up` must not pass these variables to its agents, which would reject the values.
    new Dcore(directory, Map.of("DCORE_CONFIG", "nope", "DCORE_LOG_LEVEL", "nope"))
        .run("up", "--nodes", "1", "--coordinator", "gossip", "--shared-keys=false", "--detach")
        .succeeded();
  }

  @AfterAll
  void down() throws Exception {
    dcore.run("down");
  }

  @Test
  void textIsTheSameBytesInEveryLocale() throws Exception {
    Dcore plain = new Dcore(directory, Map.of("LC_ALL", "C"));
    plain.run("kv", "put", "имя", "Грета", "--agent", "n1").succeeded();
    plain.run("kv", "put", "год", "2", "--agent", "n1").succeeded();
    // ssh passes on the names of locales that the server lacks.
    Dcore remote =
        new Dcore(directory, Map.of("LC_ALL", "", "LANG", "C.UTF-8", "LC_TIME", "xx_YY.UTF-8"));
    for (Dcore each : List.of(plain, remote, new Dcore(directory, Map.of("LC_ALL", "C.UTF-8")))) {
      assertEquals(
          "Грета", each.run("kv", "get", "имя", "--agent", "n1").succeeded().out().strip());
      String listed = each.run("kv", "list", "--json", "--agent", "n1").succeeded().out();
      assertTrue(listed.contains("\"Грета\"") && listed.contains("\"год\""), listed);
    }
    plain.run("backup", "копия", "--agent", "n1").succeeded();
    assertTrue(Files.exists(directory.resolve("копия")), "the file has another name");
  }

  @Test
  void whatIsAcknowledgedSurvivesAKill() throws Exception {
    AcknowledgedWrites writes = new AcknowledgedWrites();
    try (AcknowledgedWrites.Writer writer = writes.startWriter(dcore.client("n1"))) {
      writer.awaitMore(100);
      dcore.run("checkpoint").succeeded();
      writer.awaitMore(20);
      Dcore.signal("KILL", dcore.pid("n1"));
      var _ = writer.awaitFailure();
    }

    dcore.run("up", "--detach").succeeded();

    writes.assertAllAreAt(dcore.client("n1"), "after it was killed");
  }
}
