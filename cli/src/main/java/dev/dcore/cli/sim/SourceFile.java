package dev.dcore.cli.sim;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.service.Trial;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A Java source file for `dcore sim run`. It is either a *protocol*, which has a `simulate`
/// method, or a *program*, which has a `main` method.
sealed interface SourceFile permits ProtocolFile, ProgramFile {
  /// One run, which [RunLimit] watches from another thread.
  interface Running {
    /// Runs to completion, or until the calling thread is interrupted.
    FileRun run();

    long virtualNanos();

    /// Returns whether only the simulator has been busy since the last call, for example with
    /// loading classes. If so, the file's code is not to blame if virtual time has stalled.
    boolean isSimulatorBusy();

    /// Returns the thread that executes the run.
    Thread worker();
  }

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
    return load(source, List.of());
  }

  /// Compiles and loads a source file.
  ///
  /// @param libraries the class path entries that the file needs
  /// @throws CommandFailed if the file does not compile, or has no entry point
  static SourceFile load(Path source, List<Path> libraries) throws CommandFailed {
    return of(CompiledSource.of(source, libraries));
  }

  /// Loads a compiled file as a protocol or a program, depending on its entry point.
  ///
  /// @throws CommandFailed if the file has no entry point
  static SourceFile of(CompiledSource compiled) throws CommandFailed {
    try {
      SourceFile protocol = ProtocolFile.find(compiled);
      SourceFile found = protocol != null ? protocol : ProgramFile.find(compiled);
      if (found == null) {
        throw new CommandFailed(
            compiled.name()
                + " has no entry point: add a method `"
                + ProtocolFile.SIGNATURE
                + "` for a protocol, or `void main()` for a program; `dcore sim new` makes a"
                + " protocol to start from");
      }
      return found;
    } catch (ClassNotFoundException | LinkageError e) {
      throw new CommandFailed(compiled.name() + " cannot be loaded: " + e, e);
    }
  }

  CompiledSource source();

  /// Returns a copy that loads its classes afresh for every run. A protocol is unaffected.
  default SourceFile withoutReuse() {
    return this;
  }

  /// Prepares a run. Call this on the thread that will execute the run.
  ///
  /// @param preemption how a program's threads are preempted. A protocol has no threads, and
  ///   ignores this
  Running prepare(Trial trial, Preemption preemption);

  /// Whether the file uses a known source of nondeterminism.
  boolean mayBeNondeterministic();

  /// Explains in a few sentences how or why two runs of one seed differ.
  ///
  /// @param observedDifference describes where the runs diverged; null if that was not observed
  String difference(FilePlan plan, long seed, @Nullable String observedDifference);

  /// Returns Java statements that run the file, and throw if the run fails.
  ///
  /// @param trial a Java expression that evaluates to the [Trial] to run
  /// @throws CommandFailed if the file's code is not accessible from another source file
  String statements(String trial, Preemption preemption) throws CommandFailed;

  /// Returns the package in which the [#statements] must be placed to access the file's code.
  String packageName();
}
