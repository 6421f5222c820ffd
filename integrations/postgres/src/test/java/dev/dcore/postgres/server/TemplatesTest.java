package dev.dcore.postgres.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.kernel.testing.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Needs({"linux", "postgresql", "gcc", "libc6-dev"})
final class TemplatesTest {
  @Test
  void theServerNeedsNoEntryInPasswd() throws Exception {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can choose a uid");
    Workspace workspace = new Workspace(54_321);
    try {
      Programs programs = Programs.find("Linux", System.getenv(), Programs.DEBIAN);
      Path data = new Templates(programs, workspace).copy(null, List.of(), Instant.EPOCH);
      assertEquals("54321", Files.getOwner(data.resolve("PG_VERSION")).getName());
    } finally {
      workspace.discard();
    }
  }
}
