package dev.dcore.cli.coordination;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.remote.RemoteApi;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore coordinator`.
@Command(
    name = "coordinator",
    description = {
      "Shows the coordinator, and exports or imports its data.",
      "Use `export` and `import` to migrate keys and values to another coordinator."
    },
    subcommands = {
      CoordinatorCommand.Show.class,
      CoordinatorCommand.Export.class,
      CoordinatorCommand.Import.class
    })
public final class CoordinatorCommand extends CommandGroup {
  /// `dcore coordinator show`.
  @Command(name = "show", description = "Prints the coordinator and its guarantees.")
  static final class Show extends AskingCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.lines(
          agents.call(RemoteApi.COORDINATOR, RemoteApi.Describe.UNCHECKED), Show::text);
    }

    private static String text(RemoteApi.Coordinator info) {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("coordinator", info.coordinator()));
      if (Boolean.TRUE.equals(info.gossips())) {
        rows.add(List.of("services and settings", "shared by all agents, eventually consistent"));
      }
      if (!info.sharesKeys()) {
        rows.add(List.of("keys and values", "local to each agent, and lost if its disk fails"));
        rows.add(List.of("locks and elections", "not available across agents"));
        return Output.table(rows);
      }
      rows.add(List.of("keys and values", "shared by all agents"));
      rows.add(
          List.of(
              "reads",
              switch (info.eventual() ? "EVENTUAL" : info.reads()) {
                case "LINEARIZABLE" -> "see every acknowledged write";
                case "LINEARIZABLE_AFTER_SYNC" ->
                    "see every acknowledged write, after the server has caught up";
                case "EVENTUAL" -> "see the agent's own writes, and other writes once replicated";
                default -> info.reads();
              }));
      rows.add(
          List.of(
              "transactions",
              info.shared()
                  ? "up to " + info.transactionSteps() + " steps"
                  : "none, and no locks"));
      rows.add(
          List.of(
              "watches",
              switch (info.watches()) {
                case "EVERY_CHANGE" -> "report every change";
                case "LATEST_CHANGE" -> "report only the last of several changes";
                default -> info.watches();
              }));
      rows.add(
          List.of(
              "leases",
              switch (info.leases()) {
                case "SHARED" -> "can be kept alive through any agent";
                case "OWN" -> "belong to the agent that granted them";
                default -> info.leases();
              }));
      rows.add(
          List.of(
              "acknowledged writes",
              switch (info.eventual() ? "ONE_SERVER" : info.durability()) {
                case "MAJORITY" -> "survive the loss of a minority of the servers";
                case "MEMORY" -> "are lost when the program exits";
                case "ONE_SERVER" -> "are on one agent's disk, and reach the others later";
                default -> info.durability();
              }));
      return Output.table(rows);
    }
  }

  /// `dcore coordinator export`.
  @Command(
      name = "export",
      description = {
        "Writes a snapshot of all keys and values to a file.",
        "Includes counters, settings and services. Skips keys with a lease or a time to live.",
        "To save queues, topics and your own state machines, use `dcore backup`."
      })
  static final class Export extends AskingCommand {
    @Parameters(
        index = "0",
        paramLabel = "FILE",
        description = "The file to write; overwritten if it exists.")
    private Path file = Path.of("");

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      try (LinearizableStore store = CoordinationOptions.open(agents)) {
        boolean standalone = !CoordinationOptions.describe(agents).sharesKeys();
        ExportFile.ExportResult result = ExportFile.write(store.store(), standalone, file);
        JsonObject json =
            new JsonObject().with("keys", result.keys()).with("leftOut", result.skipped());
        return output.line(
            json,
            _ ->
                "wrote "
                    + Output.count(result.keys(), "key")
                    + (result.skipped() == 0
                        ? ""
                        : ", and skipped " + result.skipped() + " with a lease or a time to live")
                    + "; queues, topics and your own state machines are not exported: `dcore"
                    + " backup` saves them");
      } catch (KvStoreFailed e) {
        throw new CommandFailed(String.valueOf(e.getMessage()), e);
      } catch (NoSuchFileException e) {
        throw new CommandFailed("there is no directory for " + file, e);
      } catch (IOException e) {
        throw new CommandFailed(file + " cannot be written: " + e.getMessage(), e);
      }
    }
  }

  /// `dcore coordinator import`.
  @Command(
      name = "import",
      description = {
        "Imports keys and values from an export file.",
        "Without --replace, an existing key with a different value is left unchanged and "
            + "the command exits 1. An import is safe to repeat.",
        "New fencing tokens are higher than those of the exporting coordinator."
      })
  static final class Import extends AskingCommand {
    @Parameters(index = "0", paramLabel = "FILE", description = "A file written by `export`.")
    private Path file = Path.of("");

    @Option(names = "--replace", description = "Overwrites the values of existing keys.")
    private boolean replace;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      try (LinearizableStore store = CoordinationOptions.open(agents)) {
        agents.inheritGrants(store.store());
        ExportFile.ImportResult result = ExportFile.read(store.store(), file, replace);
        JsonObject json =
            new JsonObject()
                .with("keys", result.keys())
                .with("different", result.different())
                .with("tokensRise", result.tokensRise());
        int exitCode =
            output.line(
                json,
                _ ->
                    "the store has "
                        + Output.count(result.keys(), "key")
                        + " from the file"
                        + (result.tokensRise()
                            ? ""
                            : "; the file has no fencing token, so new tokens may be lower than old"
                                + " ones: export it again with this release"));
        if (result.different() > 0) {
          throw new CommandFailed(
              Output.count(result.different(), "key")
                  + " already had a different value: use --replace to overwrite");
        }
        return exitCode;
      } catch (KvStoreFailed e) {
        throw new CommandFailed(String.valueOf(e.getMessage()), e);
      } catch (NoSuchFileException e) {
        throw new CommandFailed("there is no file " + file, e);
      } catch (IOException e) {
        throw new CommandFailed(file + " cannot be read: " + e.getMessage(), e);
      }
    }
  }
}
