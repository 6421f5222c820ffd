package dev.dcore.io.internal.loop;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.dcore.io.internal.backup.BackupExtras;
import dev.dcore.io.internal.backup.BackupFormat;
import dev.dcore.io.internal.backup.KeptAccounts;
import dev.dcore.io.internal.backup.RestoreFiles;
import dev.dcore.io.internal.disk.DirectoryLock;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.disk.inspection.LogInspector;
import dev.dcore.io.internal.platform.MonotonicClock;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.io.persistence.StateBackend;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.protocols.crdt.Leaderless;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.raft.RaftEffect;
import dev.dcore.kernel.internal.raft.RaftMessage;
import dev.dcore.kernel.internal.replica.BallotSlots;
import dev.dcore.kernel.internal.replica.GroupReplica;
import dev.dcore.kernel.internal.replica.GroupTrace;
import dev.dcore.kernel.internal.replica.Steps;
import dev.dcore.kernel.internal.replica.restore.Era;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.LogIdentity;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.StateFailed;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the state of a stopped node's replica, for an offline backup or before a restore. Opening
/// a replica writes to its files, so this class works on a temporary copy and leaves the original
/// unchanged.
public final class ClosedReplica implements GroupReplica.Outputs {
  private static final String CHECKPOINTS = "checkpoint";
  private static final String SCRATCH = "restore.copy";

  /// If the checkpoints are larger than the heap size divided by this number, they are loaded into
  /// an on-disk backend. The margin is wide for two reasons: the store and the replicated data
  /// types are open at the same time, and small keys take twice as much space in memory as on disk.
  private static final int HEAP_DIVISOR = 8;

  private final List<String> notes = new ArrayList<>();
  private final Era era;
  private @Nullable GroupAnswer answer;
  private boolean incomplete;

  private ClosedReplica(Era era) {
    this.era = era;
  }

  /// Writes and syncs a backup of everything that the replica holds ([GroupRequest.TakeAll]),
  /// together with the directory's revocations, grants and replicated data types.
  ///
  /// @param file the backup file. An existing file is overwritten
  /// @param machine the Raft group's state machine
  /// @return warning messages about the replica
  /// @throws IOException if a node is using the directory, or the directory has no replica with a
  ///   complete state
  public static List<String> backup(Path dataDirectory, Path file, StateMachine machine)
      throws IOException, InterruptedException {
    DirectoryLock.requireFree(dataDirectory);
    NodeId self =
        IdentityDirectory.find(dataDirectory)
            .orElseThrow(
                () -> new IOException(dataDirectory + " is not an agent's data directory"));
    boolean hasStarted = hasBallotFiles(dataDirectory);
    Era era = hasStarted ? Era.NONE : stagedEra(dataDirectory, self);
    if (!hasStarted && era.isNone()) {
      throw new IOException(
          dataDirectory
              + " holds no replica: start its agent, and back up the agent's own store with"
              + " `dcore backup FILE`");
    }
    GroupConfig config = config(dataDirectory, self, machine);
    Path scratch =
        PrivateFiles.createTempDirectory(file.toAbsolutePath().resolveSibling(""), "dcore");
    ClosedReplica replica = new ClosedReplica(era);
    List<String> omissions = new ArrayList<>();
    try {
      Path store = copy(dataDirectory, "", scratch.resolve("store"));
      KeptState.copy(dataDirectory, store);
      Path dataTypes = copy(dataDirectory, Leaderless.KEYS + "-", scratch.resolve("data-types"));
      Secrets access = access(dataDirectory, omissions);
      // Check the lock again: a node that started during the copy may have changed the files.
      DirectoryLock.requireFree(dataDirectory);
      try (OrderedBytes bytes = backend(store);
          StateView state = replica.open(store, bytes, self, config);
          OrderedBytes rows = backend(dataTypes);
          StateView keys = replica.dataTypes(dataTypes, rows, self, omissions);
          FileChannel out = FileChannel.open(file, CREATE, WRITE, TRUNCATE_EXISTING)) {
        StateReader reader = keys == null ? null : new StateHistory(keys);
        BackupExtras extras = new BackupExtras(Instant.now(), access, reader, omissions);
        BackupFormat.write(state, extras, Channels.newOutputStream(out));
        out.force(true);
      }
      omissions.forEach(each -> replica.notes.add(BackupExtras.note(each)));
      return replica.notes;
    } catch (StateFailed e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      PrivateFiles.deleteTree(scratch);
    }
  }

