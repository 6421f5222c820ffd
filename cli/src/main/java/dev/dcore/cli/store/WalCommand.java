package dev.dcore.cli.store;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.io.internal.disk.inspection.LogInspector;
import dev.dcore.kernel.internal.storage.log.Inspection;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.node.Node;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `dcore wal`.
@Command(
    name = "wal",
    description = {
      "Inspects, verifies or salvages a write-ahead log.",
      "Never modifies the log. First stop the agent or program that writes it, because a "
          + "log in use can look damaged."
    },
    subcommands = {WalCommand.Inspect.class, WalCommand.Verify.class, WalCommand.Salvage.class})
public final class WalCommand extends CommandGroup {
  /// The base class of the `wal` subcommands, which locates and inspects the log.
  abstract static class Subcommand implements Callable<Integer> {
    @Mixin Output output = new Output();

    @Parameters(
        index = "0",
        paramLabel = "DIR",
        description = "The log's directory, or a node's data directory.")
    private Path directory = Path.of(".");

    // Finds and inspects the log, and returns a printable report.
    LogText inspectLog() throws CommandFailed, InterruptedException {
      if (!Files.isDirectory(directory)) {
        throw new CommandFailed(directory + " is not a directory; name one that holds a log");
      }
      Path logSubdirectory = directory.resolve(LogConfig.DEFAULT.directory());
      Path log = Files.isDirectory(logSubdirectory) ? logSubdirectory : directory;
      LogText report;
      try {
        report = new LogText(log, LogInspector.inspect(log));
      } catch (IOException e) {
        throw new CommandFailed("the log was not read: " + e.getMessage(), e);
      }
      if (report.isLogMissing()) {
        throw new CommandFailed("there is no log in " + log);
      }
      return report;
    }
  }

  /// `dcore wal inspect DIR`.
  @Command(
      name = "inspect",
      description = {
        "Lists a log's segments, and its torn tail if there is one.",
        "Exits 1 if the log is damaged."
      })
  static final class Inspect extends Subcommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      LogText report = inspectLog();
      System.out.print(output.json() ? Output.prettyJson(report.json()) + "\n" : report.table());
      return report.damaged() ? 1 : 0;
    }
  }

  /// `dcore wal verify DIR`.
  @Command(
      name = "verify",
      description = {
        "Verifies every header and record in a log.",
        "If one is damaged, prints which and exits 1."
      })
  static final class Verify extends Subcommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      LogText report = inspectLog();
      System.out.print(output.json() ? Output.prettyJson(report.json()) + "\n" : report.verdict());
      return report.inspection().intact() ? 0 : 1;
    }
  }

  /// `dcore wal salvage DIR TO`.
  @Command(
      name = "salvage",
      description = {
        "Copies the records before the damage to a new log, and reports what is lost.",
        "Use it for a program's own log. To recover an agent's intact data, use `dcore "
            + "backup FILE DIR`."
      })
  static final class Salvage extends Subcommand {
    @Parameters(index = "1", paramLabel = "TO", description = "A new directory for the copy.")
    private Path to = Path.of("");

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      LogText report = inspectLog();
      Inspection salvagedLog;
      try {
        Path dataDirectory = report.directory().toAbsolutePath().normalize().resolveSibling("");
        if (report.directory().toRealPath().endsWith(LogConfig.DEFAULT.directory())
            && Node.findIdentity(dataDirectory).isPresent()) {
          throw new CommandFailed(
              "a node's log cannot be salvaged, because the node would lose writes that it has"
                  + " acknowledged: start the node with the other voters,"
                  + " or save its intact data with `dcore backup FILE "
                  + Output.quoted(dataDirectory.toString())
                  + "` and restore that");
        }
        salvagedLog = LogInspector.salvage(report.directory(), to);
      } catch (IOException e) {
        throw new CommandFailed("nothing was salvaged: " + BackupPlace.describe(e), e);
      }
      JsonObject json =
          new JsonObject()
              .with("directory", to.toString())
              .with("firstSequence", salvagedLog.firstSequence())
              .with("lastSequence", salvagedLog.lastSequence())
              .with("knownThrough", report.knownThrough());
      return output.line(json, _ -> report.salvaged(to, salvagedLog));
    }
  }
}
