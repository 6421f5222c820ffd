package dev.dcore.sim.persistence.store;

import static dev.dcore.sim.persistence.store.StoreHistory.require;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.sim.crash.CrashMachine;
import dev.dcore.sim.crash.CrashReport;
import dev.dcore.sim.crash.Crashed;
import dev.dcore.sim.persistence.DiskDamage;
import dev.dcore.sim.persistence.faults.RandomFaults;
import dev.dcore.sim.runtime.RunChoices;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A randomized crash test of a single-replica key-value store, with its log and checkpoints, on a
/// faulty disk. A run consists of several process lifetimes ("lives"). In each, the process opens
/// the store, writes, takes checkpoints and snapshots, and is then killed or loses power.
/// [StoreHistory] checks every recovery.
///
/// Between lives, the test may temporarily corrupt a checkpoint file. The store must then recover
/// all its data by replaying more of the log. In a final life without faults, the store must accept
/// writes and complete a checkpoint.
@Internal
public final class StoreCrashScenario {
  public static final String NAME = "crash-store";

  private static final double[] FAILURE_RATES = {0, 0, 0.005, 0.05};
  private static final int LIVES_MAX = 8;
  private static final int STEPS_MAX = 80;
  private static final int SEGMENT_BYTES = 8 << 10;
  private static final int KEYS = 30;
  private static final int VALUE_BYTES_MAX = 250;

  /// How long the final check waits for keys to expire. It exceeds every time to live in the
  /// workload.
  private static final Duration EXPIRY_WAIT = Duration.ofSeconds(20);

  private final CrashReport report = new CrashReport();
  private final StoreHistory history = new StoreHistory();
  private final RandomFaults faults;
  private final CrashMachine machine;
  private final Choice lifeCountChoice;
  private final Choice endingChoice;
  private final Choice damageChoice;
  private final Choice kind;
  private final Choice key;
  private final Choice length;
  private final Choice pause;
  private final StoreProcess.Kind store;
  private final long seed;

  private StoreCrashScenario(StoreProcess.Kind store, long seed, Choices choices) {
    this.store = store;
    this.seed = seed;
    this.faults = new RandomFaults(choices);
    this.machine = faults.machine();
    this.lifeCountChoice = choices.choice("lives");
    this.endingChoice = choices.choice("ending");
    this.damageChoice = choices.choice("damaged");
    this.kind = choices.choice("kind");
    this.key = choices.choice("key");
    this.length = choices.choice("length");
    this.pause = choices.choice("pause");
  }

  /// Runs one seed against a standalone store, which a node uses when it is not in a Raft group.
  ///
  /// @return the report, which has no failures if the run passed
  public static CrashReport run(long seed) {
    return run(StoreProcess::standalone, seed);
  }

  /// Runs one seed with the only replica of a Raft group.
  public static CrashReport runReplica(long seed) {
    return run(StoreProcess::ofGroup, seed);
  }

  static CrashReport run(StoreProcess.Kind store, long seed) {
    return new StoreCrashScenario(
            store, seed, Choices.recorded(seed, NAME, RunChoices.plain(), false))
        .run();
  }

  private CrashReport run() {
    report.add("runs of a store", 1);
    try {
      int count = 2 + lifeCountChoice.below(LIVES_MAX);
      for (int i = 0; i < count; i++) {
        runLife();
        if (damageChoice.chance(0.4)) {
          faults.withDamage("checkpoint/", () -> {}, this::checkDamage);
        }
      }
      finish();
    } catch (AssertionError | RuntimeException e) {
      report.fail("seed " + seed, e);
    }
    report.add(machine);
    return report;
  }

