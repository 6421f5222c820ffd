package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.RawFields;
import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks whether an object is reachable from given roots, such as the objects that a test shares
/// with its simulated processes. The search never calls an object's methods or computes its
/// identity hash code, because either could change the course of the simulation.
@SuppressWarnings("ReferenceEquality")
final class ObjectGraph {
  /// Maximum number of objects to visit. Without hash codes, the visited objects must be kept in a
  /// list, so the search takes quadratic time.
  private static final int OBJECTS_MAX = 2_000;

  enum Result {
    FOUND,
    ABSENT,
    TOO_LARGE
  }

  private ObjectGraph() {}

  static boolean contains(List<Object> objects, Object wanted) {
    for (int i = 0; i < objects.size(); i++) {
      if (objects.get(i) == wanted) {
        return true;
      }
    }
    return false;
  }

  /// Follows the roots' fields in search of the object.
  static Result search(List<Object> roots, Object wanted) {
    if (contains(roots, wanted)) {
      return Result.FOUND;
    }
    List<Object> visited = new ArrayList<>(roots);
    for (int i = 0; i < visited.size(); i++) {
      for (Object referent : referentsOf(visited.get(i))) {
        if (referent == wanted) {
          return Result.FOUND;
        } else if (visited.size() < OBJECTS_MAX
            && referent != null
            && !isLeaf(referent)
            && !contains(visited, referent)) {
          visited.add(referent);
        }
      }
    }
    return visited.size() < OBJECTS_MAX ? Result.ABSENT : Result.TOO_LARGE;
  }

  /// Returns whether the search should skip this object's fields. They either hold nothing of
  /// interest, or would lead to most objects in the JVM.
  private static boolean isLeaf(Object object) {
    return SharedState.isJvmWide(object)
        || object instanceof Class
        || object instanceof ClassLoader
        || object instanceof Thread
        || object instanceof Reference;
  }

  private static List<@Nullable Object> referentsOf(Object object) {
    List<@Nullable Object> referents = new ArrayList<>();
    if (object instanceof Object[] array) {
      referents.addAll(Arrays.asList(array));
    }
    for (Class<?> type = object.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
          referents.add(RawFields.Slot.of(field).reference(object));
        }
      }
    }
    return referents;
  }
}
