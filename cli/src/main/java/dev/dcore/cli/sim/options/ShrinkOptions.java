package dev.dcore.cli.sim.options;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.sim.reports.ReplayTest;
import dev.dcore.cli.sim.reports.ReportFile;
import dev.dcore.cli.sim.reports.ResultJson;
import dev.dcore.cli.sim.reports.SimReport;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.campaign.runner.Shrunk;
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
public final class ShrinkOptions {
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

  public boolean isEnabled() {
    return shrink;
  }

  public boolean writesTest() {
    return junit != null;
  }

  /// Validates the options before any run starts.
  ///
  /// @param only the value of `--only`, or null
  public void check(@Nullable List<String> only) throws CommandFailed {
    Usage.require(
        !shrink || only == null, "use --shrink or --only, not both: --only replays a shrunk run");
    Usage.require(shrink || junit == null, "--junit requires --shrink");
    if (junit == null) {
      return;
    }
    ReportFile.requireDirectory(junit);
    Usage.require(
        SourceVersion.isIdentifier(name(junit)) && !SourceVersion.isKeyword(name(junit)),
        "--junit takes a Java file name, such as Seed7Test.java");
    Usage.require(!Files.exists(junit), junit + " already exists: name a new file for the test");
  }

  private static String name(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.endsWith(JAVA) ? name.substring(0, name.length() - JAVA.length()) : "";
  }

  /// Prints the report with the shrunk run.
  ///
  /// @param reasonIfNotShrunk the explanation to print if `shrunk` is null
  public void print(
      Output output, SimReport report, @Nullable Shrunk shrunk, String reasonIfNotShrunk) {
    if (shrunk == null) {
      report.print(output);
      if (shrink) {
        System.err.println("dcore: there is nothing to shrink: " + reasonIfNotShrunk);
      }
      return;
    }
    report.with("shrunk", ResultJson.of(shrunk)).append("\n" + shrunk.text()).print(output);
  }

  /// Writes the JUnit test if it is requested, and there is a shrunk run.
  public void write(@Nullable Shrunk shrunk, ReplayTest.Generator generator) throws CommandFailed {
    if (junit != null && shrunk != null) {
      try {
        String source = generator.test(shrunk).source(name(junit));
        Files.writeString(junit, ShownText.lines(source), StandardOpenOption.CREATE_NEW);
      } catch (IOException e) {
        throw new CommandFailed("the test cannot be written to " + junit + " (" + e + ")", e);
      }
      System.err.println("dcore: the test is in " + junit);
    }
  }
}
