package dev.dcore.cli.sim.options;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.campaign.seeds.Origin;
import dev.dcore.sim.loading.ClassPath;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// A picocli mixin with the options that set the class path for a source file that runs in the
/// simulator. A replay needs the same JDK and class path as the original run. An [Origin]
/// identifies both, so that a difference can be reported.
public final class ClassPathOption {
  @Option(
      names = {"--class-path", "--classpath"},
      paramLabel = "PATH",
      description =
          "Classes and jars that the file uses, as for java: 'target/classes:lib/*'. "
              + "Simulated processes can then load only these classes and the file's own.")
  private String classPath = "";

  @Option(
      names = "--origin",
      paramLabel = "JDK:HASH",
      description =
          "The JDK and class path hash of the original run, as printed in its replay command. "
              + "Warns if the current JDK or class path differs.")
  private @Nullable String origin;

  /// Returns the class path as typed, or an empty string if none was given.
  public String argument() {
    return classPath.strip();
  }

  public List<Path> entries() throws CommandFailed {
    try {
      return ClassPath.parse(classPath);
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    }
  }

  /// Warns if `--origin` differs from the current JDK or class path.
  public void checkOrigin(Supplier<Origin> currentOrigin) throws CommandFailed {
    try {
      if (origin != null) {
        Origin.parse(origin).warnings(currentOrigin.get()).forEach(Warnings::print);
      }
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    }
  }
}
