package dev.dcore.io.runtime;

import dev.dcore.io.persistence.BackupFile;
import dev.dcore.io.persistence.DirectoryLock;
import dev.dcore.io.persistence.FileDisk;
import dev.dcore.io.persistence.KeptState;
import dev.dcore.kernel.consensus.Boundary;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.StateFailed;
import dev.dcore.kernel.replica.GroupRestore;
import dev.dcore.kernel.replica.NewEra;
import dev.dcore.kernel.replica.StoredState;
import dev.dcore.kernel.runtime.GroupConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Works on the store in a data directory, replicated or the node's own, while no agent uses it.
public final class OfflineGroup {
  private OfflineGroup() {}

  /// Reads all of a backup and checks every byte.
  ///
  /// @throws IOException in one sentence, when it is not a whole backup
  public static StoredState inspect(Path backup) throws IOException {
    return read(backup).whole();
  }

  /// As [#inspect], with the backup's term and quorum policy.
  public static StoredState.Reader read(Path backup) throws IOException {
    StoredState.Reader reader = new StoredState.Reader();
    try {
      BackupFile.Summary _ = BackupFile.read(backup, reader);
    } catch (StateFailed e) {
      throw new IOException(e.getMessage(), e);
    }
    return reader;
  }

  /// Restores a backup; each node keeps its state where it had it.
  ///
  /// @deprecated Use [#restore(Path, List, List, String)] with an empty `kind`.
  @Deprecated(since = "0.2")
  @SuppressWarnings("InlineMeSuggester") // Its annotation would be another dependency.
  public static void restore(Path backup, List<Path> dataDirectories, List<NodeId> voters)
      throws IOException, InterruptedException {
    restore(backup, dataDirectories, voters, "");
  }

  /// Puts a backup in place of what all nodes of a group hold. Nothing is touched unless all of it
  /// is whole and no node runs.
  ///
  /// @param dataDirectories of all nodes; made if there are none; each node keeps its identity
  /// @param voters of the group; none for the store that a node has for itself
  /// @param kind where the nodes are to have their state ([StateKind#of])
  /// @throws IOException in one sentence, which says when something was touched: then it is to be
  ///   done again
  public static void restore(
      Path backup, List<Path> dataDirectories, List<NodeId> voters, String kind)
      throws IOException, InterruptedException {
    restore(backup, dataDirectories, voters, kind, 0);
  }

  /// As [#restore(Path, List, List, String)], for a store that continues at least at a position.
  ///
  /// @throws IllegalArgumentException in one sentence, when that position is negative or too high
  public static void restore(
      Path backup, List<Path> dataDirectories, List<NodeId> voters, String kind, long positionMin)
      throws IOException, InterruptedException {
    NewEra era = new NewEra(ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()), positionMin);
    StoredState content = inspect(backup);
    if (content.replicated() && voters.isEmpty()) {
      throw new IOException(
          "this is the backup of a replicated store, not of an agent's own: name the directories of"
              + " all agents that share it, as in `dcore restore FILE a b c`");
    }
    if (content.position() > 0 && !content.replicated() && !voters.isEmpty()) {
      throw new IOException("this is the backup of an agent's own store, not of a replicated one");
    }
    List<DirectoryLock> locks = new ArrayList<>();
    try {
      for (Path directory : dataDirectories) {
        locks.add(DirectoryLock.acquire(directory));
      }
      GroupConfig config = GroupConfig.of(voters);
      Boundary furthest = GroupRestore.NOTHING;
      for (Path directory : dataDirectories) {
        // A kind that there is not is refused before anything is touched.
        StateKind _ = StateKind.of(kind, directory);
        Boundary found = look(directory, config);
        long index = Math.max(furthest.index(), found.index());
        long term = Math.max(furthest.term(), found.term());
        furthest = new Boundary(index, term, found.configuration());
      }
      replace(backup, dataDirectories, kind, config, furthest, era);
    } finally {
      locks.forEach(DirectoryLock::release);
    }
  }

  /// A state that cannot be opened or read is as good as none: it is replaced.
  private static Boundary look(Path directory, GroupConfig config)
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

  private static void replace(
      Path backup,
      List<Path> dataDirectories,
      String kind,
      GroupConfig config,
      Boundary replaced,
      NewEra era)
      throws IOException, InterruptedException {
    for (Path directory : dataDirectories) {
      try {
        StateKind wanted = StateKind.of(kind, directory);
        OrderedBytes bytes = wanted.begin(directory);
        GroupRestore restored =
            run(
                directory,
                bytes,
                (disk, id) ->
                    new GroupRestore(
                        disk, bytes, id, config, () -> fill(bytes, backup), replaced, era));
        if (wanted.inMemory()) {
          KeptState.delete(directory);
        }
        dropLog(directory, directory.resolve(config.log().directory()));
        IdentityDirectory.write(directory, restored.ballots());
      } catch (IOException | StateFailed e) {
        throw new IOException(
            directory + ": " + e.getMessage() + "; restore again before any agent starts", e);
      }
    }
  }

  /// All that it says is older than the new state, and a damaged one would stop the replica again.
  /// The ballot goes last: a crash before that leaves it without its log, and such a replica doubts
  /// what it has, which is safe.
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

  /// @param bytes closed at the end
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
      BackupFile.Summary _ = BackupFile.read(backup, bytes::write);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
