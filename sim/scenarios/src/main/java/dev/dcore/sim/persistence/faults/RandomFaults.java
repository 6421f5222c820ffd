package dev.dcore.sim.persistence.faults;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.crash.CrashMachine;
import dev.dcore.sim.persistence.DiskDamage;
import dev.dcore.sim.persistence.DiskFaults;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;

/// The fault injector for the randomized crash tests of the log and the store. It creates a
/// simulated machine with a random sector size. For each process that runs on that machine, it
/// chooses crashes and disk faults at random.
public final class RandomFaults {
  private final CrashMachine machine;
  private final Choice failures;
  private final Choice capacity;
  private final Choice crash;
  private final Choices damage;

  public RandomFaults(Choices choices) {
    int sectorBytes = choices.choice("sector").chance(0.25) ? 4_096 : 512;
    this.machine = new CrashMachine(choices.of("disk"), sectorBytes);
    this.failures = choices.choice("failures");
    this.capacity = choices.choice("capacity");
    this.crash = choices.choice("crash");
    this.damage = choices.of("damage");
  }

  public CrashMachine machine() {
    return machine;
  }

  /// Gives each kind of disk operation a failure rate, chosen at random from `rates`.
  ///
  /// @param corrupting whether the disk may also misdirect writes and corrupt synced data
  public void failOperations(double[] rates, boolean corrupting) {
    double reads = rates[failures.below(rates.length)] / 4;
    double writes = rates[failures.below(rates.length)] / 4;
    double syncs = rates[failures.below(rates.length)];
    double stalls = rates[failures.below(rates.length)];
    double misdirected = corrupting && failures.below(40) == 39 ? 0.05 : 0;
    double bitRot = corrupting && failures.below(40) == 39 ? 0.05 : 0;
    machine.disk().failWith(new DiskFaults(reads, writes, syncs, stalls, misdirected, bitRot));
  }

  /// At random, either limits the disk's capacity so that it is nearly full, or removes the limit.
  public void limitSpace(int freeBytesMax) {
    machine
        .disk()
        .capacity(
            capacity.chance(0.15) ? usedBytes() + capacity.below(freeBytesMax) : Long.MAX_VALUE);
  }

  private long usedBytes() {
    return machine.disk().image().values().stream().mapToLong(bytes -> bytes.length).sum();
  }

  /// With the given probability, schedules a crash after a random number of disk operations. Small
  /// numbers are favoured, so that crashes often interrupt recovery.
  public void scheduleCrash(double chance, int operationsMax) {
    if (crash.chance(chance)) {
      machine.crashAfter(crash.below(crash.chance(0.5) ? operationsMax / 10 : operationsMax));
    }
  }

  /// Stops injecting disk failures, and removes the capacity limit.
  public void heal() {
    machine.disk().failWith(DiskFaults.NONE);
    machine.disk().capacity(Long.MAX_VALUE);
  }

  /// Corrupts a random file whose name has the prefix, runs a check, and restores all files. Does
  /// nothing if all such files are empty.
  ///
  /// @param beforeDamage an action to run after [#heal] and before the corruption
  public void withDamage(String prefix, Runnable beforeDamage, Consumer<DiskDamage.Done> check) {
    SortedMap<String, byte[]> image = machine.disk().image();
    List<String> files =
        image.entrySet().stream()
            .filter(file -> file.getKey().startsWith(prefix) && file.getValue().length > 0)
            .map(Map.Entry::getKey)
            .toList();
    if (files.isEmpty()) {
      return;
    }
    heal();
    beforeDamage.run();
    DiskDamage.Done done = machine.disk().damage().byChance(damage, files);
    if (done != null) {
      check.accept(done);
    }
    machine.kill();
    machine.disk().load(image);
  }
}
