package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.io.internal.security.SystemEntropy;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.IdentityFiles;
import dev.dcore.kernel.internal.replica.BallotSlots;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads the node id in a data directory, or creates one before the node's first start.
public final class IdentityDirectory {
  private IdentityDirectory() {}

  /// Returns the directory's node id. If there is none yet, generates one and syncs it to disk.
  ///
  /// @throws IOException if the directory cannot be used, or its files are damaged
  public static NodeId settle(Path path) throws IOException {
    Path directory = Platform.current().directory(path);
    Optional<NodeId> found = find(directory);
    return found.isPresent() ? found.get() : create(directory);
  }

  /// Returns the directory's node id, if it has one. Changes nothing.
  ///
  /// @throws IOException if its files cannot be read or are damaged
  public static Optional<NodeId> find(Path path) throws IOException {
    Path directory = Platform.current().directory(path);
    List<byte[]> found = readAll(directory, IdentityFiles.NAMES);
    NodeId id = IdentityFiles.read(found);
    if (id == null
        && IdentityFiles.NAMES.stream().map(directory::resolve).anyMatch(Files::exists)) {
      throw new IOException("both identity files of " + directory + " are damaged");
    }
    return Optional.ofNullable(id);
  }

  /// Returns the initial voters of the directory's Raft group. The list is empty if there is no
  /// replica yet, or if it was last used by a release that did not record them.
  ///
  /// @throws IOException if its files cannot be read
  public static List<NodeId> firstVoters(Path directory) throws IOException {
    return BallotSlots.firstVoters(readAll(directory, BallotSlots.NAMES));
  }

  /// Whether the directory holds a node's private, unreplicated store.
  ///
  /// @throws IOException if its files cannot be read
  static boolean hasOwnStore(Path directory) throws IOException {
    return BallotSlots.ofOwnStore(readAll(directory, BallotSlots.NAMES));
  }

  /// Returns the contents of each file, or an empty array for a missing one.
  private static List<byte[]> readAll(Path directory, List<String> names) throws IOException {
    List<byte[]> found = new ArrayList<>();
    for (String name : names) {
      try {
        found.add(Files.readAllBytes(directory.resolve(name)));
      } catch (NoSuchFileException _) {
        found.add(new byte[0]);
      }
    }
    return found;
  }

  private static NodeId create(Path directory) throws IOException {
    PrivateFiles.createDirectories(directory);
    NodeId fresh = new SystemEntropy().nextId();
    write(directory, IdentityFiles.of(fresh));
    return fresh;
  }

  /// Creates and syncs files that do not exist yet.
  static void write(Path directory, Map<String, byte[]> files) throws IOException {
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      try (FileChannel channel =
          PrivateFiles.open(
              directory.resolve(file.getKey()),
              StandardOpenOption.CREATE,
              StandardOpenOption.WRITE)) {
        channel.write(ByteBuffer.wrap(file.getValue()), 0);
        channel.force(true);
      }
    }
    FileDisk.syncDirectory(directory);
  }
}
