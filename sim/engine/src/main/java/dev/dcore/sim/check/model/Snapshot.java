package dev.dcore.sim.check.model;

import dev.dcore.sim.threads.agent.RawFields.Slot;
import java.lang.reflect.Array;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Saves the values of all mutable fields in an object graph, so that the model checker can
/// backtrack. Restoring writes the values back into the same objects, so identities, identity
/// hashes and the variables captured by lambdas stay valid.
///
/// The saved contents of one object are a *part*. A step changes few objects, so snapshots share
/// the parts of unchanged objects.
final class Snapshot {
  /// The estimated size of a part, excluding its values.
  private static final int PART_BYTES = 100;

  /// A static field, or a field of an enum constant.
  ///
  /// @param base the object through which the field is accessed
  record Static(Object base, Slot slot) {}

  /// The contents of one object.
  sealed interface Part {
    void restore();

    boolean isCurrent();
  }

  /// The saved fields of an object. A slot whose `bytes()` is 0 is a reference, and is saved in
  /// `references`. Any other slot is a primitive, and is saved in `bits`.
  private record Fields(Object owner, Slot[] slots, @Nullable Object[] references, long[] bits)
      implements Part {
    static Fields of(Object owner, Slot... slots) {
      Fields part = new Fields(owner, slots, new Object[slots.length], new long[slots.length]);
      for (int i = 0; i < slots.length; i++) {
        if (slots[i].bytes() == 0) {
          part.references[i] = slots[i].reference(owner);
        } else {
          part.bits[i] = slots[i].bits(owner);
        }
      }
      return part;
    }

    @Override
    public void restore() {
      for (int i = 0; i < slots.length; i++) {
        if (slots[i].bytes() != 0) {
          slots[i].bits(owner, bits[i]);
        } else if (!isCurrent(i)) {
          slots[i].reference(owner, references[i]);
        }
      }
    }

    @Override
    public boolean isCurrent() {
      for (int i = 0; i < slots.length; i++) {
        if (!isCurrent(i)) {
          return false;
        }
      }
      return true;
    }

    @SuppressWarnings("ReferenceEquality") // A snapshot preserves object identity.
    private boolean isCurrent(int i) {
      return slots[i].bytes() == 0
          ? slots[i].reference(owner) == references[i]
          : slots[i].bits(owner) == bits[i];
    }
  }

  private record Elements(Object array, Object copy, int length) implements Part {
    static Elements of(Object array) {
      int length = Array.getLength(array);
      Object copy = Array.newInstance(array.getClass().componentType(), length);
      System.arraycopy(array, 0, copy, 0, length);
      return new Elements(array, copy, length);
    }

    @Override
    public void restore() {
      System.arraycopy(copy, 0, array, 0, length);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A snapshot preserves object identity.
    public boolean isCurrent() {
      return array instanceof Object[] references
          ? Arrays.equals(references, (Object[]) copy, (a, b) -> a == b ? 0 : 1)
          : Objects.deepEquals(array, copy);
    }
  }

  private final Part[] parts;
  private final long sizeBytes;

  private Snapshot(Writer writer) {
    this.parts = writer.parts.toArray(Part[]::new);
    this.sizeBytes = writer.newBytes + (long) Integer.BYTES * parts.length;
  }

  /// Takes a snapshot of everything that is reachable from the roots and static fields.
  ///
  /// @param excluded the objects that belong to another snapshot. The traversal does not enter them
  /// @param latest the most recently saved [Part] of each object. This method reuses a part if its
  ///   object is unchanged, and otherwise replaces it
  static Snapshot of(
      List<?> roots,
      List<Static> statics,
      Lookup<Object, Integer> excluded,
      Lookup<Object, Part> latest) {
    Writer writer = new Writer(excluded, latest);
    for (Static each : statics) {
      writer.parts.add(Fields.of(each.base, each.slot));
      writer.newBytes += PART_BYTES;
      if (each.slot.bytes() == 0) {
        writer.enqueue(each.slot.reference(each.base));
      }
    }
    roots.forEach(writer::enqueue);
    while (!writer.queue.isEmpty()) {
      writer.write(writer.queue.remove());
    }
    return new Snapshot(writer);
  }

  /// Returns the approximate size, excluding the parts that are shared with earlier snapshots.
  long sizeBytes() {
    return sizeBytes;
  }

  void restore() {
    for (Part part : parts) {
      part.restore();
    }
  }

  /// Returns whether every field still has the value that this snapshot recorded.
  boolean isCurrent() {
    for (Part part : parts) {
      if (!part.isCurrent()) {
        return false;
      }
    }
    return true;
  }

  private static final class Writer {
    final Lookup<Object, Integer> excluded;
    final Lookup<Object, Part> latest;
    final Lookup<Object, Boolean> seen = Lookup.identity();
    final Deque<Object> queue = new ArrayDeque<>();
    final List<Part> parts = new ArrayList<>();
    long newBytes;

    Writer(Lookup<Object, Integer> excluded, Lookup<Object, Part> latest) {
      this.excluded = excluded;
      this.latest = latest;
    }

    void enqueue(@Nullable Object object) {
      if (object != null
          && Shape.of(object).hasParts()
          && excluded.get(object) == null
          && seen.put(object, true)) {
        queue.add(object);
      }
    }

    void write(Object object) {
      Shape shape = Shape.of(object);
      boolean array = shape.kind() == Shape.Kind.ARRAY;
      int values = array ? Array.getLength(object) : shape.mutable().length;
      if (values > 0) {
        Part part = latest.get(object);
        if (part == null || !part.isCurrent()) {
          part = array ? Elements.of(object) : Fields.of(object, shape.mutable());
          latest.put(object, part);
          newBytes += PART_BYTES + (long) values * (object instanceof byte[] ? 2 : 2 * Long.BYTES);
        }
        parts.add(part);
      }
      for (Slot slot : shape.references()) {
        enqueue(slot.reference(object));
      }
      if (object instanceof Object[] elements) {
        for (Object element : elements) {
          enqueue(element);
        }
      }
    }
  }
}
