package dev.dcore.sim.aim;

import dev.dcore.sim.loading.OwnFrames;
import dev.dcore.sim.monitoring.evidence.Evidence;
import dev.dcore.sim.sockets.Connection;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Records the requests that processes send to each other after the faults have ended, such as
/// those of a periodic job. The summary can then name the places that no fault could reach.
final class LatePlaces {
  /// Separate from those that faults aim at, whose ids depend on the order of their first visits.
  private final Places places = new Places();

  /// Only the first request of each kind is worth a stack walk.
  private final Set<String> kinds = new TreeSet<>();

  private final Evidence evidence;

  LatePlaces(Evidence evidence) {
    this.evidence = evidence;
  }

  void onRequest(Connection connection, ByteBuffer bytes) {
    if (!connection.isBetweenProcesses() || kinds.size() == Places.PLACES_MAX) {
      return;
    }
    String action = Places.action(connection, "sends");
    String detail = Places.describe(bytes, true);
    String server = Places.server(connection, " to ");
    if (kinds.add(action + detail + server)) {
      List<StackTraceElement> frames = OwnFrames.innermost(Places.FRAMES);
      // Without a line or a path, the name would tell the user nothing.
      if (!frames.isEmpty() || Places.isHttp(detail)) {
        evidence.place(places.of(action, detail, server, frames).name, Evidence.ANY_FAULT, false);
      }
    }
  }
}
