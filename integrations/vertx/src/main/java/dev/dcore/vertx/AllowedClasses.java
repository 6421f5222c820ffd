package dev.dcore.vertx;

import java.io.InvalidClassException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputFilter.Status;

/// Decides which classes the entries of maps may name. Whoever can write to the store chooses these
/// names, and deserializing an arbitrary class can run arbitrary code.
///
/// The JVM's filter, `jdk.serialFilter`, decides first. If it neither allows nor rejects a class,
/// only the JDK's values and collections and Vert.x's own classes are allowed.
final class AllowedClasses {
  private static final ObjectInputFilter DEFAULTS =
      ObjectInputFilter.Config.createFilter(
          "java.lang.*;java.math.*;java.time.**;java.util.*;java.util.concurrent.*;"
              + "java.util.concurrent.atomic.*;java.util.concurrent.locks.*;java.net.URI;"
              + "java.sql.Date;java.sql.Time;java.sql.Timestamp;sun.util.calendar.ZoneInfo;"
              + "io.vertx.**");

  /// Describes a class to a filter. An array length of -1 means "not an array".
  private record ClassInfo(
      Class<?> serialClass, long arrayLength, long depth, long references, long streamBytes)
      implements ObjectInputFilter.FilterInfo {}

  private AllowedClasses() {}

  /// Checks a class before any of its code runs.
  ///
  /// @throws InvalidClassException if the class is not allowed
  static void require(Class<?> type) throws InvalidClassException {
    if (type.isArray()) {
      return; // Each element is checked.
    }
    ClassInfo info = new ClassInfo(type, -1, 1, 1, 0);
    // The filter that a new ObjectInputStream has.
    ObjectInputFilter filter =
        ObjectInputFilter.Config.getSerialFilterFactory()
            .apply(null, ObjectInputFilter.Config.getSerialFilter());
    Status status = filter == null ? Status.UNDECIDED : filter.checkInput(info);
    if (status == Status.REJECTED) {
      throw new InvalidClassException(type.getName(), "filter status: REJECTED");
    }
    if (status != Status.ALLOWED
        && !type.isPrimitive()
        && DEFAULTS.checkInput(info) != Status.ALLOWED) {
      throw new InvalidClassException(
          type.getName(),
          "maps hold only allowed classes: add it to -Djdk.serialFilter on every instance");
    }
  }
}
