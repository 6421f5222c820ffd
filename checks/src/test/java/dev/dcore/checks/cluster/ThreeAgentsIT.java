package dev.dcore.checks.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.Dcore;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The one test of `./dcore test` on real agents. It needs no tag to run alone, since Maven runs
/// this module last, and its integration tests after its unit tests.
class ThreeAgentsIT {
  @Test
  void anAcknowledgedWriteSurvivesTheLeader(@TempDir Path directory) throws Exception {
    Dcore dcore = new Dcore(directory);
    try {
      dcore.run("up", "--detach").succeeded();
      dcore.run("kv", "put", "greeting", "hello").succeeded();
      String leader = dcore.leader();

      Dcore.signal("KILL", dcore.pid(leader));

      String survivor = leader.equals("n1") ? "n2" : "n1";
      Dcore.Ended read = dcore.run("kv", "get", "greeting", "--agent", survivor).succeeded();
      assertEquals("hello", read.out().strip());
    } finally {
      dcore.run("down");
    }
  }
}
