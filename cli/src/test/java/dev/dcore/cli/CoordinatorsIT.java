package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.admin.JsonObject;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `dcore up` and `dcore lock` with coordinators other than Raft.
@Tag("real-time")
@Tag("soak")
class CoordinatorsIT {

  @TempDir private Path directory;
  private Dcore dcore;

  @BeforeEach
  void begin() {
    dcore = new Dcore(directory);
  }

  @AfterEach
  void end() throws Exception {
    var _ = dcore.run("down");
  }

  @Test
  @Needs("etcd")
  void aCommandIsStoppedWhenEtcdDiesAndUpRestartsIt() throws Exception {
    killServerUnderALock("etcd");
    String note = dcore.run("backup", "queues.backup").succeeded().err();
    assertTrue(note.contains("the keys are stored in etcd and not in this backup"), note);
  }

  @Test
  @Needs("zookeeper")
  @Tag("soak-only")
  void aCommandIsStoppedWhenZooKeeperDiesAndUpRestartsIt() throws Exception {
    killServerUnderALock("ZooKeeper");
  }

  private void killServerUnderALock(String system) throws Exception {
    var _ = dcore.run("up", "--detach", "--nodes", "1", "--coordinator", system).succeeded();
    String shown = dcore.run("coordinator", "show", "--json").succeeded().out();
    String name = JsonObject.parse(shown).text("coordinator");
    assertTrue(system.equalsIgnoreCase(name), name);
    Dcore.Running holder = dcore.start("lock", "l", "--", "sh", "-c", "echo runs; exec sleep 300");
    try {
      Dcore.await(
          "the command runs", PATIENCE, () -> Files.readString(holder.out()).contains("runs"));
      List<ProcessHandle> children = holder.process().children().toList();
      assertFalse(children.isEmpty());

      Path server = directory.resolve(".dcore").resolve(name).resolve("server.json");
      Dcore.signal("KILL", JsonObject.parse(Files.readString(server)).number("pid"));

      assertTrue(holder.process().waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS));
      assertEquals(1, holder.process().exitValue());
      assertTrue(Files.readString(holder.err()).contains("l was lost"));
      assertFalse(children.stream().anyMatch(ProcessHandle::isAlive));
    } finally {
      holder.process().destroy();
    }
    var _ = dcore.run("up", "--detach").succeeded();
    Dcore plain = new Dcore(directory, Map.of("LC_ALL", "C"));
    String locale =
        plain.run("lock", "another", "--wait", "60s", "--", "printenv", "LC_ALL").succeeded().out();
    assertEquals("C\n", locale, "the command has the caller's locale");
  }

  @Test
  void aPackageThatIsMissingIsNamed() throws Exception {
    Path programs = Files.createDirectory(directory.resolve("bin"));
    for (String folder : System.getenv("PATH").split(File.pathSeparator, -1)) {
      for (String name : Objects.requireNonNullElse(new File(folder).list(), new String[0])) {
        if (name.matches("(?!etcd$)\\p{ASCII}+")
            && Files.notExists(programs.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
          Files.createSymbolicLink(programs.resolve(name), Path.of(folder, name));
        }
      }
    }

    Dcore.Ended refused =
        new Dcore(directory, Map.of("PATH", programs.toString()))
            .run("up", "--detach", "--nodes", "1", "--coordinator", "etcd");

    assertEquals(1, refused.exitCode());
    assertTrue(refused.err().contains("install the package etcd-server"), refused::err);
  }
}
