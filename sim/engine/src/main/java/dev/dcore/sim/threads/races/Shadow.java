package dev.dcore.sim.threads.races;

import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/// What the detector knows about one object. A `Class` also stands for its static fields.
final class Shadow extends WeakReference<Object> {
  /// Maximum number of elements that are checked in one array or collection. It bounds the memory
  /// for a large buffer.
  static final int ELEMENTS_MAX = 256;

  /// The clock of the object's monitor.
  long[] monitor = Clocks.ZERO;

  /// One clock for all volatile fields and elements, so it does not matter whether code reaches
  /// them by name, through a `VarHandle` or by offset.
  long[] volatiles = Clocks.ZERO;

  /// For a class, the clock at the end of its static initializer.
  long[] initializer = Clocks.ZERO;

  /// Whether the object is part of the JVM's [Housekeeping]; null until that matters.
  @Nullable Boolean isHousekeeping;

  /// When a variable of the object was last accessed; see [Shadows#GENERATION_OBJECTS].
  int generation;

  private @Nullable Variable fields;
  private @Nullable Variable @Nullable [] elements;

  Shadow(Object object) {
    super(object);
  }

  boolean hasClock() {
    return monitor.length > 0 || volatiles.length > 0 || initializer.length > 0;
  }

  @SuppressWarnings("ReferenceEquality") // The names are constants, and so interned.
  Variable field(String name) {
    for (Variable each = fields; each != null; each = each.next) {
      if (each.key == name) {
        return each;
      }
    }
    fields = new Variable(name, fields);
    return fields;
  }

  /// Returns the element with this key, or null if another element has taken its place.
  ///
  /// @param key a string or a number
  /// @param count the expected number of elements
  @Nullable Variable element(Object key, int count) {
    if (elements == null) {
      elements = new Variable[Math.min(count, ELEMENTS_MAX)];
    }
    int hash = key instanceof Number number ? number.intValue() : key.toString().hashCode();
    int index = Math.floorMod(hash, elements.length);
    Variable element = elements[index];
    if (element == null) {
      element = new Variable(key, null);
      elements[index] = element;
    }
    return element.key.equals(key) ? element : null;
  }
}
