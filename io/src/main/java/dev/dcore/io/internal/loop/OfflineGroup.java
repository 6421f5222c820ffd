package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.backup.BackupContents;
import dev.dcore.io.internal.backup.BackupFormat;
import dev.dcore.io.internal.backup.RestoreFiles;
import dev.dcore.io.internal.backup.RestoreOptions;
import dev.dcore.io.internal.disk.DirectoryLock;
import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.disk.inspection.LogInspector;
import dev.dcore.io.internal.platform.MonotonicClock;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.raft.Boundary;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.replica.GroupRestore;
import dev.dcore.kernel.internal.replica.NewEra;
import dev.dcore.kernel.internal.replica.StoredState;
import dev.dcore.kernel.internal.replica.restore.EraClock;
import dev.dcore.kernel.internal.replica.restore.StagedRestore;
import dev.dcore.kernel.internal.storage.log.Inspection;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.StateFailed;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Restores backups into the data directories of stopped agents. The store may be replicated, or
/// private to one node.
///
/// A restore starts a new *era*: a history whose log positions begin above those that the old store
/// has used.
public final class OfflineGroup {
  /// A margin that is added to the backup's log position, because taking and restoring a backup
  /// each write a few records of their own.
  private static final long POSITION_MARGIN = 16;

  private OfflineGroup() {}

  /// Replaces the store of a group's nodes with a backup. Nothing is changed if one of the nodes is
  /// running.
  ///
  /// Normally the nodes must agree on the new era when they first start. They skip that step if two
  /// conditions hold: a single call restored all voters, and the nodes are started with the same
  /// list of voters that was passed to that call.
  ///
  /// @param contents the result of verifying the backup
  /// @param dataDirectories the nodes' data directories, which are created if necessary. Each node
  ///   keeps its identity
  /// @param voters the group's voters; empty for a node's private store, or if the options name the
  ///   members
  /// @throws IOException if the restore fails. If a directory was already changed, the message says
  ///   that the restore must be repeated
  public static void restore(
      Path backup,
      BackupContents contents,
      List<Path> dataDirectories,
      List<NodeId> voters,
      RestoreOptions options)
      throws IOException, InterruptedException {
    StoredState.Reader content = contents.store();
    boolean replicated = !voters.isEmpty() || !options.members().isEmpty();
    requireKind(content.whole(), replicated);
    long records = 0;
    for (Path directory : dataDirectories) {
      // Reject an unknown storage backend before anything is changed.
      StateKind _ = StateKind.of(options.state(), directory);
      records = Math.max(records, logRecords(directory));
    }
    List<DirectoryLock> locks = new ArrayList<>();
    try {
      for (Path directory : dataDirectories) {
        locks.add(DirectoryLock.acquire(directory));
      }
      StagedRestore staged = plan(backup, content, dataDirectories, records, voters, options);
      RestoredRights rights = new RestoredRights(dataDirectories, options.notes());
      rights.mergeSecrets(contents.access());
      if (replicated) {
        rights.keepAccounts(backup, staged.known());
      }
      // Mark the restore as begun in every directory before replacing any store. Otherwise, after a
      // crash, some nodes could start with the old store.
      for (Path directory : dataDirectories) {
        inDirectory(directory, () -> RestoreFiles.begin(directory, staged));
      }
      for (Path directory : dataDirectories) {
        inDirectory(directory, () -> rights.saveSecrets(directory));
        inDirectory(
            directory, () -> RestoredExtras.restore(backup, contents, directory, options.notes()));
        inDirectory(directory, () -> replace(backup, directory, options, staged, replicated));
      }
    } finally {
      locks.forEach(DirectoryLock::release);
    }
  }

  private static void requireKind(StoredState content, boolean replicated) throws IOException {
    if (content.replicated() && !replicated) {
      throw new IOException(
          "this is the backup of a replicated store, not of an agent's own: name all agents that"
              + " share it, as in `dcore restore FILE --members a,b,c` on each machine, or their"
              + " directories, as in `dcore restore FILE a b c`");
    }
    if (content.position() > 0 && !content.replicated() && replicated) {
      throw new IOException("this is the backup of an agent's own store, not of a replicated one");
    }
  }

  /// Returns the number of records in the directory's log, or 0 if the log is unreadable. The
  /// checkpoint's position plus this number is an upper bound on the positions that the node has
  /// used.
  private static long logRecords(Path directory) throws InterruptedException {
    try {
      Inspection log = LogInspector.inspect(directory.resolve(LogConfig.DEFAULT.directory()));
      return Math.max(0, log.lastSequence() - log.firstSequence() + 1);
    } catch (IOException | UncheckedIOException _) {
      return 0;
    }
  }

