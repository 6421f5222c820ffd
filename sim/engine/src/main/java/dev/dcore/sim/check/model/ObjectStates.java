package dev.dcore.sim.check.model;

import java.util.ArrayList;
import java.util.List;

/// Numbers the states of one mutable object, and puts the object back into any of them. Equal
/// states get the same number, so the object needs neither `equals` nor a way to copy it.
public final class ObjectStates {
  private final Object object;
  private final Lookup<Object, Integer> constants = Lookup.identity();
  private final Lookup<Object, Integer> nothingShared = Lookup.identity();
  private final Lookup<Object, Snapshot.Part> latestParts = Lookup.identity();
  private final Lookup<Packed, Integer> numbers = Lookup.concurrent();
  private final List<Snapshot> snapshots = new ArrayList<>();
  private long sizeBytes;

  public ObjectStates(Object object) {
    this.object = object;
  }

  /// Returns the number of the current state. The first is 0.
  ///
  /// @throws dev.dcore.sim.check.NotCheckable if the object has state outside the heap
  public int save() {
    Packed fingerprint = new Fingerprint(constants, nothingShared, true).add(object).packed();
    Integer number = numbers.get(fingerprint);
    if (number == null) {
      number = snapshots.size();
      numbers.put(fingerprint, number);
      snapshots.add(Snapshot.of(List.of(object), List.of(), nothingShared, latestParts));
      sizeBytes += snapshots.getLast().sizeBytes() + fingerprint.length();
    }
    return number;
  }

  public void restore(int number) {
    snapshots.get(number).restore();
  }

  /// The approximate memory that the saved states use.
  public long sizeBytes() {
    return sizeBytes;
  }
}
