package dev.dcore.cli.store;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.agents.DataDirectory;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Word;
import dev.dcore.io.internal.backup.BackupContents;
import dev.dcore.io.internal.backup.RestoreFiles;
import dev.dcore.io.internal.backup.RestoreOptions;
import dev.dcore.io.internal.loop.IdentityDirectory;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.limits.MemoryBudget;
import dev.dcore.kernel.internal.raft.QuorumPolicy;
import dev.dcore.kernel.internal.replica.StoredState;
import dev.dcore.node.Node;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.store.OfflineRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Implements `dcore restore`, which loads a backup into the data directories of stopped agents.
@Command(
    name = "restore",
    description = {
      "Restores the store from a backup while agents are stopped.",
      "Verifies the whole backup first, and changes nothing if it is damaged.",
      "On several machines, run it on each with the same file and --members, and then start the "
          + "agents as usual. They agree on one store when all of them have started.",
      "The restored store grants no lock until earlier leases have expired (10 s by default)."
    })
public final class RestoreCommand implements Callable<Integer> {
  private static final String GOSSIP_INTO_RAFT =
      "nothing was restored: the backup has gossip's shared keys, which cannot be restored"
          + " into a Raft store;"
          + " move them with `dcore coordinator export`";

  @Spec private @Nullable CommandSpec spec;
  @Mixin private Output output = new Output();
  @Mixin private DataDirectory directory = new DataDirectory();

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "A file written by `dcore backup`, or - for standard input.")
  private Path file = Path.of("");

  @Parameters(
      index = "1..*",
      paramLabel = "DIR",
      description =
          "For agents not started by `up`: their data directories on this machine. Missing "
              + "directories are created. Each agent becomes a voter.")
  private List<Path> dataDirectories = List.of();

  @Option(
      names = "--members",
      paramLabel = "NAME",
      split = ",",
      converter = Word.class,
      description =
          "The names of the restored store's voters, on all machines (default: determined by "
              + "the agents' --expect or --voters option when they start).")
  private List<String> members = List.of();

  @Option(
      names = "--agent",
      paramLabel = "NAME",
      converter = Word.Named.class,
      description = "The agent to restore, if each has a standalone store.")
  private @Nullable String agent;

  @Option(
      names = "--cluster",
      paramLabel = "LABEL",
      description = "Cluster label, for agents not started by `up` (default: dcore).")
  @SuppressWarnings("unused") // Kept for compatibility. The label is now set at startup.
  private @Nullable String cluster;

  @Option(
      names = "--state",
      paramLabel = "KIND",
      converter = Word.Kind.class,
      description =
          "Storage engine of the restored replicas: memory, or rocksdb for data larger than "
              + "memory (default: the previous setting, initially memory).")
  private @Nullable String state;

  @Option(
      names = "--min-revision",
      paramLabel = "NUMBER",
      description =
          "Lower bound for new revisions and fencing tokens (default: derived from the "
              + "current time, but always above every revision and token in the backup and the "
              + "data directories).")
  private long revisionMin;

  @Option(
      names = "--short-revisions",
      description =
          "Keeps revisions below 10^14 even if the backup is from release 0.3 or earlier. "
              + "Use it only if the store's revisions have never had 16 digits.")
  private boolean shortRevisions;

  /// Notes on how the restored state differs from the backup.
  private final List<String> notes = new ArrayList<>();

  @Override
  public Integer call() throws CommandFailed {
    try {
      RestoreOptions _ = options(state);
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    }
    requireCommas();
    if (!file.toString().equals("-") && !Files.isReadable(file)) {
      throw new CommandFailed("the backup " + file + " does not exist or cannot be read");
    }
    try {
      BackupPlace place = BackupPlace.of(file);
      Path backupFile = place.read();
      try {
        return restore(backupFile);
      } catch (OutOfMemoryError e) {
        throw new CommandFailed(
            "the backup is too large to fit in memory: restore it again with --state rocksdb"
                + " before you start any agent",
            e);
      } finally {
        place.discard(backupFile);
      }
    } catch (IOException e) {
      throw new CommandFailed(file + " cannot be read: " + BackupPlace.describe(e), e);
    }
  }

  /// Rejects `--members a b c`, which would be parsed as one member and two directories to restore
  /// into.
  private void requireCommas() throws CommandFailed {
    CommandSpec command = Objects.requireNonNull(spec);
    List<ArgSpec> arguments = command.commandLine().getParseResult().matchedArgs();
    ArgSpec directories = command.positionalParameters().getLast();
    int next = arguments.indexOf(command.findOption("--members")) + 1;
    if (members.size() == 1 && next < arguments.size() && arguments.get(next).equals(directories)) {
      throw CommandFailed.usage(
          "separate the names of --members with commas, not spaces, or put directories before it");
    }
  }

  private int restore(Path backupFile) throws CommandFailed {
    if (!dataDirectories.isEmpty()) {
      return restoreDirectories(backupFile, dataDirectories);
    }
    Optional<ClusterFile> recorded = ClusterFile.read(directory.path());
    if (recorded.isEmpty() && (!members.isEmpty() || holdsReplica(directory.path()))) {
      return restoreDirectories(backupFile, List.of(directory.path()));
    }
    if (!members.isEmpty()) {
      throw CommandFailed.usage(
          directory.path() + " holds a cluster that `up` started: leave out --members");
    }
    if (recorded.isPresent() && !recorded.get().voters().isEmpty()) {
      ClusterFile clusterFile = recorded.get();
      return restoreAll(
          backupFile,
          state == null || state.isEmpty() ? clusterFile : clusterFile.withState(state));
    }
    if (state != null && !state.isEmpty()) {
      throw CommandFailed.usage("a standalone store is always in memory: leave out --state");
    }
    Path dataDirectory =
        recorded.isPresent() ? selectedAgentDirectory(recorded.get()) : singleAgentDirectory();
    return restoreStandalone(backupFile, inspect(backupFile), List.of(dataDirectory));
  }

  /// Restores agents that have no Raft store.
  private int restoreStandalone(
      Path backupFile, BackupContents contents, List<Path> localDirectories) throws CommandFailed {
    Path dataDirectory = localDirectories.getFirst();
    try {
      var options = new RestoreOptions("", revisionMin, List.of(), shortRevisions, notes::add);
      OfflineRestore.run(backupFile, contents, localDirectories, List.of(), options);
      BackupReport report = new BackupReport(contents);
      report.warn();
      long keys = report.contents().store().whole().keys();
      return output.line(
          report.addTo(
              new JsonObject()
                  .with("directory", dataDirectory.toString())
                  .with("keys", keys)
                  .with("notes", report.notes(notes))),
          _ ->
              (report.contents().hasOnlySharedKeys()
                      ? "the backup is merged into "
                          + localDirectories.stream()
                              .map(Path::toString)
                              .collect(Collectors.joining(", "))
                      : "the store in " + dataDirectory + " holds " + Output.count(keys, "key"))
                  + report.restoreSummary(notes));
    } catch (IOException e) {
      throw new CommandFailed("nothing was restored: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailed("interrupted", e);
    }
  }

  private RestoreOptions options(@Nullable String kind) {
    return new RestoreOptions(
        kind == null ? "" : kind, revisionMin, members, shortRevisions, notes::add);
  }

  /// Returns whether the directory belongs to a replica of a Raft store: it records either the
  /// initial voters, or an earlier restore that named its members.
  private static boolean holdsReplica(Path dataDirectory) throws CommandFailed {
    try {
      return Files.isDirectory(dataDirectory)
          && (!IdentityDirectory.firstVoters(dataDirectory).isEmpty()
              || RestoreFiles.read(dataDirectory).filter(each -> each.named() > 0).isPresent());
    } catch (IOException e) {
      throw new CommandFailed("nothing was restored: " + e.getMessage(), e);
    }
  }

  /// Restores the given local directories. The store's other agents may be on other machines.
  private int restoreDirectories(Path backupFile, List<Path> localDirectories)
      throws CommandFailed {
    BackupContents content = inspect(backupFile);
    if (content.hasOnlySharedKeys()) {
      for (Path dataDirectory : localDirectories) {
        if (holdsReplica(dataDirectory)) {
          throw new CommandFailed(GOSSIP_INTO_RAFT);
        }
      }
      return restoreStandalone(backupFile, content, localDirectories);
    }
    replaceAll(
        backupFile,
        content,
        localDirectories,
        members.isEmpty() ? ClusterFile.identities(localDirectories) : List.of(),
        state);
    String next =
        members.isEmpty()
            ? "restore the same file for any other agent of the store, then start them all"
            : "the store becomes available when "
                + String.join(", ", members)
                + " are restored and started";
    return printResult(
        localDirectories.stream().map(Path::toString).toList(), content, "\n" + next);
  }

  /// Returns the data directory of a single agent. Rejects an unused directory, which is probably a
  /// typo.
  private Path singleAgentDirectory() throws CommandFailed {
    try {
      if (Node.findIdentity(directory.path()).isPresent()) {
        return directory.path();
      }
    } catch (IOException e) {
      throw new CommandFailed("nothing was restored: " + e.getMessage(), e);
    }
    throw new CommandFailed(
        "nothing was restored: "
            + directory.path()
            + " holds neither a cluster nor an agent; name a directory that does with --data-dir");
  }

  /// Restores the same state on all agents of a cluster that `dcore up` started. The voters stay
  /// the same, except those that have lost their directories.
  private int restoreAll(Path backupFile, ClusterFile cluster) throws CommandFailed {
    if (agent != null) {
      throw CommandFailed.usage(
          "the agents replicate one store, which is restored for all of them: leave out --agent");
    }
    for (RecordedNode node : cluster.nodes()) {
      if (node.running(directory.path()).isPresent()) {
        throw new CommandFailed(
            node.name() + " is running: stop all agents first, with `dcore down`");
      }
    }
    BackupContents content = inspect(backupFile);
    if (content.hasOnlySharedKeys()) {
      throw new CommandFailed(GOSSIP_INTO_RAFT);
    }
    warnIfTooLarge(backupFile, cluster);
    List<NodeId> voters = cluster.nextVoters(directory.path());
    replaceAll(
        backupFile,
        content,
        cluster.nodes().stream().map(node -> node.directory(directory.path())).toList(),
        voters,
        cluster.state());
    cluster.withVoters(voters.stream().map(NodeId::toString).toList()).write(directory.path());
    return printResult(cluster.names(), content, "");
  }

  /// Warns if the backup exceeds the agents' memory budget. The warning has to come now, because
  /// agents that load too much data become unresponsive and cannot report the problem.
  private void warnIfTooLarge(Path backupFile, ClusterFile cluster) {
    long bytes = backupFile.toFile().length();
    long memory = cluster.memory() == 0 ? MemoryBudget.PROCESS_BYTES_DEFAULT : cluster.memory();
    long capacityBytes = MemoryBudget.ofProcess(memory, false).stateBytes();
    if (!cluster.state().equals("rocksdb") && bytes > capacityBytes) {
      System.err.println(
          DataDirectory.inCommands(
              directory.path(),
              "the backup has "
                  + (bytes >> 20)
                  + " MiB, too much for agents with "
                  + (memory >> 20)
                  + " MiB: start them with `dcore up --detach --state rocksdb`, or with more"
                  + " --memory"));
    }
  }

  private static BackupContents inspect(Path backupFile) throws CommandFailed {
    try {
      return BackupContents.read(backupFile);
    } catch (IOException e) {
      throw new CommandFailed("the store was not restored: " + e.getMessage(), e);
    }
  }

  private void replaceAll(
      Path backupFile,
      BackupContents content,
      List<Path> dataDirectories,
      List<NodeId> voters,
      @Nullable String state)
      throws CommandFailed {
    try {
      OfflineRestore.run(backupFile, content, dataDirectories, voters, options(state));
    } catch (IOException e) {
      throw new CommandFailed("the store was not restored: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailed("interrupted; restore again before an agent starts", e);
    }
  }

  private int printResult(List<String> agents, BackupContents backup, String next) {
    StoredState content = backup.store().whole();
    QuorumPolicy policy = backup.store().policy();
    BackupReport report = new BackupReport(backup);
    report.warn();
    return output.line(
        report.addTo(
            new JsonObject()
                .with("agents", agents)
                .with("members", members)
                .with("keys", content.keys())
                .with("confirmed", content.confirmed())
                .with("policy", policy.toString())
                .with("notes", report.notes(notes))),
        _ ->
            "the store of "
                + String.join(", ", agents)
                + " holds "
                + Output.count(content.keys(), "key")
                + (content.confirmed()
                    ? ""
                    : ", from a single replica: the last writes may be missing")
                + (policy.isNone() ? "" : "; writes need the quorum policy " + policy)
                + report.restoreSummary(notes)
                + next);
  }

  private Path selectedAgentDirectory(ClusterFile recorded) throws CommandFailed {
    String name = agent;
    if (name == null && recorded.nodes().size() == 1) {
      name = recorded.nodes().getFirst().name();
    }
    if (name == null) {
      throw CommandFailed.usage("each agent has a standalone store: choose one with --agent NAME");
    }
    String agentName = name;
    return recorded
        .node(agentName)
        .orElseThrow(() -> CommandFailed.usage("no agent " + agentName + " is recorded here"))
        .directory(directory.path());
  }
}