  /// Finds the highest position and term in the backup and the directories, and the lowest position
  /// at which the new era may begin.
  ///
  /// @param records the length of the longest log in the directories
  private static StagedRestore plan(
      Path backup,
      StoredState.Reader content,
      List<Path> dataDirectories,
      long records,
      List<NodeId> voters,
      RestoreOptions options)
      throws IOException, InterruptedException {
    long position = content.whole().position() + POSITION_MARGIN;
    List<Long> positions = new ArrayList<>(List.of(position));
    long term = content.term();
    List<NodeId> restoredNodes = new ArrayList<>();
    for (Path directory : dataDirectories) {
      // Read the directory's node id, or create one if there is none.
      restoredNodes.add(IdentityDirectory.settle(directory));
      Boundary found = lastCheckpoint(directory, GroupConfig.of(voters));
      Optional<StagedRestore> earlierRestore = RestoreFiles.read(directory);
      positions.add(found.index() + records);
      earlierRestore.ifPresent(staged -> positions.add(staged.known()));
      term = Math.max(term, found.term());
      term = Math.max(term, earlierRestore.map(StagedRestore::knownTerm).orElse(0L));
    }
    long highestPosition = Collections.max(positions);
    long wallMicros = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    // A backup in the old format may already have been restored once by an older release, which
    // raised the store's positions to the wall clock in microseconds. Jump just as far, so that no
    // position is reused.
    boolean jumpToWallClock =
        BackupFormat.version(backup) == BackupFormat.STORE_ONLY && !options.shortRevisions();
    long clock =
        jumpToWallClock ? wallMicros : EraClock.reading(wallMicros, position, highestPosition);
    long floor = Math.max(options.positionMin(), EraClock.position(clock, highestPosition));
    long origin = content.tokenOrigin();
    for (long each : positions) {
      // Only the first era adds the origin to its fencing tokens. Later eras begin above it.
      floor = Math.max(floor, (each < origin ? origin + each : each) + 1);
    }
    boolean hasAllVoters = !voters.isEmpty() && restoredNodes.containsAll(voters);
    return new StagedRestore(
        digest(backup), highestPosition, term, floor, options.members(), voters, hasAllVoters);
  }

  /// The first eight bytes of the file's SHA-256.
  private static long digest(Path backup) throws IOException {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      try (InputStream in = new DigestInputStream(Files.newInputStream(backup), digest)) {
        in.transferTo(OutputStream.nullOutputStream());
      }
      return ByteBuffer.wrap(digest.digest()).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM does not support SHA-256", e);
    }
  }

  /// Returns the last index and term of the directory's newest checkpoint. An unreadable state
  /// counts as empty, since it is about to be replaced.
  private static Boundary lastCheckpoint(Path directory, GroupConfig config)
      throws IOException, InterruptedException {
    OrderedBytes bytes;
    try {
      bytes = StateKind.of("", directory).open(directory);
    } catch (IOException | StateFailed _) {
      return GroupRestore.NOTHING;
    }
    try {
      return run(directory, bytes, (disk, id) -> GroupRestore.look(disk, bytes, id, config))
          .found();
    } catch (StateFailed _) {
      return GroupRestore.NOTHING;
    }
  }

  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  private static void inDirectory(Path directory, Step step)
      throws IOException, InterruptedException {
    try {
      step.run();
    } catch (IOException | StateFailed e) {
      throw new IOException(
          directory + ": " + e.getMessage() + "; restore again before any agent starts", e);
    }
  }

  /// Replaces one directory's store. A private store needs no agreement, so its era begins at once.
  private static void replace(
      Path backup, Path directory, RestoreOptions options, StagedRestore staged, boolean replicated)
      throws IOException, InterruptedException {
    GroupConfig config = GroupConfig.of(List.of());
    StateKind wanted = StateKind.of(options.state(), directory);
    OrderedBytes bytes = wanted.begin(directory);
    Runnable fill = () -> fill(bytes, backup);
    Boundary oldEnd = new Boundary(staged.known(), staged.knownTerm(), Configuration.NONE);
    NewEra era = new NewEra(staged.floor(), options.positionMin());
    GroupRestore restored =
        run(
            directory,
            bytes,
            (disk, id) ->
                replicated
                    ? GroupRestore.stage(disk, bytes, id, config, fill)
                    : new GroupRestore(disk, bytes, id, config, fill, oldEnd, era));
    if (wanted.inMemory()) {
      KeptState.delete(directory);
    }
    dropLog(directory, directory.resolve(config.log().directory()));
    IdentityDirectory.write(directory, restored.ballots());
    RestoreFiles.finish(directory, replicated);
  }

  /// Deletes the log and the ballot files (Raft's term and vote). Both belong to the replaced
  /// state, and a damaged log would keep the restored replica from starting.
  private static void dropLog(Path dataDirectory, Path log) throws IOException {
    if (Files.isDirectory(log)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(log)) {
        for (Path file : files) {
          Files.delete(file);
        }
      }
      FileDisk.syncDirectory(log);
    }
    for (String ballot : GroupRestore.BALLOTS) {
      Files.deleteIfExists(dataDirectory.resolve(ballot));
    }
    FileDisk.syncDirectory(dataDirectory);
  }

  /// Runs the task that `work` creates against the directory's disk, and returns the task when it
  /// has finished.
  ///
  /// @param bytes the node's state storage, which this method closes
  private static GroupRestore run(
      Path directory, OrderedBytes bytes, BiFunction<FileDisk, NodeId, GroupRestore> work)
      throws IOException, InterruptedException {
    OfflineDisk offline = new OfflineDisk("restore", directory);
    offline.disk.keep(bytes);
    try {
      NodeId id = IdentityDirectory.settle(directory);
      GroupRestore restore = work.apply(offline.disk, id);
      restore.start(MonotonicClock.nowNanos());
      while (!restore.ended()) {
        DiskEvent event = offline.next();
        restore.onDisk(MonotonicClock.nowNanos(), event);
      }
      if (!restore.failure().isEmpty()) {
        throw new IOException(restore.failure());
      }
      return restore;
    } catch (UncheckedIOException e) {
      @Nullable IOException cause = e.getCause();
      throw cause == null ? new IOException(e) : cause;
    } finally {
      offline.close();
    }
  }

  private static void fill(OrderedBytes bytes, Path backup) {
    bytes.clear();
    try {
      BackupFormat.reread(backup, BackupFormat.Section.STORE, (_, chunk) -> bytes.write(chunk));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
