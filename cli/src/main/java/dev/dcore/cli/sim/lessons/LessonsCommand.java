package dev.dcore.cli.sim.lessons;

import static dev.dcore.cli.sim.options.Usage.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.sim.reports.Launcher;
import dev.dcore.cli.sim.reports.SimReport;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.scenario.RunResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `dcore sim lessons`. Each lesson is a protocol with one bug for the user to find.
@Command(
    name = "lessons",
    description = {
      "Exercises in finding classic distributed systems bugs.",
      "Lists the lessons. Given a lesson, writes its protocol to the current directory."
    })
public final class LessonsCommand implements Callable<Integer> {
  private static final int RUNS = 1_000;

  /// The number of runs that a lesson's corrected source must pass with `--check`.
  private static final int FIXED_RUNS = 200;

  @Mixin private Output output = new Output();

  @Parameters(
      arity = "0..1",
      paramLabel = "LESSON",
      hideParamSyntax = true,
      description = "The lesson's number or name, such as Bank.")
  private @Nullable String lessonName;

  @Option(
      names = "--hint",
      arity = "0..1",
      fallbackValue = "1",
      paramLabel = "N",
      description = "Prints hint N (default: the first).")
  private @Nullable Integer hint;

  @Option(names = "--answer", description = "Explains the bug and shows the fix.")
  private boolean answer;

  @Option(
      names = "--from",
      paramLabel = "DIR",
      description = "Uses the lessons in this directory instead of the built-in ones.")
  private @Nullable Path lessonDirectory;

  @Option(
      names = "--check",
      description =
          "For teachers: checks that the simulator finds the bug and that the fix passes.")
  private boolean check;

  @Override
  public Integer call() throws CommandFailed {
    List<Lesson> lessons =
        lessonDirectory == null ? Lessons.builtIn() : Lessons.from(lessonDirectory);
    if (check) {
      return check(lessonName == null ? lessons : List.of(findLesson(lessons, lessonName)));
    }
    if (lessonName == null) {
      require(hint == null && !answer, "name a lesson, such as 1");
      return list(lessons);
    }
    Lesson lesson = findLesson(lessons, lessonName);
    require(hint == null || !answer, "use --hint or --answer, not both");
    if (answer) {
      return print(lesson, "answer", lesson.answer());
    }
    if (hint != null) {
      return hint(lesson, hint);
    }
    return begin(lesson);
  }

  private static Lesson findLesson(List<Lesson> lessons, String lessonName) throws CommandFailed {
    if (lessonName.matches("\\d{1,4}")) {
      int number = Integer.parseInt(lessonName);
      require(
          number >= 1 && number <= lessons.size(), "choose a lesson from 1 to " + lessons.size());
      return lessons.get(number - 1);
    }
    String name = lessonName.replaceFirst("(?i)\\.java$", "").toLowerCase(Locale.ROOT);
    for (Lesson each : lessons) {
      if (each.name().toLowerCase(Locale.ROOT).equals(name)) {
        return each;
      }
    }
    throw CommandFailed.unknown("lesson", lessonName, lessons.stream().map(Lesson::name).toList());
  }

  private int list(List<Lesson> lessons) throws CommandFailed {
    List<JsonObject> rows = new ArrayList<>();
    for (Lesson lesson : lessons) {
      rows.add(
          new JsonObject()
              .with("number", rows.size() + 1)
              .with("name", lesson.name())
              .with("title", lesson.title())
              .with("here", fileStatus(lesson)));
    }
    if (output.json()) {
      System.out.println(Output.prettyJson(rows));
      return 0;
    }
    System.out.print(
        Output.table(
            rows.stream()
                .map(row -> row.values().stream().map(String::valueOf).toList())
                .toList()));
    System.out.println("Begin with: " + command("1"));
    return 0;
  }