  /// Returns the users and roles of the etcd API, as of the end of the replica's log.
  ///
  /// @param dataDirectory the node's data directory. The caller must hold its lock
  /// @param warnings a callback that is given an explanation if the result may lack recent changes
  static KeptAccounts.Source accounts(Path dataDirectory, Consumer<String> warnings)
      throws IOException, InterruptedException {
    Path scratch = dataDirectory.resolve(SCRATCH);
    ClosedReplica replica = new ClosedReplica(Era.NONE);
    try {
      deleteIfPresent(scratch);
      if (!hasBallotFiles(dataDirectory) || IdentityDirectory.hasOwnStore(dataDirectory)) {
        return KeptAccounts.Source.NONE;
      }
      NodeId self = IdentityDirectory.settle(dataDirectory);
      GroupConfig config = config(dataDirectory, self, new AccessReplay());
      KeptState.copy(dataDirectory, copy(dataDirectory, "", scratch));
      try (OrderedBytes bytes = backend(scratch);
          StateView state = replica.open(scratch, bytes, self, config)) {
        if (replica.incomplete) {
          warnings.accept("its log is incomplete");
        }
        return KeptAccounts.Source.of(state);
      }
    } catch (IOException | UncheckedIOException | StateFailed e) {
      warnings.accept(String.valueOf(e.getMessage()));
      return KeptAccounts.Source.NONE;
    } finally {
      deleteIfPresent(scratch);
    }
  }

  private static void deleteIfPresent(Path directory) throws IOException {
    if (Files.exists(directory)) {
      PrivateFiles.deleteTree(directory);
    }
  }

  /// Returns whether a replica has run in this directory. Ballot files hold its Raft term and vote.
  private static boolean hasBallotFiles(Path dataDirectory) {
    return BallotSlots.NAMES.stream().map(dataDirectory::resolve).anyMatch(Files::exists);
  }

  private static GroupConfig config(Path dataDirectory, NodeId self, StateMachine machine)
      throws IOException {
    List<NodeId> initialVoters = IdentityDirectory.firstVoters(dataDirectory);
    boolean votersKnown = !initialVoters.isEmpty() || IdentityDirectory.hasOwnStore(dataDirectory);
    return GroupConfig.of(votersKnown ? initialVoters : List.of(self)).withMachine(machine);
  }

  /// Handles a directory that was restored from a backup but not started since. Its state can be
  /// opened only with an [Era], the index and term at which the restored store begins. Returns a
  /// provisional era for such a directory, and [Era#NONE] for any other.
  private static Era stagedEra(Path dataDirectory, NodeId self) throws IOException {
    return RestoreFiles.forStart(dataDirectory, false)
        .map(staged -> staged.earliest())
        .map(era -> new Era(era.backup(), era.position(), era.term(), List.of(self)))
        .orElse(Era.NONE);
  }

  private static Secrets access(Path dataDirectory, List<String> omissions) {
    try {
      return SecretsFile.in(dataDirectory);
    } catch (IOException e) {
      omissions.add(BackupExtras.lacking(BackupExtras.ACCESS_LACKING, e.getMessage()));
      return Secrets.NONE;
    }
  }

  /// Opens the replicated data types. Returns null if they were never used or cannot be read.
  private @Nullable StateView dataTypes(
      Path copy, OrderedBytes bytes, NodeId self, List<String> omissions)
      throws InterruptedException {
    Path log = copy.resolve(OfflineKeys.CONFIG.log().directory());
    if (Files.notExists(log)) {
      return null;
    }
    ClosedReplica replica = new ClosedReplica(Era.NONE);
    try {
      StateView keys = replica.open(copy, bytes, self, OfflineKeys.CONFIG);
      // Report only possible data loss. Other warnings, such as a torn last write, do not affect
      // acknowledged data.
      if (replica.incomplete) {
        String reason = String.join("; ", replica.notes);
        omissions.add(BackupExtras.lacking("some of " + BackupExtras.DATA_TYPES_LACKING, reason));
      }
      return keys;
    } catch (IOException | StateFailed e) {
      omissions.add(BackupExtras.lacking(BackupExtras.DATA_TYPES_LACKING, e.getMessage()));
      return null;
    }
  }

