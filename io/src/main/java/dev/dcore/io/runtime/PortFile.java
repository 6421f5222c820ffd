package dev.dcore.io.runtime;

import dev.dcore.io.persistence.PrivateFiles;
import dev.dcore.io.platform.Platform;
import dev.dcore.io.transport.Loop;
import dev.dcore.io.transport.NodeTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The port of a node that may listen on any: it takes the one of its last start again, where the
/// others remember it. So a cluster of such nodes finds itself after the death of all.
///
/// The file `port` in the data directory holds its number as text. It is a hint: what cannot be
/// read or is in use is replaced.
final class PortFile {
  private static final String FILE = "port";
  private static final int PORT_MAX = 65_535;
  private static final Logger LOG = LoggerFactory.getLogger(PortFile.class);

  private PortFile() {}

  /// As the binder for port 0.
  ///
  /// @param directory which is this node's already
  static NodeTransport bind(
      NodeTransport.Binder binder, Loop thread, InetSocketAddress where, Path directory)
      throws IOException {
    int kept = read(directory);
    if (kept != 0) {
      try {
        return Platform.current()
            .bind(binder, thread, new InetSocketAddress(where.getAddress(), kept));
      } catch (IOException e) {
        LOG.warn("Other members may not find this node at its old address: {}", e.getMessage());
      }
    }
    NodeTransport transport = Platform.current().bind(binder, thread, where);
    write(directory, transport.local().port());
    return transport;
  }

  /// @return 0 when there is none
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
