package dev.dcore.sim.check.model;

import dev.dcore.kernel.service.DurableValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The model checker's [DurableValue]. As on a real node, at most one save is in flight. If several
/// more are queued, only the latest value is written. A crash may keep or lose the save in flight.
final class ModelValue implements DurableValue, Storage {
  private final ModelHost host;
  private byte[] durable = {};
  private byte[] latest = {};
  private byte @Nullable [] inFlightValue;
  private final List<Runnable> inFlightCallbacks = new ArrayList<>();
  private final List<Runnable> queuedCallbacks = new ArrayList<>();

  ModelValue(ModelHost host) {
    this.host = host;
  }

  @Override
  public byte[] get() {
    host.requireStarted();
    return latest.clone();
  }

  @Override
  public void save(byte[] value, Runnable saved) {
    host.requireStarted();
    if (value.length > BYTES_MAX) {
      throw new IllegalArgumentException("a value can have at most " + BYTES_MAX + " bytes");
    }
    latest = value.clone();
    queuedCallbacks.add(saved);
    write();
  }

  private void write() {
    if (inFlightValue == null && !queuedCallbacks.isEmpty()) {
      inFlightValue = latest.clone();
      inFlightCallbacks.addAll(queuedCallbacks);
      queuedCallbacks.clear();
    }
  }

  @Override
  public boolean saving() {
    return inFlightValue != null;
  }

  @Override
  public void complete() {
    durable = Objects.requireNonNull(inFlightValue);
    inFlightValue = null;
    inFlightCallbacks.forEach(host::later);
    inFlightCallbacks.clear();
    write();
  }

  /// Simulates a crash, and returns whether a saved value was lost. Through `turn`, the model
  /// checker chooses whether the save in flight survives.
  @Override
  public boolean crash(Turn turn) {
    if (inFlightValue != null && turn.choose(2) == 1) {
      durable = inFlightValue;
    }
    boolean lost = !Arrays.equals(durable, latest);
    latest = durable.clone();
    inFlightValue = null;
    inFlightCallbacks.clear();
    queuedCallbacks.clear();
    return lost;
  }
}
