package dev.dcore.sim.threads.races;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One read or write by the user's code.
///
/// @param site the stack frame, such as `shop.Cart.add(Cart.java:12)`
/// @param flags a combination of this type's constants
/// @param callers the frames below the site, each on a line of its own; empty unless it is
///   [watched][Detector#watch]
public record Access(Epoch epoch, String site, int flags, String callers) {
  public static final int WRITE = 1;

  /// The variable is a field that holds a reference.
  public static final int REFERENCE = 2;

  /// The access is in the constructor of a class with final fields. Every thread sees the arrays
  /// and collections of such fields filled, however it gets the object (JLS 17.5).
  public static final int FREEZES = 4;

  /// The access may race by design, and counts as opaque.
  public static final int OPAQUE = 8;

  /// A stretch of one thread's execution in which it neither releases nor locks anything.
  ///
  /// @param known the thread's clock when the epoch began
  /// @param machine the machine of the thread's JVM, which for a node of a `LocalCluster` is `main`
  /// @param locks the classes of the locks that the thread holds
  /// @param optimistic null unless the thread has a stamp that it has not validated
  @SuppressWarnings("ArrayRecordComponent") // Clocks are immutable, and epochs are not compared.
  record Epoch(
      int slot,
      long time,
      long[] known,
      String machine,
      String thread,
      List<String> locks,
      @Nullable OptimisticRead optimistic) {}

  boolean has(int flag) {
    return (flags & flag) != 0;
  }

  /// Whether the access stores a reference in a field.
  boolean publishes() {
    return has(WRITE) && has(REFERENCE);
  }

  /// Returns the optimistic read that this access is part of. A write never is.
  @Nullable OptimisticRead optimistic() {
    return has(WRITE) ? null : epoch.optimistic;
  }

  /// The qualified name of the method.
  String method() {
    return site.substring(0, site.lastIndexOf('('));
  }

  /// The file and line, or the method if the class has no debug information.
  String line() {
    return site.endsWith("()")
        ? method()
        : site.substring(site.lastIndexOf('(') + 1, site.length() - 1);
  }

  @Override
  public String toString() {
    return epoch.machine + ": " + withoutMachine();
  }

  String withoutMachine() {
    return "\"%s\" %s it at %s, holding %s%s"
        .formatted(
            epoch.thread,
            has(WRITE) ? "writes" : "reads",
            site,
            epoch.locks.isEmpty() ? "no lock" : "a lock on " + String.join(" and on ", epoch.locks),
            callers);
  }
}