  /// Returns the state of the lesson's file in the current directory: `begun` if it is unmodified,
  /// `changed` if it has been edited, or an empty string if it does not exist.
  private static String fileStatus(Lesson lesson) throws CommandFailed {
    Path file = Path.of(lesson.file());
    try {
      return !Files.exists(file)
          ? ""
          : Arrays.equals(Files.readAllBytes(file), lesson.source().getBytes(UTF_8))
              ? "begun"
              : "changed";
    } catch (IOException e) {
      throw new CommandFailed(file + " cannot be read: " + e, e);
    }
  }

  private int begin(Lesson lesson) throws CommandFailed {
    Path file = Path.of(lesson.file());
    boolean changed = fileStatus(lesson).equals("changed");
    try {
      if (!changed) {
        Files.writeString(file, lesson.source());
      }
    } catch (IOException e) {
      throw new CommandFailed(file + " cannot be written: " + e, e);
    }
    String run = Launcher.name() + " sim run " + file + " --runs " + RUNS;
    return output.lines(
        new JsonObject()
            .with("file", file.toString())
            .with("written", !changed)
            .with("promise", lesson.promise())
            .with("command", run),
        _ ->
            lesson.promise()
                + "\n\nA bug breaks this guarantee. Find it and fix it:\n\n  "
                + run
                + "\n  "
                + Launcher.name()
                + " sim check "
                + file
                + "\n  "
                + command(lessonName + " --hint")
                + "\n  "
                + command(lessonName + " --answer")
                + "\n\n"
                + (changed
                    ? file + " already exists and has changes, so it was not overwritten.\n"
                    : "The protocol is in " + file + ".\n"));
  }

  private int hint(Lesson lesson, int number) throws CommandFailed {
    int count = lesson.hints().size();
    require(
        number >= 1 && number <= count,
        count == 0 ? lesson.name() + " has no hint" : "choose a hint from 1 to " + count);
    String next = number < count ? "--hint " + (number + 1) : "--answer";
    return print(
        lesson,
        "hint",
        lesson.hints().get(number - 1) + "\n\nMore: " + command(lessonName + " " + next));
  }

  private int print(Lesson lesson, String jsonField, String text) {
    return output.lines(
        new JsonObject().with("name", lesson.name()).with(jsonField, text),
        _ -> ShownText.lines(text) + "\n");
  }

  private String command(String arguments) {
    return Launcher.name()
        + " sim lessons "
        + (lessonDirectory == null
            ? ""
            : "--from " + Output.quoted(lessonDirectory.toString()) + " ")
        + arguments;
  }

  private int check(List<Lesson> lessons) throws CommandFailed {
    List<JsonObject> checked = new ArrayList<>();
    boolean allPassed = true;
    for (Lesson lesson : lessons) {
      RunResult originalFailure =
          Lessons.failure(Lessons.load(lesson.file(), lesson.source()), RUNS);
      RunResult failureAfterFix =
          Lessons.failure(Lessons.load(lesson.file(), lesson.fixedSource()), FIXED_RUNS);
      allPassed &= originalFailure != null && failureAfterFix == null;
      String originalResult =
          originalFailure == null
              ? "none of " + RUNS + " runs fails"
              : "seed " + originalFailure.seed() + " fails: " + originalFailure.failure();
      String fixedResult =
          failureAfterFix == null
              ? "the answer passes " + FIXED_RUNS + " runs"
              : "but the answer fails too, with seed "
                  + failureAfterFix.seed()
                  + ": "
                  + failureAfterFix.failure();
      if (!output.json()) {
        Output.next(lesson.name() + ": " + originalResult + "; " + fixedResult);
      }
      checked.add(
          new JsonObject()
              .with("name", lesson.name())
              .with(
                  "verdict", SimReport.verdict(originalFailure != null && failureAfterFix == null))
              .with("mistake", originalResult)
              .with("answer", fixedResult));
    }
    if (output.json()) {
      System.out.println(Output.prettyJson(checked));
    }
    return allPassed ? 0 : 1;
  }
}
