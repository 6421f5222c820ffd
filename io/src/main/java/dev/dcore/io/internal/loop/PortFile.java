package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.net.Loop;
import dev.dcore.io.internal.net.NodeTransport;
import dev.dcore.io.internal.platform.Platform;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Remembers the port of a node that binds to port 0, so that it restarts at the address that other
/// members know. A cluster of such nodes can then re-form after all of them have stopped.
///
/// The file `port` in the data directory holds the number as text. It is only a hint: if it is
/// unreadable or the port is in use, the node picks another.
final class PortFile {
  private static final String FILE = "port";
  private static final int PORT_MAX = 65_535;
  private static final Logger LOG = LoggerFactory.getLogger(PortFile.class);

  private PortFile() {}

  /// Binds the previous port if possible, and otherwise a free one.
  ///
  /// @param directory the data directory, which the caller has locked
  static NodeTransport bind(
      NodeTransport.Binder binder, Loop thread, InetSocketAddress address, Path directory)
      throws IOException {
    int savedPort = read(directory);
    if (savedPort != 0) {
      try {
        return Platform.current()
            .bind(binder, thread, new InetSocketAddress(address.getAddress(), savedPort));
      } catch (IOException e) {
        LOG.warn("Other members may not find this node at its old address: {}", e.getMessage());
      }
    }
    NodeTransport transport = Platform.current().bind(binder, thread, address);
    write(directory, transport.local().port());
    return transport;
  }

  /// Returns the saved port, or 0 if there is none.
  private static int read(Path directory) {
    try {
      int port = Integer.parseInt(Files.readString(directory.resolve(FILE)).strip());
      return port > 0 && port <= PORT_MAX ? port : 0;
    } catch (IOException | NumberFormatException _) {
      return 0;
    }
  }

  private static void write(Path directory, int port) {
    try {
      PrivateFiles.replace(directory.resolve(FILE), port + "\n");
    } catch (IOException e) {
      LOG.warn("The port {} could not be saved for the next start: {}", port, e.toString());
    }
  }
}
