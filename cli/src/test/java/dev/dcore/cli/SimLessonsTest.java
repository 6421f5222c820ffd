package dev.dcore.cli;

import static dev.dcore.cli.SimCommandTest.sim;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the output of `dcore sim lessons`.
final class SimLessonsTest {
  @TempDir private Path directory;

  @Test
  void thereAreTenLessonsWithHintsAndAnswers() {
    assertTrue(sim("lessons").out().contains("\n10  Voters "));
    assertTrue(sim("lessons", "3", "--hint").out().contains("lessons 3 --hint 2"));
    assertTrue(sim("lessons", "3", "--hint=2").out().contains("lessons 3 --answer"));
    assertTrue(sim("lessons", "diary", "--answer").out().contains("\n+ "));
    assertEquals(2, sim("lessons", "11").exitCode());
  }

  @Test
  @Tag("slow")
  void aFileThatWasChangedIsNotOverwritten() throws Exception {
    Path mine = Files.writeString(directory.resolve("Bank.java"), "my work");

    Process lesson =
        ChildCommand.builder("sim", "lessons", "1")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String said = lesson.inputReader().readAllAsString();

    assertEquals(0, lesson.waitFor(), said);
    assertEquals("my work", Files.readString(mine));
  }

  @Test
  void aTeacherHasOwnLessons() throws IOException {
    String from = "--from=" + directory;
    assertTrue(sim("lessons", from).err().contains("has no lesson"));

    Files.writeString(
        directory.resolve("1.md"),
        "# Mine: a title\n\nA promise.\n\n```java\na\n```\n\n## Answer\n\n```diff\n-a\n+b\n```\n");
    Files.writeString(directory.resolve("README.md"), "# About these\n");

    Ended listed = sim("lessons", from);
    assertTrue(listed.out().startsWith("1  Mine  a title"), listed.out() + listed.err());
  }
}
