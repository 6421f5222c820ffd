package dev.dcore.sim.threads.races;

/// The bits that describe an access to a variable, or a fence, in the terms of `VarHandle`. An
/// opaque access has only [#READS] or [#WRITES].
public final class Mode {
  public static final int READS = 1;
  public static final int WRITES = 2;
  public static final int ACQUIRES = 4;
  public static final int RELEASES = 8;

  /// The access is not even opaque, so it can race.
  public static final int PLAIN = 16;

  /// The variable holds a reference.
  public static final int REFERENCE = 32;

  private Mode() {}

  /// Returns the mode of the corresponding volatile access.
  public static int strongest(int mode) {
    return (mode & ~PLAIN) | (has(mode, READS) ? ACQUIRES : 0) | (has(mode, WRITES) ? RELEASES : 0);
  }

  /// Whether the access orders less than a volatile one does.
  public static boolean isWeak(int mode) {
    return mode != strongest(mode);
  }

  public static boolean has(int mode, int bit) {
    return (mode & bit) != 0;
  }
}