  /// Copies the ballot, log and checkpoint files whose names have this prefix, and strips the
  /// prefix.
  private static Path copy(Path from, String prefix, Path to) throws IOException {
    PrivateFiles.createDirectories(to);
    for (String ballot : BallotSlots.NAMES) {
      if (Files.isRegularFile(from.resolve(prefix + ballot))) {
        Files.copy(from.resolve(prefix + ballot), to.resolve(ballot));
      }
    }
    for (String directory : List.of(LogConfig.DEFAULT.directory(), CHECKPOINTS)) {
      for (Path file : files(from.resolve(prefix + directory))) {
        PrivateFiles.createDirectories(to.resolve(directory));
        Files.copy(file, to.resolve(directory).resolve(file.getFileName()));
      }
    }
    return to;
  }

  private static List<Path> files(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  /// Opens a storage backend for the copy. If the checkpoints may not fit in the heap, it uses an
  /// on-disk backend, provided that one is installed.
  private static OrderedBytes backend(Path copy) throws IOException {
    long bytes = 0;
    for (Path file : files(copy.resolve(CHECKPOINTS))) {
      bytes += Files.size(file);
    }
    StateKind kind = StateKind.of("", copy);
    if (kind.inMemory() && bytes > Platform.current().memoryMax() / HEAP_DIVISOR) {
      kind =
          ServiceLoader.load(StateBackend.class)
              .findFirst()
              .map(backend -> new StateKind(backend.name()))
              .orElse(kind);
    }
    return kind.open(copy);
  }

  private StateView open(Path directory, OrderedBytes bytes, NodeId self, GroupConfig config)
      throws IOException, InterruptedException {
    LogIdentity log = LogInspector.inspect(directory.resolve(config.log().directory())).identity();
    String cluster = log == null ? "" : log.cluster();
    OfflineDisk offline = new OfflineDisk("backup", directory);
    try {
      GroupReplica replica =
          new GroupReplica(
              offline.disk,
              bytes,
              config.machine(),
              self,
              cluster,
              config,
              Choices.seeded(self.low(), "backup"),
              this,
              new Steps(false, _ -> {}));
      if (era.isNone()) {
        replica.openCopy(MonotonicClock.nowNanos());
      } else {
        replica.open(MonotonicClock.nowNanos(), era);
      }
      replica.request(
          MonotonicClock.nowNanos(), new GroupRequest.TakeAll(true), reply -> answer = reply);
      while (true) {
        DiskEvent event = offline.next();
        replica.onDisk(MonotonicClock.nowNanos(), event);
        if (answer instanceof GroupAnswer.Replied) {
          // The replica stopped while it was opening, but may still have a usable state.
          replica.request(
              MonotonicClock.nowNanos(), new GroupRequest.TakeAll(true), reply -> answer = reply);
        }
        switch (answer) {
          case GroupAnswer.Snapshot(StateView view) -> {
            incomplete = replica.mayLackWrites();
            return view;
          }
          case GroupAnswer.Replied(ClientReply.Stopped(var _, String reason, boolean _)) ->
              throw new IOException(reason);
          case GroupAnswer.Replied(ClientReply.Rejected(var _, String reason)) ->
              throw new IOException(reason);
          case null, default -> {
            // The replica is still opening.
          }
        }
      }
    } finally {
      offline.close();
    }
  }

  @Override
  public void send(NodeId to, RaftMessage message) {}

  @Override
  public void trace(TraceEvent event) {
    if (event instanceof GroupTrace.Noted(String note)) {
      notes.add(note);
    } else if (event instanceof GroupTrace.Stopped(String reason)
        && !(answer instanceof GroupAnswer.Snapshot)) {
      notes.add("later writes may be missing, because the replica stopped: " + reason);
    }
  }

  @Override
  public void roleChanged(RaftEffect.RoleChanged role) {}

  @Override
  public void failed(String reason) {}

  /// A state machine that replays only the access-control commands of a log. A restore uses it to
  /// recover the users and roles of the etcd API from a stopped node's files ([ClosedReplica]). It
  /// skips all other commands, because application-defined state machines are not available during
  /// a restore.
  private static final class AccessReplay implements StateMachine {
    private final StateMachine builtInMachine = GroupConfig.of(List.of()).machine();

    @Override
    public byte[] apply(byte[] command, StateWriter state) throws UnknownCommand {
      boolean isAccessCommand =
          NamedMachines.addressee(command).getKey().equals(NamedMachines.ACCESS);
      return isAccessCommand ? builtInMachine.apply(command, state) : new byte[0];
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) throws UnknownQuery {
      return builtInMachine.query(query, state);
    }

    @Override
    public String refusal(byte[] command, StateReader state) {
      return "an offline copy of a replica does not accept commands";
    }

    @Override
    public int version() {
      return builtInMachine.version();
    }
  }
}
