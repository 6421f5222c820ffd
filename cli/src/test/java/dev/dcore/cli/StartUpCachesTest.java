package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class StartUpCachesTest {
  @TempDir private Path lib;
  @TempDir private Path directory;

  private final List<String> trainedOn = new ArrayList<>();

  private void train(String classPath, Path scratch, Path unusedLog) throws IOException {
    trainedOn.add(classPath);
    Files.writeString(scratch.resolve(StartUpCaches.AGENT_CACHE), "classes");
  }

  @Test
  void cachesAreTrainedOnceOnTheSortedJars() throws Exception {
    Path second = Files.createFile(lib.resolve("a.jar"));
    Path first = Files.createFile(lib.resolve("H.jar"));
    Files.createFile(lib.resolve("jvm-agent.flags"));
    Path leftOver = Files.createDirectories(directory.resolve("training1/trained"));

    new StartUpCaches(lib, directory).refresh(false, this::train);
    new StartUpCaches(lib, directory).refresh(true, this::train);

    assertEquals(List.of(first + File.pathSeparator + second), trainedOn);
    assertEquals("classes", Files.readString(directory.resolve(StartUpCaches.AGENT_CACHE)));
    assertFalse(Files.exists(leftOver.getParent()));
  }

  @Test
  void olderJarsNeedTheirOwnCachesToo() throws Exception {
    new StartUpCaches(lib, directory).refresh(false, this::train);
    Files.setLastModifiedTime(lib, FileTime.fromMillis(0));

    new StartUpCaches(lib, directory).refresh(false, this::train);

    assertEquals(2, trainedOn.size());
  }

  @Test
  void aBuildDuringTheTrainingDiscardsIt() throws Exception {
    StartUpCaches caches = new StartUpCaches(lib, directory);

    caches.refresh(
        false,
        (classPath, scratch, log) -> {
          train(classPath, scratch, log);
          Files.setLastModifiedTime(lib, FileTime.fromMillis(0));
        });

    assertFalse(Files.exists(directory.resolve(StartUpCaches.AGENT_CACHE)));
    caches.refresh(false, this::train);
    assertEquals(2, trainedOn.size());
  }

  /// The OS closes the pipe when the training process exits, even after SIGKILL.
  @Test
  void anAgentOfTheTrainingEndsWithItsInput() throws Exception {
    Process agent =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Training.TiedAgent.class.getName(),
                "agent",
                "--data-dir",
                directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.DISCARD)
            .start();
    try {
      agent.getOutputStream().close();

      assertTrue(agent.waitFor(PATIENCE));
      assertEquals(Training.TiedAgent.ORPHANED, agent.exitValue());
    } finally {
      agent.destroyForcibly();
    }
  }
}
