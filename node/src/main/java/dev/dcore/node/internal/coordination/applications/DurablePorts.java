package dev.dcore.node.internal.coordination.applications;

import dev.dcore.io.internal.platform.PerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Remembers the port of each application on a node, so that after a restart it gets the same port
/// and not another application's. The file is in the data directory, and has one line per port:
/// `APPLICATION FIRST_REQUESTED_PORT PORT`.
///
/// An unreadable file is treated as empty.
record DurablePorts(Path file) {
  /// Guards the file, because applications start concurrently.
  private static final PerProgram<Object> LOCK = new PerProgram<>(Object::new);

  private Map<String, Integer> read() {
    Map<String, Integer> ports = new TreeMap<>();
    try {
      for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
        int space = line.lastIndexOf(' ');
        ports.put(line.substring(0, space), Integer.parseInt(line.substring(space + 1)));
      }
    } catch (IOException | RuntimeException _) {
      ports.clear();
    }
    return ports;
  }

  /// Returns the ports that an application should try, out of the `count` ports that start at
  /// `first`. The application's previous port comes first, and the ports of other applications are
  /// left out.
  ///
  /// @param owner the application's key in the file, `APPLICATION FIRST_REQUESTED_PORT`
  List<Integer> candidates(String owner, int first, int count) {
    synchronized (LOCK.get()) {
      Map<String, Integer> savedPorts = read();
      Integer previousPort = savedPorts.remove(owner);
      List<Integer> ports = new ArrayList<>();
      for (int port = first; port < first + count; port++) {
        if (previousPort != null && port == previousPort) {
          ports.addFirst(port);
        } else if (!savedPorts.containsValue(port)) {
          ports.add(port);
        }
      }
      return ports;
    }
  }

  /// Saves the port that an application has obtained.
  void save(String owner, int port) throws IOException {
    synchronized (LOCK.get()) {
      Map<String, Integer> savedPorts = read();
      if (!Integer.valueOf(port).equals(savedPorts.put(owner, port))) {
        StringBuilder lines = new StringBuilder();
        savedPorts.forEach(
            (savedOwner, savedPort) ->
                lines.append(savedOwner).append(' ').append(savedPort).append('\n'));
        Files.writeString(file, lines);
      }
    }
  }
}
