package dev.dcore.checks.manual;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.checks.manual.ManualPage.Block;
import dev.dcore.checks.manual.ManualPage.Kind;
import dev.dcore.kernel.testing.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A user's first hour in a new checkout, with real builds. `GateTest` is the short form.
@Tag("soak")
@Tag("soak-only")
@Needs("git")
class FreshCloneIT {
  private static final String SIMULATE = "./dcore sim raft --runs 1";
  private static final String PASSES = ": pass";

  /// Ends the launcher and its Maven as a power loss would, once a module's jar has been written.
  /// What is left of the jar is newer than the classes, so Maven alone would keep it.
  private static final String KILL_A_BUILD =
      """
      setsid ./dcore version &
      until [[ -s io/target/dcore-io.jar ]]; do sleep 0.1; done
      kill -KILL -- -$!
      wait $! || truncate --size=1000 io/target/dcore-io.jar
      """;

  private Clone clone;

  @BeforeEach
  void makeTheClone(@TempDir Path scratch) throws Exception {
    clone = Clone.in(scratch);
  }

  @Test
  void commandsRunAfterInstall() throws Exception {
    // The Javadoc takes as long as the compiler, and `JavadocTest` builds it.
    var _ = clone.run("./dcore install -Dmaven.javadoc.skip=true");

    String said = clone.run(SIMULATE);

    assertTrue(said.contains(PASSES), said);
    assertFalse(said.contains("building"), said);
    assertTrue(Files.isDirectory(clone.repository().resolve("dev/dcore/dcore-node")));
  }

  @Test
  void theManualsCommandInstallsTheLibrariesFromAGitUrl() throws Exception {
    String command = ManualPage.named("embedding").find("(?m)^(.*git clone.*)$");

    var _ = clone.run("export TMPDIR=$PWD/.. DCORE_URL=file://$0 DCORE_REF=HEAD; " + command);

    for (String artifact : List.of("dcore-bom", "dcore-node", "dcore-sim-core")) {
      assertTrue(Files.isDirectory(clone.repository().resolve("dev/dcore", artifact)), artifact);
    }
  }

  @Test
  void commandsRunAfterEveryKindOfBuild() throws Exception {
    for (String before :
        new String[] {
          KILL_A_BUILD,
          "rm cli/target/lib/picocli-*.jar",
          "./dcore javadoc",
          "./dcore dist",
          "./dcore test -pl io -Dtest=PrivateFilesTest",
          "mvn -B -q clean -pl cli"
        }) {
      var _ = clone.run(before);

      String said = clone.run(SIMULATE);

      assertTrue(said.contains(PASSES), before + ": " + said);
    }
  }

  @Test
  @Tag("real-time")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void theReadmeAndTheTutorialRunAsShown() throws Exception {
    follow(ManualPage.readme());
    // The tutorial shows the versions of a new store.
    var _ = clone.run("rm -r .dcore");
    follow(ManualPage.named("tutorial"));
  }

  private void follow(ManualPage page) throws Exception {
    PagePrograms.saveSimulated(page, clone.root());
    try (PageShell shell = PageShell.in(clone, page)) {
      for (Block block : page.blocks()) {
        if (block.kind() != Kind.JAVA) {
          block.compare(shell.run(block));
        } else if (PagePrograms.simulatedAs(block, page).isEmpty()) {
          block.compare(shell.run(asOwnProject(block, page)));
        }
      }
    }
  }

  /// The steps that the tutorial gives in prose. Maven ends with a code for the terminal.
  private static Block asOwnProject(Block program, ManualPage page) {
    String commands =
        """
        %s
        cat >pom.xml <<'END'
        %sEND
        cat >src/main/java/Hello.java <<'END'
        %sEND
        %s >printed
        head -n 1 printed
        cd - >/dev/null
        """
            .formatted(
                page.find("`(mkdir -p [^`]*)`"),
                page.find("(?s)```xml\n(.*?)```"),
                program.code(),
                page.find("(?m)^(mvn .*exec:java.*)$"));
    return new Block(page.name(), program.line(), Kind.SHELL, commands, Optional.empty());
  }
}
