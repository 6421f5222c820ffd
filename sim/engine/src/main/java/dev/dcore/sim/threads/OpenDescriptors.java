package dev.dcore.sim.threads;

import org.jspecify.annotations.Nullable;

/// Counts the file descriptors that one simulated process has open.
public final class OpenDescriptors {
  private static final int STANDARD_STREAMS = 3;

  /// One descriptor. Any process may close it, any number of times.
  public static final class Descriptor {
    private @Nullable OpenDescriptors owner;

    private Descriptor(@Nullable OpenDescriptors owner) {
      this.owner = owner;
    }

    public void close() {
      if (owner != null) {
        owner.count--;
        owner = null;
      }
    }
  }

  private long count = STANDARD_STREAMS;

  /// Counts a descriptor for the calling process, if there is one.
  public static Descriptor open() {
    OpenDescriptors owner = ofCaller();
    if (owner != null) {
      owner.count++;
    }
    return new Descriptor(owner);
  }

  public static long countOfCaller() {
    OpenDescriptors owner = ofCaller();
    return owner == null ? STANDARD_STREAMS : owner.count;
  }

  private static @Nullable OpenDescriptors ofCaller() {
    Carrier carrier = Carrier.current();
    return carrier != null && SharedState.isSimulated(carrier)
        ? carrier.home().descriptors()
        : null;
  }
}
