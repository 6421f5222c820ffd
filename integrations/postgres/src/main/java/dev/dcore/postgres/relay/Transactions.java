package dev.dcore.postgres.relay;

import dev.dcore.postgres.server.Backend.Boundary;
import dev.dcore.sim.machines.RealServer;
import java.util.Map;
import java.util.TreeMap;

/// Counts a database's transactions for the campaign's summary. A statement in autocommit is one.
final class Transactions {
  private final RealServer realServer;

  /// For each process id with an open transaction, whether that has overlapped another.
  private final Map<Integer, Boolean> open = new TreeMap<>();

  Transactions(RealServer realServer) {
    this.realServer = realServer;
  }

  void on(int pid, Boundary boundary) {
    if (boundary == Boundary.BEGIN) {
      open.replaceAll((_, _) -> true);
      open.put(pid, !open.isEmpty());
    } else {
      realServer.countTransaction(boundary == Boundary.COMMIT, open.getOrDefault(pid, false));
      open.remove(pid);
    }
  }

  /// Counts what a crash has rolled back.
  void onRecovery() {
    open.values().forEach(overlapped -> realServer.countTransaction(false, overlapped));
    open.clear();
  }
}
