package dev.dcore.node.internal.assembly.options;

import dev.dcore.io.internal.disk.DirectoryInUse;
import dev.dcore.io.internal.disk.DirectoryLock;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.kernel.internal.ports.IdentityFiles;
import dev.dcore.node.internal.diagnostics.AgentLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A member's data directory, and the name that belongs to it. The directory keeps the name in the
/// file `name`, because a vote belongs to a name, and a host name changes with every container.
record MemberDirectory(Path path, String name) {
  private static final String NAME_FILE = "name";

  /// Chooses a member's directory.
  ///
  /// @param parent the directory that holds the default directories
  /// @param name the configured name, or null
  /// @param voters the configured voters
  /// @param ports the ports that instances with the same properties take on this machine
  record Choice(Path parent, @Nullable String name, List<String> voters, List<Integer> ports) {
    /// Uses the given directory, under the name that it already has.
    MemberDirectory given(Path path, int port) throws IOException {
      String saved = savedName(path);
      if (saved != null && name != null && !saved.equals(name)) {
        throw new Misconfigured(
            path + " belongs to the member " + saved + ", but dcore.name is " + name,
            "remove dcore.name, or set dcore.data-directory to another directory");
      }
      return kept(path, saved != null ? saved : newName(port));
    }

    /// Finds the default directory of the member that listens on `port`, whatever the host name was
    /// when it was created. Chooses a new one only if that leaves no member's data behind.
    MemberDirectory byDefault(int port) throws IOException {
      Path usual = parent.resolve(newName(port));
      List<Path> existing = existing(parent);
      if (existing.stream().anyMatch(each -> nameOf(each).equals(nameOf(usual)))) {
        return given(usual, port);
      }
      List<Path> earlier =
          existing.stream().filter(each -> name == null && isFor(port, each)).toList();
      if (earlier.size() == 1) {
        Path only = earlier.getFirst();
        String saved = savedName(only);
        return kept(only, saved != null ? saved : nameOf(only));
      }
      List<Path> abandoned =
          earlier.isEmpty() ? existing.stream().filter(this::isUnclaimed).toList() : earlier;
      if (!abandoned.isEmpty()) {
        throw new Misconfigured(
            "This instance's data may be in "
                + String.join(" or ", abandoned.stream().map(Path::toString).toList()),
            "set dcore.name to the name of its directory, or move the data of others out of "
                + parent
                + ", or set dcore.data-directory");
      }
      return given(usual, port);
    }

    /// Refuses a name that this machine would not get again with an empty directory, because the
    /// vote would then stay with the lost member.
    private MemberDirectory kept(Path path, String member) {
      String host = ThisMachine.hostName();
      if (name == null && voters.contains(host) && member.startsWith(host + "-")) {
        throw new Misconfigured(
            path + " belongs to the member " + member + ", but dcore.voters names " + host,
            "list the members' own names in dcore.voters, such as " + member);
      }
      return new MemberDirectory(path, member);
    }

    private String newName(int port) {
      if (name != null) {
        return name;
      }
      String host = ThisMachine.hostName();
      return port == 0 || voters.contains(host) ? host : host + "-" + port;
    }

    /// Whether a directory belongs to no other instance, as far as this one can tell.
    private boolean isUnclaimed(Path directory) {
      boolean ofSibling =
          name != null
              ? voters.contains(nameOf(directory))
              : ports.stream().anyMatch(port -> isFor(port, directory));
      return !ofSibling && !isInUse(directory);
    }
  }

  /// Saves the name. Call it while the member runs, and so holds the directory's lock. Does nothing
  /// if a customizer has given the member another directory.
  void saveName() throws IOException {
    if (hasIdentity(path) && !has(path, NAME_FILE)) {
      PrivateFiles.replace(file(path, NAME_FILE), name + "\n");
    }
  }

  /// Returns the directories in `parent` that an embedded member has used.
  private static List<Path> existing(Path parent) throws IOException {
    Path mapped = Platform.current().directory(parent);
    if (!Files.isDirectory(mapped)) {
      return List.of();
    }
    try (Stream<Path> children = Files.list(mapped)) {
      return children
          .map(each -> parent.resolve(nameOf(each)))
          .filter(each -> hasIdentity(each) && !has(each, AgentLog.FILE))
          .sorted()
          .toList();
    }
  }

  /// Whether a directory may be the default one for a port. Port 0 leaves no trace in the name, and
  /// the saved name then tells the directory from that of a node which the program builds itself.
  private static boolean isFor(int port, Path directory) {
    return port == 0 ? has(directory, NAME_FILE) : nameOf(directory).endsWith("-" + port);
  }

  private static boolean hasIdentity(Path directory) {
    return IdentityFiles.NAMES.stream().anyMatch(file -> has(directory, file));
  }

  private static boolean isInUse(Path directory) {
    try {
      DirectoryLock.requireFree(Platform.current().directory(directory));
      return false;
    } catch (IOException e) {
      return e instanceof DirectoryInUse;
    }
  }

  private static @Nullable String savedName(Path directory) throws IOException {
    if (!has(directory, NAME_FILE)) {
      return null;
    }
    String saved = Files.readString(file(directory, NAME_FILE)).strip();
    return Misconfigured.check(
        directory.resolve(NAME_FILE).toString(), () -> MemberName.require("a name", saved));
  }

  private static String nameOf(Path directory) {
    return String.valueOf(directory.getFileName());
  }

  private static boolean has(Path directory, String file) {
    return Files.exists(file(directory, file));
  }

  private static Path file(Path directory, String name) {
    return Platform.current().directory(directory).resolve(name);
  }
}
