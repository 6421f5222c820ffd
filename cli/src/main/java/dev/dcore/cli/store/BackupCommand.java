package dev.dcore.cli.store;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.DataDirectory;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Terminal;
import dev.dcore.io.internal.backup.BackupContents;
import dev.dcore.io.internal.backup.BackupExtras;
import dev.dcore.io.internal.backup.BackupFormat;
import dev.dcore.kernel.internal.replica.StoredState;
import dev.dcore.node.Group;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.remote.RemoteApi;
import dev.dcore.node.internal.store.StoreApi;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `dcore backup`. A backup is first written to a temporary file and verified, and only
/// then moved to its destination.
@Command(
    name = "backup",
    description = {
      "Backs up a running cluster to a file, or verifies a backup.",
      "The backup holds a point-in-time snapshot of the store, the replicated data types, "
          + "grants and revocations, but no secrets. Nothing appears in the file or pipe until "
          + "the whole backup is written, synced and verified.",
      "If a majority of the voters is permanently lost, back up a surviving replica: use "
          + "--read local for a running agent, or pass the data directory of a stopped one."
    })
public final class BackupCommand extends AskingCommand {
  private static final Duration NOTE_TIMEOUT = Duration.ofSeconds(2);

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description =
          "The file to write; overwritten if it exists. Can be a pipe, or - for standard output. "
              + "With --keep, an existing directory. With --verify, the backup to read.")
  private Path file = Path.of("");

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "DIR",
      description = "Data directory of a stopped agent. Its replica is copied as is.")
  private @Nullable Path dataDirectory;

  @Option(
      names = "--read",
      paramLabel = "LEVEL",
      defaultValue = "linearizable",
      description =
          "linearizable: includes every acknowledged write. local: copies the contacted "
              + "agent's replica, which may be stale; needs no majority (default: "
              + "${DEFAULT-VALUE}).")
  private KvCommand.Read.Level level = KvCommand.Read.Level.LINEARIZABLE;

  @Option(
      names = "--keep",
      paramLabel = "N",
      description =
          "Writes a backup with a UTC timestamp in its name to the directory, and then "
              + "deletes all but the newest N backups of this store.")
  private @Nullable Integer keep;

  @Option(
      names = "--verify",
      description = "Verifies the whole backup and summarizes its contents. Needs no agent.")
  private boolean verify;

  /// The agent from which the backup was downloaded, or null if there was no download.
  private @Nullable AdminClient source;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    if (verify) {
      return verify();
    }
    BackupDirectory directory = directory();
    Path target = directory == null ? file : directory.file(Instant.now());
    BackupContents contents = write(target);
    BackupReport report = new BackupReport(contents);
    report.warn();
    boolean isComplete = contents.lacks().isEmpty();
    if (source != null && isComplete) {
      record(source);
    }
    JsonObject json = json(target, report);
    String text = text(target, report);
    if (directory != null) {
      List<String> deleted = prune(directory, target, isComplete);
      json = json.with("deleted", deleted);
      text += deleted.isEmpty() ? "" : "\ndeleted " + Output.count(deleted.size(), "older backup");
    }
    PrintStream out = isStandardStream(file) ? System.err : System.out;
    out.println(
        output.json() ? Output.json(json) : DataDirectory.inCommands(agents.directory(), text));
    return 0;
  }

  private int verify() throws CommandFailed {
    if (dataDirectory != null || keep != null) {
      throw CommandFailed.usage("--verify checks one file: leave out DIR and --keep");
    }
    if (isStandardStream(file) && Terminal.INPUT.isOne()) {
      throw CommandFailed.usage("`--verify -` reads a backup from a pipe, not from a terminal");
    }
    BackupContents contents;
    try (InputStream in = BackupPlace.of(file).open()) {
      contents = BackupContents.read(in);
    } catch (IOException e) {
      throw new CommandFailed(name(file) + " is not usable: " + BackupPlace.describe(e), e);
    }
    BackupReport report = new BackupReport(contents);
    List<String> lines = new ArrayList<>();
    lines.add(
        name(file)
            + " is intact"
            + contents
                .taken()
                .map(time -> ", and was taken at " + time.truncatedTo(ChronoUnit.SECONDS))
                .orElse(""));
    lines.add(text(file, report));
    contents.lacks().forEach(each -> lines.add("it lacks " + each));
    return output.line(json(file, report), _ -> String.join("\n", lines));
  }

  /// Validates the target directory of `--keep`, and deletes abandoned files in it.
  ///
  /// @return the directory, or null without `--keep`
  private @Nullable BackupDirectory directory() throws CommandFailed {
    boolean isDirectory = !isStandardStream(file) && Files.isDirectory(file);
    if (keep == null) {
      if (isDirectory) {
        throw new CommandFailed(
            file + " was not written: it is a directory: name a file in it, or add --keep N");
      }
      return null;
    }
    if (keep < 1) {
      throw CommandFailed.usage("--keep must be at least 1");
    }
    if (!isDirectory) {
      throw new CommandFailed(
          "--keep needs an existing directory, and " + file + " is not one: create it first");
    }
    BackupDirectory directory = new BackupDirectory(file);
    try {
      directory.deleteAbandoned(Instant.now());
    } catch (IOException e) {
      throw new CommandFailed(file + " cannot be used: " + BackupPlace.describe(e), e);
    }
    return directory;
  }

  private BackupContents write(Path target) throws CommandFailed, InterruptedException {
    try {
      BackupPlace place = BackupPlace.of(target);
      if (place.kind() == BackupPlace.Kind.STANDARD && Terminal.OUTPUT.isOne()) {
        throw CommandFailed.usage(
            "a backup is binary data, not text for a terminal: send it to a file or a pipe");
      }
      Path stagingFile = place.createStagingFile();
      try {
        BackupContents contents =
            dataDirectory == null ? fetch(stagingFile) : copyOffline(dataDirectory, stagingFile);
        place.publish(stagingFile);
        return contents;
      } finally {
        place.discard(stagingFile);
      }
    } catch (IOException e) {
      throw new CommandFailed(target + " was not written: " + BackupPlace.describe(e), e);
    } catch (OutOfMemoryError e) {
      throw new CommandFailed(
          target + " was not written: out of memory; set DCORE_JVM_FLAGS=-Xmx4g or higher", e);
    }
  }

  /// Deletes old backups, but only if the new backup is complete. Otherwise an old backup may hold
  /// the only copy of the data that the new one lacks.
  private List<String> prune(BackupDirectory directory, Path newest, boolean isComplete)
      throws CommandFailed {
    if (!isComplete) {
      throw new CommandFailed(
          newest
              + " is written but lacks data, so no older backup was deleted: run `dcore doctor`");
    }
    try {
      return directory.prune(newest, Objects.requireNonNull(keep)).stream()
          .map(Path::toString)
          .toList();
    } catch (IOException e) {
      throw new CommandFailed(
          newest + " is written, but older backups cannot be deleted: " + BackupPlace.describe(e),
          e);
    }
  }

  private static JsonObject json(Path backup, BackupReport report) {
    StoredState.Reader store = report.contents().store();
    StoredState content = store.whole();
    return report.addTo(
        new JsonObject()
            .with("file", backup.toString())
            .with("keys", content.keys())
            .with("term", store.term())
            .with("revision", content.position())
            .with("position", content.position())
            .with("confirmed", content.confirmed()));
  }

  private static String text(Path backup, BackupReport report) {
    StoredState.Reader store = report.contents().store();
    StoredState content = store.whole();
    List<String> parts = report.parts();
    if (!report.contents().hasOnlySharedKeys()) {
      parts.addFirst(Output.count(content.keys(), "key"));
    }
    String summary = name(backup) + " holds " + String.join(", ", parts);
    return content.confirmed()
        ? summary
        : summary
            + " from a single replica, up to term "
            + store.term()
            + ", revision "
            + content.position()
            + ": later writes that other replicas acknowledged are missing."
            + " To continue from this backup, stop all"
            + " agents and use `dcore restore "
            + (isStandardStream(backup) ? "FILE" : Output.quoted(backup.toString()))
            + "`. If the agents were not started by `up`, run that command on each machine,"
            + " with --members and --data-dir";
  }

  private static String name(Path backup) {
    return isStandardStream(backup) ? "the backup" : backup.toString();
  }

  private static boolean isStandardStream(Path backup) {
    return backup.toString().equals("-");
  }

  private static BackupContents copyOffline(Path directory, Path stagingFile)
      throws IOException, InterruptedException {
    List<String> notes = new ArrayList<>(Group.backupOffline(directory, stagingFile));
    BackupContents contents = BackupContents.read(stagingFile);
    // Drop the notes about missing data, because [BackupReport] prints them too.
    contents.lacks().forEach(each -> notes.remove(BackupExtras.note(each)));
    notes.forEach(note -> System.err.println("dcore: noted by the replica: " + note));
    return contents;
  }

  private BackupContents fetch(Path stagingFile)
      throws IOException, CommandFailed, InterruptedException {
    boolean local = level == KvCommand.Read.Level.LOCAL;
    // A local read must use one specific agent. Otherwise any agent with a replica will do.
    return agents.failOver(
        true,
        () -> local ? agents.one("each replica has its own state") : agents.withState(),
        agent -> fetch(agent, stagingFile));
  }

  /// Downloads a backup and reads it back, since only its contents reveal a truncated download.
  private BackupContents fetch(AdminClient client, Path stagingFile)
      throws IOException, CommandFailed, InterruptedException {
    source = client;
    try (FileChannel channel =
        FileChannel.open(
            stagingFile, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
      OutputStream out = Channels.newOutputStream(channel);
      BackupContents contents =
          AgentCalls.askStore(
              client,
              agent -> {
                var request = new StoreApi.Backup(level.read(), BackupFormat.COMPLETE, true);
                Caller.of(agent).copy(StoreApi.BACKUP, request, out);
                return BackupContents.read(stagingFile);
              });
      channel.force(true);
      warnIfKeysAreExternal(client);
      return contents;
    }
  }

  /// Updates the agent's metric for the age of the last backup. Call it only once the file is
  /// saved.
  private static void record(AdminClient agent) {
    try {
      var _ = Caller.of(agent).call(StoreApi.RECORD_BACKUP);
    } catch (IOException e) {
      System.err.println(
          "dcore: the backup is saved, but its age is not recorded: " + e.getMessage());
    }
  }

  private void warnIfKeysAreExternal(AdminClient agent) {
    try {
      String coordinator =
          Caller.of(agent.within(NOTE_TIMEOUT))
              .call(RemoteApi.COORDINATOR, RemoteApi.Describe.UNCHECKED)
              .coordinator();
      if (ClusterFile.isElsewhere(coordinator)) {
        System.err.println(
            DataDirectory.inCommands(
                agents.directory(),
                "dcore: the keys are stored in "
                    + coordinator
                    + " and not in this backup: save them with `dcore coordinator export FILE`"));
      }
    } catch (IOException _) {
      // Only the hint is lost. The backup itself is complete.
    }
  }
}
