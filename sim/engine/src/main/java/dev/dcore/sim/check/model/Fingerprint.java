package dev.dcore.sim.check.model;

import dev.dcore.sim.check.NotCheckable;
import dev.dcore.sim.threads.agent.RawFields.Slot;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Serializes an object graph into a sequence of numbers, which the model checker uses to recognize
/// states that it has already visited. Graphs with equal fingerprints behave alike. A fingerprint
/// encodes the whole state; it is not a hash. Use a new instance for each traversal.
final class Fingerprint {
  // Each reference starts with a tag. It marks null, an object that was already written, a shared
  // object, or (from FIRST_SHAPE upwards) the class of a new object.
  private static final int NULL = 0;
  private static final int SEEN = 1;
  private static final int SHARED = 2;
  private static final int FIRST_SHAPE = 3;

  private final Lookup<Object, Integer> constants;
  private final Lookup<Object, Integer> shared;
  private final boolean isNodeState;
  private final Packed out = new Packed();
  private final Lookup<Object, Integer> seen = Lookup.identity();
  private final List<Object> objects = new ArrayList<>();

  /// The field path by which each of the `objects` was first reached. `place` is the current path.
  private final List<Place> places = new ArrayList<>();

  private Place place = Place.ROOT;

  /// Creates an empty fingerprint.
  ///
  /// @param constants the ids of immutable objects that are compared by identity. Newly found
  ///   constants are added to this map
  /// @param shared the ids of objects whose state is kept in [Globals]. Only their ids are written
  /// @param isNodeState whether the graph is a node's state. If true, an object whose state cannot
  ///   be read, such as an executor, is an error. If false, such an object is treated as a
  ///   constant, unless it holds data
  Fingerprint(
      Lookup<Object, Integer> constants, Lookup<Object, Integer> shared, boolean isNodeState) {
    this.constants = constants;
    this.shared = shared;
    this.isNodeState = isNodeState;
  }

  Packed packed() {
    return out.trimmed();
  }

  /// Returns the visited objects whose identity matters. Immutable values and shared objects are
  /// excluded.
  List<Object> objects() {
    return objects;
  }

  boolean contains(Object object) {
    return seen.get(object) != null;
  }

  /// Returns the path of fields through which an object was first reached.
  ///
  /// @param object one of the [#objects]
  Place placeOf(Object object) {
    return places.get(Objects.requireNonNull(seen.get(object)));
  }

  /// Finds a hash table whose iteration order depends on identity hash codes.
  Optional<Place> identityTable() {
    return objects.stream().filter(Shape::isOrderedByIdentity).findFirst().map(this::placeOf);
  }

  Fingerprint add(@Nullable Object object) {
    if (object == null) {
      out.add(NULL);
      return this;
    }
    Shape shape = Shape.of(object);
    switch (shape.kind()) {
      case STATELESS, CONSTANT, TEXT, VALUE, LIST_VALUE -> writeContent(object, shape);
      case CONTAINER, ARRAY, OBJECT, FOREIGN -> writeWithIdentity(object, shape);
    }
    return this;
  }

  private void writeWithIdentity(Object object, Shape shape) {
    Integer sharedId = shared.get(object);
    Integer seenIndex = seen.get(object);
    if (sharedId != null) {
      out.add(SHARED);
      out.add(sharedId);
    } else if (seenIndex != null) {
      out.add(SEEN);
      out.add(seenIndex);
    } else {
      seen.put(object, objects.size());
      objects.add(object);
      places.add(place);
      writeContent(object, shape);
    }
  }

  /// Writes an object's contents. Unlike [#add], it does so even for a shared object.
  void writeContent(Object object, Place at) {
    place = at;
    writeContent(object, Shape.of(object));
    place = Place.ROOT;
  }

  private void writeContent(Object object, Shape shape) {
    out.add(FIRST_SHAPE + (long) shape.number());
    switch (shape.kind()) {
      case STATELESS -> {}
      case CONSTANT -> writeConstant(object);
      case TEXT -> writeText(object.toString());
      case VALUE, OBJECT -> writeFields(object, shape);
      case LIST_VALUE -> writeElements(object);
      case CONTAINER -> {
        writeFields(object, shape);
        writeElements(object);
      }
      case ARRAY -> writeArray(object);
      case FOREIGN -> {
        if (isNodeState || Shape.holdsData(object)) {
          throw new NotCheckable(
              place.describe()
                  + " holds a "
                  + object.getClass().getName()
                  + ", whose state the search cannot read");
        }
        writeConstant(object);
      }
    }
  }

  void field(Object owner, Slot slot) {
    // A size of 0 marks a reference field, as opposed to a primitive one.
    if (slot.bytes() == 0) {
      Place outer = place;
      place = outer.then(slot.field());
      add(slot.reference(owner));
      place = outer;
    } else {
      out.add(slot.bits(owner));
    }
  }

  private void writeFields(Object object, Shape shape) {
    for (Slot slot : shape.compared()) {
      field(object, slot);
    }
  }

  private void writeConstant(Object object) {
    Integer number = constants.get(object);
    if (number == null) {
      number = constants.size();
      constants.put(object, number);
    }
    out.add(number);
  }

  private void writeText(String text) {
    out.add(text.length());
    for (int i = 0; i < text.length(); i++) {
      out.add(text.charAt(i));
    }
  }

  private void writeElements(Object container) {
    if (container instanceof Map<?, ?> map) {
      out.add(map.size());
      map.forEach((key, value) -> add(key).add(value));
    } else if (container instanceof Collection<?> collection) {
      out.add(collection.size());
      collection.forEach(this::add);
    } else {
      writeText(container.toString());
    }
  }

  private void writeArray(Object array) {
    int length = Array.getLength(array);
    out.add(length);
    for (int i = 0; i < length; i++) {
      switch (array) {
        case byte[] bytes -> out.add(Byte.toUnsignedInt(bytes[i]));
        case Object[] references -> add(references[i]);
        case long[] longs -> out.add(longs[i]);
        case int[] ints -> out.add(ints[i]);
        default -> add(Array.get(array, i));
      }
    }
  }
}
