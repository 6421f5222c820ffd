package dev.dcore.sim.check.calls;

import dev.dcore.sim.threads.agent.Memory;
import dev.dcore.sim.threads.agent.RawFields.Slot;
import java.lang.ref.Reference;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Copies an object field by field, so that a later edit cannot change a recorded value. What is
/// compared by identity is shared with the original, since no edit changes that comparison.
@SuppressWarnings("ReferenceEquality")
final class Copy {
  /// Any further parts of a large object are shared with the original.
  private static final int PARTS_MAX = 1_000;

  private static final ClassValue<Boolean> HAS_EQUALS =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          try {
            Class<?> declaring = type.getMethod("equals", Object.class).getDeclaringClass();
            return declaring != Object.class && declaring != Enum.class;
          } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
          }
        }
      };

  // Parallel lists, because asking for an identity hash would change the run.
  private final List<Object> originals = new ArrayList<>();
  private final List<Object> copies = new ArrayList<>();

  private Copy() {}

  /// Returns an equal copy, or the object itself if it has none.
  static Object of(Object object) {
    try {
      Object copy = new Copy().deep(object);
      return copy.equals(object) ? copy : object;
    } catch (RuntimeException | LinkageError _) {
      return object; // The type of a field is missing, or `equals` needs the original.
    }
  }

  private Object deep(Object root) {
    Object result = shallow(root);
    for (int i = 0; i < originals.size(); i++) {
      fill(originals.get(i), copies.get(i));
    }
    return result;
  }

  /// Returns the object's copy, which may not be filled yet.
  private Object shallow(Object object) {
    Class<?> type = object.getClass();
    if (isShared(object)) {
      return object;
    }
    for (int i = 0; i < originals.size(); i++) {
      if (originals.get(i) == object) {
        return copies.get(i);
      }
    }
    if (originals.size() == PARTS_MAX) {
      return object;
    }
    originals.add(object);
    copies.add(
        type.isArray()
            ? Array.newInstance(type.getComponentType(), Array.getLength(object))
            : Memory.raw().allocateInstance(type));
    return copies.getLast();
  }

  private static boolean isShared(Object object) {
    Class<?> type = object.getClass();
    boolean isOfJdk = type.getClassLoader() == null;
    if (isOfJdk && type.getPackageName().startsWith("java.lang") && !type.isArray()) {
      return true; // Strings, numbers and the parts of the JVM.
    }
    if (object instanceof Reference || (object instanceof Buffer buffer && buffer.isDirect())) {
      return true; // The collector must know these.
    }
    // The nodes of a linked list have no `equals`.
    boolean isPartOfCollection =
        isOfJdk && type.getPackageName().equals("java.util") && type.getName().endsWith("Node");
    return !type.isArray() && !isPartOfCollection && !HAS_EQUALS.get(type);
  }

  private void fill(Object original, Object copy) {
    if (original instanceof Object[] elements) {
      for (int i = 0; i < elements.length; i++) {
        Array.set(copy, i, part(elements[i]));
      }
    } else if (original.getClass().isArray()) {
      System.arraycopy(original, 0, copy, 0, Array.getLength(original));
    }
    for (Class<?> type = original.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          Slot slot = Slot.of(field);
          if (field.getType().isPrimitive()) {
            slot.bits(copy, slot.bits(original));
          } else {
            slot.reference(copy, part(slot.reference(original)));
          }
        }
      }
    }
  }

  private @Nullable Object part(@Nullable Object object) {
    return object == null ? null : shallow(object);
  }
}
