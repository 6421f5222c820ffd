package dev.dcore.sim.persistence.log;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.storage.log.LogEffect;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.SyncPolicy;
import dev.dcore.sim.crash.CrashMachine;
import dev.dcore.sim.crash.CrashReport;
import dev.dcore.sim.crash.Crashed;
import dev.dcore.sim.persistence.DiskDamage;
import dev.dcore.sim.persistence.DiskFault;
import dev.dcore.sim.persistence.faults.RandomFaults;
import dev.dcore.sim.runtime.RunChoices;
import java.time.Duration;
import java.util.List;

/// A randomized crash test of one write-ahead log on a faulty disk. Each *life* is a process that
/// opens the log, works, and ends by a clean close, a kill or a power loss. [LogHistory] checks
/// every recovery.
///
/// Between lives, files are temporarily corrupted or lost, which the log must detect
/// ([DamageCheck], [LossCheck]). In a final life without faults, the log must accept appends.
///
/// Each seed draws its own sizes, sector size, sync policy and fault rates.
@Internal
public final class LogCrashScenario {
  public static final String NAME = "crash";

  private static final double[] FAILURE_RATES = {0, 0, 0.01, 0.1};
  private static final int LIVES_MAX = 10;
  private static final int STEPS_MAX = 30;

  private final CrashReport report = new CrashReport();
  private final LogHistory history;
  private final LogConfig config;
  private final RandomFaults faults;
  private final CrashMachine machine;
  private final LogSteps steps;
  private final Choice lifeCountChoice;
  private final Choice endingChoice;
  private final Choice damageChoice;
  private final Choice lossChoice;
  private final long seed;

  /// Whether the log has detected corruption that a faulty sync caused. Such corruption is never
  /// undone, so the run ends.
  private boolean corruptionReported;

  private LogCrashScenario(long seed, Choices choices) {
    this.seed = seed;
    this.config = config(choices.choice("config"));
    this.history = new LogHistory(config.policy());
    this.faults = new RandomFaults(choices);
    this.machine = faults.machine();
    this.steps = new LogSteps(choices.of("steps"), config, history, machine);
    this.lifeCountChoice = choices.choice("lives");
    this.endingChoice = choices.choice("ending");
    this.damageChoice = choices.choice("damaged");
    this.lossChoice = choices.choice("lost-segment");
  }

  private static LogConfig config(Choice choice) {
    int[] segments = {6 << 10, 8 << 10, 24 << 10};
    int[] batches = {512, 1_024, 4_096};
    int[] records = {40, 400, 2_000};
    int policy = choice.below(10);
    return new LogConfig(
        "wal",
        segments[choice.below(segments.length)],
        batches[choice.below(batches.length)],
        records[choice.below(records.length)],
        policy < 8
            ? SyncPolicy.EVERY_APPEND
            : policy == 8 ? SyncPolicy.every(Duration.ofMillis(20)) : SyncPolicy.OS);
  }

  /// Runs one seed.
  ///
  /// @return the report, which has no failures if the run passed
  public static CrashReport run(long seed) {
    return new LogCrashScenario(seed, Choices.recorded(seed, NAME, RunChoices.plain(), false))
        .run();
  }

  private CrashReport run() {
    report.add("runs", 1);
    try {
      int count = 2 + lifeCountChoice.below(LIVES_MAX);
      for (int i = 0; i < count && !corruptionReported; i++) {
        runLife();
        if (!hasLastingCorruption() && damageChoice.chance(0.3)) {
          faults.withDamage("", this::inspect, this::checkDamage);
        }
        loseSegment();
      }
      if (!corruptionReported) {
        finish();
      }
    } catch (AssertionError | RuntimeException e) {
      report.fail("seed " + seed, e);
    }
    report.add(machine);
    return report;
  }

  private void runLife() {
    report.add("lives", 1);
    faults.failOperations(FAILURE_RATES, /* corrupting= */ true);
    faults.limitSpace(3 * config.segmentBytes());
    faults.scheduleCrash(0.6, 300);
    LogProcess process = new LogProcess(machine, config, history);
    try {
      if (tryOpen(process)) {
        int count = steps.count(STEPS_MAX);
        for (int i = 0; i < count && process.appendable(); i++) {
          steps.step(process);
        }
        end(process);
      }
    } catch (Crashed crashed) {
      report.add("crashed at an operation", 1);
    }
    crashMachine();
  }

