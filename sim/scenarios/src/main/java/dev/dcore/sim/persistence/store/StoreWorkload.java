package dev.dcore.sim.persistence.store;

import static dev.dcore.sim.persistence.store.StoreHistory.require;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.sim.crash.CrashMachine;
import dev.dcore.sim.crash.CrashSubject;
import dev.dcore.sim.persistence.DiskDamage;
import java.time.Duration;
import java.util.List;

/// A fixed workload for `CrashMatrix`, which reruns it with a crash after each disk operation in
/// turn. In a few hundred disk operations, the workload takes a single-replica key-value store
/// through puts, deletions, expiry, incremental checkpoints, log truncation and a restart.
/// [StoreHistory] checks the state after each recovery.
@Internal
public final class StoreWorkload implements CrashSubject<StoreHistory> {
  private final StoreProcess.Kind kind;

  StoreWorkload(StoreProcess.Kind kind) {
    this.kind = kind;
  }

  /// Creates the workload for a node's private store, which is not replicated.
  public StoreWorkload() {
    this(StoreProcess::standalone);
  }

  /// Returns the workload for the only replica of a Raft group.
  public static StoreWorkload ofReplica() {
    return new StoreWorkload(StoreProcess::ofGroup);
  }

  @Override
  public StoreHistory begin() {
    return new StoreHistory();
  }

  @Override
  public void work(CrashMachine machine, StoreHistory history) {
    StoreProcess first = openAndCheck(machine, history);
    write(first, 0, 12);
    first.putWithTtl(Duration.ofMillis(500).toNanos());
    first.compact();
    write(first, 5, 4);
    first.delete("k1");
    first.checkpoint();
    write(first, 9, 6);
    first.awaitAll();
    machine.pass(Duration.ofSeconds(1));
    first.compact();
    machine.kill();
    StoreProcess second = openAndCheck(machine, history);
    write(second, 2, 3);
    second.awaitAll();
    second.checkRead();
  }

  private static void write(StoreProcess process, int from, int count) {
    for (int i = from; i < from + count; i++) {
      process.put("k" + i % 10, "value ".repeat(i) + i);
    }
  }

  private StoreProcess openAndCheck(CrashMachine machine, StoreHistory history) {
    StoreProcess process = kind.open(machine, history);
    require(process.status() != null, "the store stopped without a fault: " + process.stopped());
    process.begin();
    return process;
  }

  /// Checks that the store opens, has lost nothing, and accepts new writes.
  @Override
  public void check(CrashMachine machine, StoreHistory history) {
    StoreProcess process = openAndCheck(machine, history);
    process.put("after", "crash");
    process.awaitAll();
    process.checkRead();
  }

  /// Checks the recovery after a file was corrupted. The store must either lose nothing, or name
  /// that file in an error or warning. Returns the label under which the report counts the outcome.
  @Override
  public String checkDamaged(CrashMachine machine, StoreHistory history, DiskDamage.Done damage) {
    StoreProcess process = kind.open(machine, new StoreHistory());
    StoreProcess.Status status = process.status();
    if (status == null) {
      String error = process.stopped();
      require(
          error != null && error.contains(damage.file()),
          "the error does not name the file: " + error);
      // In these labels, "said where" means that the store named the damaged file.
      return "stopped, and said where";
    }
    List<Entry> found = process.content();
    process.put("after", "damage");
    process.awaitAll();
    if (history.hasAllAcknowledged(found)) {
      // The status's notes are the store's warnings about its files.
      return status.notes().isEmpty() ? "nothing missing" : "nothing missing, and noted";
    }
    require(history.matchesAnyPrefix(found), "the content matches no prefix of the writes");
    require(
        status.notes().contains(damage.file()),
        "entries are missing, but no warning names the damaged file: " + status.notes());
    // The store lost its most recent writes, and warned about the damaged file.
    return "the end missing, and said where";
  }
}
