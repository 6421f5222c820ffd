package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Configuration;
import dev.dcore.node.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A workload that checks dynamic configuration. All nodes read and change one setting, `limit`.
///
/// - No node uses a value that the validator rejects, or a value from a change that failed.
/// - A node sees its own change at once, and no change number is reused.
/// - All nodes converge on the stored value, even after a restore.
final class Limits implements FeatureWorkload {
  private static final String KEY = "limit";

  private final RunState runState;

  /// All attempted changes. Change `i` writes `i + 1` or, to test validation, the invalid value
  /// `-(i + 1)`.
  private final List<Write> changes = new ArrayList<>();

  /// The successful changes, keyed by the number that the store assigned to them.
  private final Map<Long, Write> changesByNumber = new TreeMap<>();

  private final Map<Integer, Long> changeNumbersByValue = new TreeMap<>();

  /// Each node's handle to the setting, keyed by incarnation number. An incarnation is one lifetime
  /// of a node's process.
  private final Map<Integer, Setting<Integer>> settings = new TreeMap<>();

  Limits(RunState runState) {
    this.runState = runState;
  }

  @Override
  public ApplicationRun start(Load load) {
    Setting<Integer> setting =
        load.node()
            .configuration()
            .setting(KEY, Integer.class, 0, value -> value >= 0 ? "" : "it must not be negative");
    settings.put(load.incarnation.number, setting);
    var listener = setting.onChange(value -> observe(load.incarnation, value));
    load.repeat("change a setting", 10_000, () -> change(load, setting));
    return listener::close;
  }

  private void observe(Incarnation incarnation, int value) {
    check(value >= 0, "%s uses the value %d, which its validator refuses", incarnation, value);
    if (value > 0) {
      changes.get(value - 1).markObserved();
    }
  }

  private boolean change(Load load, Setting<Integer> setting)
      throws DcoreException, InterruptedException {
    int value = (changes.size() + 1) * (load.sometimes(0.2) ? -1 : 1);
    Write write = new Write("the change to " + value + " by " + load.incarnation);
    changes.add(write);
    // The era increases whenever the store is restored from a backup.
    int era = runState.era();
    byte[] text = String.valueOf(value).getBytes(UTF_8);
    long number = write.perform(() -> load.node().configuration().set(KEY, text)).number();
    Write first = changesByNumber.computeIfAbsent(number, _ -> write);
    check(first == write, "%s and %s both have the number %d", first, write, number);
    changeNumbersByValue.put(value, number);
    // This node's validator should have rejected an invalid value. However, the store consults a
    // validator only while its node has a session. An invalid value is therefore tolerated if a
    // recent fault could have ended the session.
    long since = write.calledNanos - LinearizableStore.LEASE.toNanos();
    check(
        value > 0 || runState.isDisturbedSince(since),
        "%s is invalid, but passed the node's validator",
        write);
    int used = setting.known() ? setting.get() : 0;
    boolean isStale = used == 0 || changeNumbersByValue.getOrDefault(used, number) < number;
    boolean restored = era != runState.era() || runState.isSplitBrain();
    check(
        !isStale || value < 0 || restored,
        "after %s, the node still uses the old value %d",
        write,
        used);
    return true;
  }

  /// Called after the faults have ended. Describes a node that has not converged yet, if there is
  /// one.
  @Override
  public Optional<String> checkFinalState(List<Incarnation> incarnations)
      throws DcoreException, InterruptedException {
    long lastDurableChange =
        changesByNumber.entrySet().stream()
            .filter(each -> each.getValue().isDurable(runState))
            .mapToLong(Map.Entry::getKey)
            .max()
            .orElse(0);
    Configuration.Version stored =
        incarnations.getFirst().node().configuration().get(KEY).orElse(null);
    long number = stored == null ? 0 : stored.change().number();
    check(number >= lastDurableChange, "change %d of the setting is lost", lastDurableChange);
    int value = stored == null ? 0 : Integer.parseInt(new String(stored.value(), UTF_8));
    for (Incarnation incarnation : incarnations) {
      Setting<Integer> setting = settings.get(incarnation.number);
      // An invalid value may have been stored while no validator was reachable. In that case, each
      // node must report a problem instead of using the value.
      if (setting == null
          || (value < 0
              ? setting.problem().isEmpty()
              : !setting.known() || setting.get() != value)) {
        return Optional.of(incarnation + " does not follow the setting's stored value " + value);
      }
    }
    return Optional.empty();
  }
}
