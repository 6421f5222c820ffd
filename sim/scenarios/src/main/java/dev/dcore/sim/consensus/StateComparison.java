package dev.dcore.sim.consensus;

import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/// Checks that the snapshots of all replicas have the same position and checksum. Run it only once
/// every replica has applied all committed entries.
final class StateComparison {
  private static final long WAIT_NANOS = Duration.ofMillis(50).toNanos();

  private final Simulation simulation;
  private final RaftWorkload workload;
  private final Consumer<String> violations;
  private final Map<String, String> fingerprintsByNode = new LinkedHashMap<>();

  StateComparison(Simulation simulation, RaftWorkload workload, Consumer<String> violations) {
    this.simulation = simulation;
    this.workload = workload;
    this.violations = violations;
  }

  void run() {
    for (SimProcess process : simulation.processes()) {
      long _ =
          workload.ask(
              process,
              new GroupRequest.TakeSnapshot(),
              (_, answer) -> recordSnapshot(process.name(), answer));
    }
    simulation.runFor(WAIT_NANOS);
    if (fingerprintsByNode.size() != simulation.processes().size()
        || fingerprintsByNode.values().stream().distinct().count() != 1) {
      violations.accept("the replicas hold different states: " + fingerprintsByNode);
    }
  }

  private void recordSnapshot(String name, GroupAnswer answer) {
    if (answer instanceof GroupAnswer.Snapshot(StateView view)) {
      fingerprintsByNode.put(name, fingerprint(view));
      view.close();
    } else {
      violations.accept(name + " returned no snapshot: " + answer);
    }
  }

  private static String fingerprint(StateView view) {
    CRC32C crc = new CRC32C();
    long keys = 0;
    try (OrderedView.Cursor cursor =
        view.bytes().cursor(new byte[0], null, OrderedView.Order.ASCENDING)) {
      while (cursor.next()) {
        crc.update(cursor.key());
        crc.update(cursor.value());
        keys++;
      }
    }
    return "position " + view.position() + " with " + keys + " keys, checksum " + crc.getValue();
  }
}
