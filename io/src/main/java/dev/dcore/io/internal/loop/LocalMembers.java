package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.kernel.transport.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A per-user registry of the encrypted nodes on this machine. It lets another program of the same
/// user find a node's certificate authority, and so join without configuration.
///
/// Each node has a file in `dcore/members` under the user's configuration directory. The file is
/// named after the node's port, and holds the path of its credentials. A killed node's stale file
/// is replaced by the next node on that port.
public final class LocalMembers {
  private static final Logger LOG = LoggerFactory.getLogger(LocalMembers.class);

  private LocalMembers() {}

  private static Path directory() {
    return Platform.current().directory(PrivateFiles.userDirectory().resolve("members"));
  }

  /// Registers a node, but only if its credentials include the certificate authority's private key.
  /// A joining node needs that key to issue itself a certificate.
  static void add(int port, Path credentials) {
    if (!Authority.isIn(credentials)) {
      return;
    }
    try {
      Path directory = directory();
      PrivateFiles.createDirectories(directory);
      removeStale(directory);
      PrivateFiles.replace(
          directory.resolve(String.valueOf(port)), credentials.toAbsolutePath() + "\n");
    } catch (IOException | RuntimeException e) {
      LOG.warn(
          "Other programs of this user will not find the node's credentials: {}", e.toString());
    }
  }

  private static void removeStale(Path directory) throws IOException {
    // The pattern skips the temporary files that other nodes are writing.
    try (DirectoryStream<Path> members = Files.newDirectoryStream(directory, "*[0-9]")) {
      for (Path member : members) {
        if (isStale(member)) {
          Files.deleteIfExists(member);
        }
      }
    }
  }

  private static boolean isStale(Path member) {
    try {
      return !Authority.isIn(Path.of(Files.readString(member).strip()));
    } catch (IOException | InvalidPathException _) {
      return true; // Another node has just deleted it, or it is damaged.
    }
  }

  /// Deletes any stale entry for a port. Called when a node without a certificate starts on that
  /// port.
  static void clear(int port) {
    try {
      Files.deleteIfExists(directory().resolve(String.valueOf(port)));
    } catch (IOException | RuntimeException _) {
      // A stale entry is harmless. A program that uses it to join gets an error saying that this
      // node is not trusted.
    }
  }

  static void remove(int port, Path credentials) {
    try {
      Path file = directory().resolve(String.valueOf(port));
      if (Files.readString(file).strip().equals(credentials.toAbsolutePath().toString())) {
        Files.delete(file);
      }
    } catch (IOException | RuntimeException _) {
      // The entry was removed, or never existed.
    }
  }

  /// Looks up the members in the registry, and returns the directory of their certificate
  /// authority. The caller can use it to issue the certificate that it needs to join them.
  ///
  /// @return null if none of the members is an encrypted node of this user on this machine
  public static @Nullable Path authority(List<Address> members) {
    for (Address member : members) {
      Path file = directory().resolve(String.valueOf(member.port()));
      try {
        if (Files.exists(file) && isLocal(member.host())) {
          Path credentials = Path.of(Files.readString(file).strip());
          PrivateFiles.requireOwn(credentials);
          if (Authority.isIn(credentials)) {
            return credentials;
          }
        }
      } catch (IOException | RuntimeException e) {
        LOG.debug("Cannot use the registry entry {} for {}", file, member, e);
      }
    }
    return null;
  }

  private static boolean isLocal(String host) throws SocketException, UnknownHostException {
    InetAddress address = InetAddress.getByName(host);
    return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
  }
}
