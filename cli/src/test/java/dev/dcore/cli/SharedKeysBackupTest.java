package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.node.Node;
import dev.dcore.sim.program.InSimulator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Two agents share keys by gossip. After a backup, one key is deleted and one overwritten.
@Tag("slow")
@ExtendWith(InSimulator.class)
class SharedKeysBackupTest {
  @TempDir private Path directory;
  private Dcore dcore;
  private List<Path> homes;

  @BeforeEach
  void backUpAndMakeMistakes() throws Exception {
    dcore = new Dcore(directory);
    LocalAgents.up(dcore, 2, "gossip").close();
    homes =
        dcore.cluster().nodes().stream()
            .map(each -> each.directory(dcore.dataDirectory()))
            .toList();
    try (LocalAgents agents = LocalAgents.start(dcore)) {
      for (String key : List.of("deleted", "overwritten", "untouched")) {
        agents.node("n1").keyValues().put(key, "good");
      }
      dcore.run("config", "set", "limit", "1").succeeded();
      dcore.run("config", "set", "limit", "2").succeeded();
      dcore.run("service", "register", "web", "--port", "1", "--agent", "n1").succeeded();
      String said = dcore.run("backup", "b", "--agent", "n1").succeeded().out().strip();
      assertTrue(said.endsWith("b holds 3 shared keys, 1 service, 1 setting"), said);
      dcore.run("kv", "delete", "deleted").succeeded();
      dcore.run("kv", "put", "overwritten", "oops").succeeded();
    }
  }

  @Test
  void aRestoreSaysThatItMergedAndItsAdviceReturnsToTheBackup() throws Exception {
    String said = dcore.run("restore", "b", "--agent", "n1").succeeded().out();
    assertTrue(said.contains("3 shared keys, 1 service, 1 setting: merged, not rolled back"), said);
    assertTrue(said.contains("keeps a later change or deletion for 2 of"), said);
    assertTrue(said.contains("delete dcore-crdt-* from every member's data directory"), said);
    assertValues(Optional.empty(), "oops");

    for (Path home : homes) {
      try (var files = Files.newDirectoryStream(home, "dcore-crdt-*")) {
        for (Path file : files) {
          PrivateFiles.deleteTree(file);
        }
      }
    }
    dcore.run("restore", "b", "--agent", "n1").succeeded();
    assertValues(Optional.of("good"), "good");
  }

  @Test
  void newDirectoriesGetTheKeysAndNoRaftStore() throws Exception {
    for (Path home : homes) {
      PrivateFiles.deleteTree(home);
    }
    dcore.run("restore", "b", homes.get(0).toString(), homes.get(1).toString()).succeeded();

    assertValues(Optional.of("good"), "good");
    assertEquals(List.of(), Node.findVoters(homes.getFirst()));
  }

  private void assertValues(Optional<String> deleted, String overwritten) throws Exception {
    try (LocalAgents agents = LocalAgents.start(dcore)) {
      var keys = agents.node("n2").keyValues();
      Dcore.await(
          "n2 has the values",
          PATIENCE,
          () ->
              keys.get("deleted").equals(deleted)
                  && keys.get("overwritten").equals(Optional.of(overwritten)));
    }
  }
}
