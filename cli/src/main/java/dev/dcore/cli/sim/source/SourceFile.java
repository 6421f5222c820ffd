package dev.dcore.cli.sim.source;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.sim.reports.Launcher;
import dev.dcore.sim.campaign.runner.Dialect;
import dev.dcore.sim.campaign.runner.Draws;
import dev.dcore.sim.campaign.runner.Target;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.runtime.Preemption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A Java source file for `dcore sim run`. It is a *protocol*, which has a `simulate` method, a
/// *program*, which has a `main` method, or a JUnit test.
public sealed interface SourceFile permits ProtocolFile, ProgramFile, TestFile {

  /// Resolves a path whose `.java` extension may be omitted.
  static Path find(Path file) throws CommandFailed {
    Path withExtension = file.resolveSibling(file.getFileName() + ".java");
    Path found = Files.exists(file) || !Files.exists(withExtension) ? file : withExtension;
    if (Files.isDirectory(found)) {
      throw new CommandFailed(found + " is a directory: name one Java source");
    }
    if (!Files.exists(found)) {
      throw new CommandFailed(
          "there is no file " + found + "; `dcore sim new " + found + "` makes one to start from");
    }
    if (!found.toString().endsWith(".java")) {
      throw new CommandFailed(found + " is not a Java source file: name a file like Lease.java");
    }
    return found;
  }

  static SourceFile load(Path source) throws CommandFailed {
    return load(source, List.of(), null);
  }

  /// Compiles a source file, and loads it as a protocol or a program, depending on its entry point.
  ///
  /// @param libraries the class path entries that the file needs
  /// @param test the name of one of the file's tests, or null
  /// @throws CommandFailed if the file does not compile, or has no entry point
  static SourceFile load(Path source, List<Path> libraries, @Nullable String test)
      throws CommandFailed {
    CompiledSource compiled = CompiledSource.of(source, libraries);
    try {
      SourceFile protocol = test != null ? null : ProtocolFile.find(compiled);
      SourceFile found = protocol != null ? protocol : TestFile.orProgram(compiled, test);
      if (found == null) {
        throw new CommandFailed(
            compiled.name()
                + " has no entry point: add a method `"
                + ProtocolFile.SIGNATURE
                + "` for a protocol, `void main()` for a program, or @SimulatedTest to a test; `dcore sim new` makes a"
                + " protocol to start from");
      }
      return found;
    } catch (ClassNotFoundException | LinkageError e) {
      throw new CommandFailed(compiled.name() + " cannot be loaded: " + e, e);
    }
  }

  CompiledSource source();

  Target target();

  /// Returns a plan with the defaults of `dcore sim run`.
  default TargetPlan defaultPlan() {
    String command = Launcher.name() + " sim run " + Output.quoted(source().name());
    return new TargetPlan(
        target(),
        Dialect.COMMAND,
        command,
        TargetPlan.DEFAULT_NODES,
        FaultChoice.DRAWN,
        Preemption.SYNCHRONIZATION,
        Draws.ALL);
  }

  /// Returns Java statements that run the file, and throw if the run fails.
  ///
  /// @param trial a Java expression that evaluates to the `Trial` to run
  /// @throws CommandFailed if the file's code is not accessible from another source file
  String statements(String trial, Preemption preemption) throws CommandFailed;

  /// Returns the package in which the [#statements] must be placed to access the file's code.
  String packageName();
}
