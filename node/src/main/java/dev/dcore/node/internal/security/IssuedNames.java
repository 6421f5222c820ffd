package dev.dcore.node.internal.security;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.kernel.internal.protocols.secrets.Announced;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Prevents an agent and a client from getting certificates with the same name. A revocation
/// applies to a name, so revoking the client would also lock out the agent.
///
/// Members' names are known from the certificates that they announce to the cluster. All other
/// names are recorded in the file `names`, next to the CA key:
///
/// ```text
/// agent NAME
/// client NAME
/// ```
///
/// @param authority the directory with the CA key
public record IssuedNames(Path authority) {
  public static final String FILE = "names";

  private static final String AGENT = "agent ";
  private static final String CLIENT = "client ";

  /// Checks that a client may use this name.
  ///
  /// @throws IOException if an agent has the name
  public void requireFreeForClient(String name) throws IOException {
    if (isAgent(name)) {
      throw new IOException(
          "%s is the name of an agent, and revoking either would lock out both: choose another name"
              .formatted(name));
    }
  }

  /// Checks that an agent may use this name. A name that already belongs to an agent always passes,
  /// so that the agent can renew its certificate.
  ///
  /// @throws IOException if only a client has the name
  public void requireFreeForAgent(String name) throws IOException {
    if (lines().contains(CLIENT + name) && !isAgent(name)) {
      throw new IOException(
          "%s is the name of a client, and revoking either would lock out both: choose another name"
              .formatted(name));
    }
  }

  public void addClient(String name) throws IOException {
    add(CLIENT + name);
  }

  public void addAgent(String name) throws IOException {
    add(AGENT + name);
  }

  private boolean isAgent(String name) throws IOException {
    return lines().contains(AGENT + name)
        || (Credentials.areIn(authority) && Credentials.load(authority).node().name().equals(name))
        || Announced.in(Credentials.secrets(authority)).stream()
            .anyMatch(each -> each.member().equals(name) || each.subject().equals(name));
  }

  /// Adds a line to the file. Does nothing if the directory is read-only, so that a CA on a
  /// read-only volume can still issue certificates.
  private void add(String line) throws IOException {
    List<String> lines = new ArrayList<>(lines());
    if (!lines.contains(line) && Files.isWritable(authority)) {
      lines.add(line);
      PrivateFiles.replace(authority.resolve(FILE), String.join("\n", lines) + "\n");
    }
  }

  /// Reads the file. An unreadable file, such as one owned by root, is treated as empty, so that it
  /// does not prevent nodes from joining.
  private List<String> lines() throws IOException {
    Path file = authority.resolve(FILE);
    return Files.isReadable(file) ? Files.readAllLines(file) : List.of();
  }
}
