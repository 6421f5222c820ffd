package dev.dcore.cli.sim;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.base.ShownText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import javax.lang.model.SourceVersion;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// A picocli mixin for `--shrink` and `--junit`, which minimize a failing run and save it as a
/// test.
final class ShrinkOptions {
  private static final String JAVA = ".java";

  @Option(
      names = "--shrink",
      description =
          "Shrinks a failing run to the few random draws that cause the failure, and "
              + "describes them. With --runs, shrinks the first failing run printed.")
  private boolean shrink;

  @Option(
      names = "--junit",
      paramLabel = "FILE.java",
      description = "Writes a JUnit test that replays the shrunk run.")
  private @Nullable Path junit;

  boolean isEnabled() {
    return shrink;
  }

  boolean writesTest() {
    return junit != null;
  }

  /// Validates the options before any run starts.
  ///
  /// @param only the value of `--only`, or null
  void check(@Nullable List<String> only) throws CommandFailed {
    PlanOptions.require(
        !shrink || only == null, "use --shrink or --only, not both: --only replays a shrunk run");
    PlanOptions.require(shrink || junit == null, "--junit requires --shrink");
    if (junit == null) {
      return;
    }
    ShowCommand.requireDirectory(junit);
    PlanOptions.require(
        SourceVersion.isIdentifier(name(junit)) && !SourceVersion.isKeyword(name(junit)),
        "--junit takes a Java file name, such as Seed7Test.java");
    PlanOptions.require(
        !Files.exists(junit), junit + " already exists: name a new file for the test");
  }

  private static String name(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.endsWith(JAVA) ? name.substring(0, name.length() - JAVA.length()) : "";
  }

  /// Prints the report with the shrunk run, and writes the JUnit test if requested.
  ///
  /// @param reasonIfNotShrunk the explanation to print if `shrunk` is null
  void print(Output output, SimReport report, @Nullable Shrunk<?> shrunk, String reasonIfNotShrunk)
      throws CommandFailed {
    if (shrunk == null) {
      report.print(output);
      if (shrink) {
        System.err.println("dcore: there is nothing to shrink: " + reasonIfNotShrunk);
      }
      return;
    }
    report.with("shrunk", shrunk.json()).append("\n" + shrunk.text()).print(output);
    write(shrunk);
  }

  /// Writes the JUnit test if requested.
  void write(Shrunk<?> shrunk) throws CommandFailed {
    if (junit != null) {
      try {
        String source = shrunk.test().source(name(junit));
        Files.writeString(junit, ShownText.lines(source), StandardOpenOption.CREATE_NEW);
      } catch (IOException e) {
        throw new CommandFailed("the test cannot be written to " + junit + " (" + e + ")", e);
      }
      System.err.println("dcore: the test is in " + junit);
    }
  }
}
