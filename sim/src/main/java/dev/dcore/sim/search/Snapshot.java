package dev.dcore.sim.search;

import dev.dcore.sim.threads.RawFields.Slot;
import java.lang.reflect.Array;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The values of all mutable fields in an object graph. Restoring writes them back into the same
/// objects, so identities, identity hashes and the captures of lambdas stay valid.
final class Snapshot {
  /// A field that is not reached through an object.
  record Static(Object base, Slot slot) {}

  private final List<Static> statics;

  /// The values of the static fields, and then each object followed by its values. The value of an
  /// array is a copy of it.
  private final @Nullable Object[] references;

  private final long[] bits;
  private final long sizeBytes;

  private Snapshot(List<Static> statics, Writer written) {
    this.statics = statics;
    this.references = written.references.toArray();
    this.bits = written.bits.build().toArray();
    this.sizeBytes = written.arrayBytes + (long) Long.BYTES * (references.length + bits.length);
  }

  /// @param foreign objects that belong to another snapshot, at which the walk stops
  static Snapshot of(List<?> roots, List<Static> statics, Lookup<Object, Integer> foreign) {
    Writer writer = new Writer(foreign);
    for (Static each : statics) {
      writer.value(each.base, each.slot);
      if (each.slot.bytes() == 0) {
        writer.reach(each.slot.reference(each.base));
      }
    }
    roots.forEach(writer::reach);
    while (!writer.waiting.isEmpty()) {
      writer.write(writer.waiting.remove());
    }
    return new Snapshot(statics, writer);
  }

  long sizeBytes() {
    return sizeBytes;
  }

  void restore() {
    int reference = 0;
    int bit = 0;
    for (Static each : statics) {
      if (each.slot.bytes() == 0) {
        each.slot.reference(each.base, references[reference++]);
      } else {
        each.slot.bits(each.base, bits[bit++]);
      }
    }
    while (reference < references.length) {
      Object object = Objects.requireNonNull(references[reference++]);
      if (object.getClass().isArray()) {
        Object copy = Objects.requireNonNull(references[reference++]);
        System.arraycopy(copy, 0, object, 0, Array.getLength(copy));
        continue;
      }
      for (Slot slot : Shape.of(object).mutable()) {
        if (slot.bytes() == 0) {
          slot.reference(object, references[reference++]);
        } else {
          slot.bits(object, bits[bit++]);
        }
      }
    }
  }

  private static final class Writer {
    final Lookup<Object, Integer> foreign;
    final Lookup<Object, Boolean> seen = Lookup.identity();
    final Deque<Object> waiting = new ArrayDeque<>();
    final List<@Nullable Object> references = new ArrayList<>();
    final LongStream.Builder bits = LongStream.builder();
    long arrayBytes;

    Writer(Lookup<Object, Integer> foreign) {
      this.foreign = foreign;
    }

    void reach(@Nullable Object object) {
      if (object != null
          && Shape.of(object).hasParts()
          && foreign.get(object) == null
          && seen.put(object, true)) {
        waiting.add(object);
      }
    }

    void write(Object object) {
      if (object.getClass().isArray()) {
        array(object);
        return;
      }
      Shape shape = Shape.of(object);
      if (shape.mutable().length > 0) {
        references.add(object);
      }
      for (Slot slot : shape.mutable()) {
        value(object, slot);
      }
      for (Slot slot : shape.references()) {
        reach(slot.reference(object));
      }
    }

    void value(Object owner, Slot slot) {
      if (slot.bytes() == 0) {
        references.add(slot.reference(owner));
      } else {
        bits.add(slot.bits(owner));
      }
    }

    private void array(Object array) {
      int length = Array.getLength(array);
      if (length == 0) {
        return;
      }
      Object copy = Array.newInstance(array.getClass().componentType(), length);
      System.arraycopy(array, 0, copy, 0, length);
      references.add(array);
      references.add(copy);
      arrayBytes += 2L * Long.BYTES + (long) length * (array instanceof byte[] ? 1 : Long.BYTES);
      if (array instanceof Object[] elements) {
        for (Object element : elements) {
          reach(element);
        }
      }
    }
  }
}
