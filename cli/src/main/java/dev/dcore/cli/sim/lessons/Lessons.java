package dev.dcore.cli.sim.lessons;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.sim.source.SourceFile;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.kernel.internal.membership.NaturalOrder;
import dev.dcore.sim.campaign.runner.RunLimit;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.runtime.ParallelSeeds;
import dev.dcore.sim.scenario.RunResult;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Loads and runs the exercises of `dcore sim lessons`, either built in or from a directory.
public final class Lessons {
  private static final List<String> BUILT_IN =
      List.of(
          "Bank",
          "Cart",
          "Diary",
          "Clock",
          "Vault",
          "Quorum",
          "Ballot",
          "Mirror",
          "Transfer",
          "Voters");

  /// The number of seeds that run between checks for a failure.
  private static final int BATCH = 2 * Runtime.getRuntime().availableProcessors();

  private static final Duration RUN_TIMEOUT = Duration.ofMinutes(1);

  private Lessons() {}

  /// Loads the built-in lessons.
  static List<Lesson> builtIn() throws CommandFailed {
    List<Lesson> lessons = new ArrayList<>();
    for (String name : BUILT_IN) {
      try (InputStream in = Lessons.class.getResourceAsStream(name + ".md")) {
        lessons.add(
            Lesson.parse(name, TypedText.decode(Objects.requireNonNull(in).readAllBytes())));
      } catch (IOException e) {
        throw new CommandFailed("the lesson " + name + " cannot be read: " + e, e);
      }
    }
    return lessons;
  }

  private static String read(Path file) throws IOException, CommandFailed {
    try {
      return TypedText.decode(Files.readAllBytes(file));
    } catch (TypedText.NotUtf8 e) {
      throw new CommandFailed(file + ": " + e.getMessage(), e);
    }
  }

  /// Reads the lessons in a directory, sorted by name. Markdown files without Java are skipped.
  static List<Lesson> from(Path directory) throws CommandFailed {
    List<Lesson> lessons = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file :
          files
              .filter(each -> each.toString().endsWith(".md"))
              .sorted((a, b) -> NaturalOrder.BY_NAME.compare(name(a), name(b)))
              .toList()) {
        String text = read(file);
        if (text.contains("```java")) {
          lessons.add(Lesson.parse(file.toString(), text));
        }
      }
    } catch (IOException e) {
      throw new CommandFailed(directory + " cannot be read: " + e, e);
    }
    if (lessons.isEmpty()) {
      throw new CommandFailed(directory + " has no lessons: add a Markdown file like Bank.md");
    }
    return lessons;
  }

  private static String name(Path file) {
    return String.valueOf(file.getFileName()).replaceFirst("\\.md$", "");
  }

  /// Runs seeds 1 to `runsMax`, and returns the first failing run, or null if all pass.
  static @Nullable RunResult failure(SourceFile file, int runsMax) {
    TargetPlan plan = file.defaultPlan();
    try (RunLimit runLimit = new RunLimit(plan, RUN_TIMEOUT)) {
      for (int first = 1; first <= runsMax; first += BATCH) {
        List<Long> seeds = ParallelSeeds.range(first, Math.min(BATCH, runsMax - first + 1));
        for (RunResult run : ParallelSeeds.run(seeds, seed -> runLimit.run(plan.trial(seed)))) {
          if (!run.passed()) {
            return run;
          }
        }
      }
    }
    return null;
  }

  /// Compiles a source as if it were in a file of this name.
  public static SourceFile load(String name, String source) throws CommandFailed {
    try {
      Path scratch = Files.createTempDirectory("dcore-lesson");
      Path file = scratch.resolve(name);
      try {
        Files.writeString(file, source);
        return SourceFile.load(file);
      } finally {
        Files.deleteIfExists(file);
        Files.delete(scratch);
      }
    } catch (IOException e) {
      throw new CommandFailed("cannot write the source to a temporary file: " + e, e);
    }
  }
}