  private void runLife() {
    report.add("lives of a store", 1);
    faults.failOperations(FAILURE_RATES, /* corrupting= */ false);
    faults.limitSpace(4 * SEGMENT_BYTES);
    faults.scheduleCrash(0.7, 600);
    StoreProcess process = store.open(machine, history);
    try {
      if (tryOpen(process)) {
        int count = length.below(STEPS_MAX + 1);
        for (int i = 0; i < count; i++) {
          step(process);
        }
      }
    } catch (Crashed crashed) {
      report.add("a store crashed at an operation", 1);
    }
    if (endingChoice.chance(0.3)) {
      machine.kill();
    } else {
      machine.losePower();
    }
  }

  /// Waits for recovery and checks it.
  ///
  /// @return whether the store is writable
  private boolean tryOpen(StoreProcess process) {
    StoreProcess.Status status = process.status();
    if (status == null) {
      require(machine.disk().failing(), "the store stopped without a fault: " + process.stopped());
      report.add("a store stopped at a failed operation", 1);
      return false;
    }
    if (status.diskFull()) {
      // Skip the content check: a full disk makes the store read-only, and it may then omit entries
      // that it cannot make durable.
      report.add("a store opened on a full disk", 1);
      return false;
    }
    process.begin();
    report.add("a store opened", 1);
    report.add(
        "a store replayed entries behind its checkpoint",
        status.checkpointPosition() < status.position() ? 1 : 0);
    return true;
  }

  private void step(StoreProcess process) {
    switch (kind.below(12)) {
      case 0, 1, 2, 3 -> put(process);
      case 4 -> process.delete("k" + key.below(KEYS));
      case 5 -> {
        for (int i = key.below(12); i >= 0; i--) {
          put(process);
        }
      }
      case 6 -> process.putWithTtl(Duration.ofMillis(50 + pause.below(5_000)).toNanos());
      case 7 -> process.checkpoint();
      case 8 -> snapshot(process);
      case 9 -> process.awaitAll();
      case 10 -> {
        process.awaitAll();
        process.checkRead();
      }
      default -> machine.pass(Duration.ofMillis(pause.below(2_000)));
    }
  }

  private void put(StoreProcess process) {
    process.put("k" + key.below(KEYS), "v".repeat(length.below(VALUE_BYTES_MAX)) + key.below(100));
  }

  /// Checks that later writes do not change a snapshot.
  private void snapshot(StoreProcess process) {
    List<String> before = texts(process.snapshot());
    put(process);
    process.delete("k" + key.below(KEYS));
    process.awaitAll();
    require(before.equals(texts(process.readSnapshot())), "a snapshot has changed");
    report.add("snapshots compared", 1);
  }

  private static List<String> texts(List<Entry> entries) {
    List<String> texts = new ArrayList<>();
    entries.forEach(
        each ->
            texts.add(
                new String(each.key(), StandardCharsets.UTF_8)
                    + each.position()
                    + each.value().length));
    return texts;
  }

  /// Checks that the store recovers all its data although a checkpoint is corrupted.
  private void checkDamage(DiskDamage.Done damage) {
    // This process's changes are undone afterwards, so it gets a separate history.
    StoreProcess process = store.open(machine, new StoreHistory());
    StoreProcess.Status status = process.status();
    if (status == null) {
      throw new AssertionError("the store stopped after " + damage + ": " + process.stopped());
    }
    require(
        history.hasAllAcknowledged(process.content()),
        "acknowledged writes are missing after " + damage);
    report.add(
        status.notes().isEmpty()
            ? "a damaged checkpoint that was not needed"
            : "a damaged checkpoint, and a longer replay",
        1);
  }

  /// Checks liveness: without faults, the store accepts writes, expires keys and checkpoints.
  private void finish() {
    faults.heal();
    StoreProcess process = store.open(machine, history);
    require(tryOpen(process), "the store does not open without faults: " + process.stopped());
    process.put("last", "one");
    process.awaitAll();
    process.checkRead();
    machine.pass(EXPIRY_WAIT);
    history.onAllExpired(process.content());
    require(process.compact(), "the checkpoints did not complete");
    machine.losePower();
    require(tryOpen(store.open(machine, history)), "the store does not reopen");
    report.add("a store worked at the end", 1);
  }
}
