package dev.dcore.node.applications;

import dev.dcore.io.platform.PerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Ports that the applications of a node had last, in a file of its data directory: a line `NAME
/// FIRST PORT` for each. An application gets its own again, and not that of another.
///
/// A file that cannot be read counts as none.
record DurablePorts(Path file) {
  /// Applications start concurrently.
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

  /// @param owner of the port: the application, and the first port that it asks for
  /// @return the ports to try, the likeliest first
  List<Integer> candidates(String owner, int first, int count) {
    synchronized (LOCK.get()) {
      Map<String, Integer> kept = read();
      Integer own = kept.remove(owner);
      List<Integer> ports = new ArrayList<>();
      for (int port = first; port < first + count; port++) {
        if (own != null && port == own) {
          ports.addFirst(port);
        } else if (!kept.containsValue(port)) {
          ports.add(port);
        }
      }
      return ports;
    }
  }

  void keep(String owner, int port) throws IOException {
    synchronized (LOCK.get()) {
      Map<String, Integer> kept = read();
      if (!Integer.valueOf(port).equals(kept.put(owner, port))) {
        StringBuilder lines = new StringBuilder();
        kept.forEach((each, its) -> lines.append(each).append(' ').append(its).append('\n'));
        Files.writeString(file, lines);
      }
    }
  }
}