  /// Opens and checks the log.
  ///
  /// @return whether the log is open
  private boolean tryOpen(LogProcess process) {
    long failuresBefore = failedOperations();
    LogEffect openResult = process.open();
    switch (openResult) {
      case LogEffect.Opened opened -> {
        if (hasLastingCorruption()) {
          new RotCheck(history, machine.disk().rots()).checkOpened(opened.found());
        }
        process.check(opened);
        report.add(
            opened.found().readOnly().isEmpty() ? "opened" : "opened, and the disk is full", 1);
        report.add("truncated tails", opened.found().truncated().size());
        return true;
      }
      case LogEffect.Corrupt corrupt -> {
        LogHistory.require(
            hasLastingCorruption(), "nothing was corrupted, but the log reported " + corrupt);
        new RotCheck(history, machine.disk().rots()).checkCorrupt(corrupt);
        report.add("rot reported as corrupt", 1);
        corruptionReported = true;
      }
      case LogEffect.Refused refused -> {
        LogHistory.require(
            failedOperations() > failuresBefore,
            "no operation failed, but the log reported " + refused);
        report.add("refused after a failed operation", 1);
      }
      default -> throw new AssertionError("unexpected result of opening the log: " + openResult);
    }
    return false;
  }

  private long failedOperations() {
    long failed = 0;
    for (DiskFault fault :
        List.of(
            DiskFault.READ_FAILED,
            DiskFault.WRITE_FAILED,
            DiskFault.SYNC_FAILED,
            DiskFault.DIRECTORY_SYNC_FAILED)) {
      failed += machine.disk().counts().of(fault);
    }
    return failed;
  }

  private boolean hasLastingCorruption() {
    // Only faulty syncs leave lasting corruption. The damage injected between lives is undone after
    // each check.
    return !machine.disk().rots().isEmpty();
  }

  private void end(LogProcess process) {
    // A "poisoned" log has stopped accepting appends because of an I/O error.
    if (process.ended() != null) {
      report.add(
          process.ended() instanceof LogEffect.Full ? "ended by a full disk" : "poisoned", 1);
    } else if (endingChoice.chance(0.3)) {
      process.close();
      report.add("closed", 1);
    }
  }

  private void crashMachine() {
    if (endingChoice.chance(0.4)) {
      machine.kill();
    } else {
      machine.losePower();
      history.onPowerLost();
    }
  }

  private void inspect() {
    history.onInspected(new LogProcess(machine, config, history).inspect());
    machine.kill();
  }

  private void checkDamage(DiskDamage.Done damage) {
    LogProcess process = new LogProcess(machine, config, history);
    String outcome = new DamageCheck(history, damage).outcome(process, process.open());
    report.add("damage: " + outcome, 1);
  }

  /// Removes all or part of a segment, checks the log's reaction, and restores the files.
  private void loseSegment() {
    if (hasLastingCorruption() || !lossChoice.chance(0.3)) {
      return;
    }
    faults.heal();
    LossCheck check = LossCheck.begin(machine, config, history);
    int count = check.segments();
    if (count > 0) {
      int segment = lossChoice.chance(0.5) ? count - 1 : lossChoice.below(count);
      List<LossCheck.Loss> kinds = List.of(LossCheck.Loss.values());
      report.add(
          "lost segment: " + check.lose(segment, kinds.get(lossChoice.below(kinds.size()))), 1);
    }
  }

  /// Checks liveness: without faults, the log opens and accepts appends.
  private void finish() {
    faults.heal();
    LogProcess process = new LogProcess(machine, config, history);
    if (!tryOpen(process)) {
      return;
    }
    LogHistory.require(
        process.append(1, new byte[10]), "the log refused an append without a fault");
    LogHistory.require(process.awaitAll(), "the log was poisoned without a fault");
    process.close();
    machine.losePower();
    if (tryOpen(new LogProcess(machine, config, history))) {
      report.add("worked at the end", 1);
    }
  }
}
