package dev.dcore.sim.threads.races;

import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/// What the detector knows about one object. A `Class` also stands for its static fields.
final class Shadow extends WeakReference<Object> {
  /// Maximum number of elements that are checked in one array or collection. It bounds the memory
  /// for a large buffer.
  static final int ELEMENTS_MAX = 256;

  /// Stands for a variable that is not known, as in a library's object.
  static final String ANY_FIELD = "";

  /// The names of an array's clocks. Further elements share them.
  private static final String[] ELEMENT_NAMES = new String[64];

  static {
    for (int i = 0; i < ELEMENT_NAMES.length; i++) {
      ELEMENT_NAMES[i] = Integer.toString(i);
    }
  }

  static final class Volatile {
    final String name;
    final @Nullable Volatile next;
    long[] clock;

    Volatile(String name, long[] clock, @Nullable Volatile next) {
      this.name = name;
      this.clock = clock;
      this.next = next;
    }
  }

  /// The clock of the object's monitor.
  long[] monitor = Clocks.ZERO;

  /// The clock of all volatile fields and elements together, for a read of an unknown one.
  long[] volatiles = Clocks.ZERO;

  /// The clock of each field that was written by name, and of [#ANY_FIELD]. Null until one was.
  private @Nullable Volatile named;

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

  static String nameOfElement(int index) {
    return ELEMENT_NAMES[index % ELEMENT_NAMES.length];
  }

  void release(String field, long[] clock) {
    if (named == null && !field.isEmpty()) {
      named = new Volatile(ANY_FIELD, volatiles, null);
    }
    volatiles = Clocks.join(volatiles, clock);
    for (Volatile each = named; each != null; each = each.next) {
      if (each.name.equals(field)) {
        each.clock = Clocks.join(each.clock, clock);
        return;
      }
    }
    named = named == null ? null : new Volatile(field, clock, named);
  }

  /// Returns the clock of all writes that may have gone to this volatile field.
  long[] clockOf(String field) {
    long[] clock = named == null ? volatiles : Clocks.ZERO;
    for (Volatile each = named; each != null; each = each.next) {
      if (each.name.isEmpty() || each.name.equals(field)) {
        clock = Clocks.join(clock, each.clock);
      }
    }
    return clock;
  }

  /// Returns the clock of the writes that are known to have gone to this variable.
  long[] ownClockOf(String field) {
    for (Volatile each = named; each != null; each = each.next) {
      if (each.name.equals(field)) {
        return each.clock;
      }
    }
    return Clocks.ZERO;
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
