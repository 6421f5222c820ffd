package dev.dcore.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.internal.base.process.OperatingSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramsTest {
  @TempDir private Path folder;

  @Test
  void windowsHasItsOwnNamesAndNeedsNoSession() throws Exception {
    assertTrue(Files.createFile(folder.resolve("setsid.exe")).toFile().setExecutable(true));
    Programs windows = new Programs(OperatingSystem.WINDOWS, folder.toString());

    assertTrue(windows.has("setsid"));
    assertFalse(new Programs(OperatingSystem.LINUX, folder.toString()).has("setsid"));
    assertEquals(List.of(), windows.detachPrefix());
  }

  @Test
  @Needs("posix")
  void withoutSetsidACommandKeepsItsIdAndSurvivesTheTerminalsSignals() throws Exception {
    List<String> command =
        new ArrayList<>(new Programs(OperatingSystem.MACOS, folder.toString()).detachPrefix());
    command.addAll(List.of("sh", "-c", "kill -INT $$; kill -HUP $$; echo $$ \"$0\"", "a  b"));

    Process process = new ProcessBuilder(command).start();

    assertEquals(process.pid() + " a  b", process.inputReader().readLine());
  }
}
