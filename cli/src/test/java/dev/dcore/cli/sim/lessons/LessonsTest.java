package dev.dcore.cli.sim.lessons;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.sim.source.ProtocolFile;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.CheckResult.Verdict.Violated;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
final class LessonsTest {
  private static final String TEXT =
      """
      # Sum: one and one

      It is two.

      ```java
      int sum = 1;
      int other = 1;
      ```

      ## Hint

      Count.

      ## Answer

      ```diff
      -int sum = 1;
      +int sum = 2;
      ```
      """;

  static List<Lesson> builtIn() throws CommandFailed {
    return Lessons.builtIn();
  }

  @Tag("soak")
  @ParameterizedTest
  @MethodSource("builtIn")
  void itsMistakeIsFoundAndItsAnswerIsRight(Lesson lesson) throws CommandFailed {
    assertTrue(lesson.source().lines().count() <= 100, "a lesson is short");
    assertTrue(lesson.source().lines().allMatch(line -> line.length() <= 100));
    assertFalse(lesson.hints().isEmpty());

    ProtocolFile broken = Searches.load(lesson.name(), lesson.source());
    ProtocolFile fixed = Searches.load(lesson.name(), lesson.fixedSource());
    assertNotNull(Lessons.failure(broken, 1_000));
    assertNull(Lessons.failure(fixed, Soak.size("dcore.lessons.runs", 8, 200)));

    assertEquals(broken.bounds(), fixed.bounds());
    Violated found = Searches.violation(broken, broken.bounds());
    assertTrue(found.why().startsWith("it is not true that "), found.why());
    // Outside a soak run, search only to the depth at which the bug was found.
    int depth = Soak.ON ? Bounds.UNLIMITED : found.run().size() - broken.bounds().nodes();
    Searches.of(fixed, fixed.bounds().withDepth(depth)).assertPassed();
  }

  @Test
  void aLessonIsParsed() throws CommandFailed {
    Lesson lesson = Lesson.parse("sum.md", TEXT.replace("\n", "\r\n"));

    assertEquals("Sum.java", lesson.file());
    assertEquals("It is two.", lesson.promise());
    assertEquals(List.of("Count."), lesson.hints());
    assertEquals("int sum = 2;\nint other = 1;\n", lesson.fixedSource());
  }

  @Test
  void aDiffThatDoesNotApplyIsReported() {
    CommandFailed failed =
        assertThrows(
            CommandFailed.class,
            () -> Lesson.parse("sum.md", TEXT.replace("-int sum = 1;", "-int sum = 3;")));

    assertEquals(
        "sum.md: these lines of the answer must occur exactly once in the source:\nint sum = 3;",
        failed.getMessage());
  }
}
