package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.replica.GroupRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Records the name of the state machine that first used a data directory. A node refuses to start
/// with a different state machine, which would misread the data.
///
/// Older releases did not record the name, so directories that they created are not checked.
final class KeptMachine {
  private static final String FILE = "state-machine";

  private KeptMachine() {}

  /// Checks that the directory belongs to the configured state machine. If the directory is new,
  /// records the state machine's name in it.
  ///
  /// @param directory the data directory, which the caller has locked
  /// @throws IOException if the directory belongs to another state machine
  static void require(Path directory, @Nullable GroupConfig group) throws IOException {
    String name = group == null || !group.replica() ? "" : group.machine().name();
    if (name.isEmpty()) {
      return;
    }
    Path file = directory.resolve(FILE);
    if (Files.exists(file)) {
      String recorded = Files.readString(file).strip();
      if (!recorded.equals(name.strip())) {
        throw new IOException(
            directory
                + " holds the state of the state machine \""
                + recorded
                + "\", which \""
                + name
                + "\" cannot read: start the node with that state machine or with another "
                + "directory. If only the name has changed, make StateMachine.name() return the "
                + "old one");
      }
    } else if (GroupRestore.BALLOTS.stream().map(directory::resolve).noneMatch(Files::exists)) {
      PrivateFiles.replace(file, name + "\n");
    }
  }
}
