package dev.dcore.sim.threads.races;

import dev.dcore.sim.threads.agent.Memory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tells which variable of an object lies at an offset. Handles, reflection, field updaters and
/// `Unsafe` all address a variable that way.
///
/// The checked classes declare their fields here, because reflection would load the fields' types.
public final class Offsets {
  /// The offset of a variable that is not known.
  public static final long UNKNOWN = -1;

  private static final Memory MEMORY = Memory.raw();

  /// A field that is not final.
  public record Field(String name, boolean isStatic, boolean isVolatile) {}

  /// @param name the qualified name, interned
  record Placed(long offset, String name, Field field) {}

  private record Declared(String type, List<Field> fields, @Nullable Declared next) {}

  /// An immutable list, because a concurrent map would call the detector.
  private static volatile @Nullable Declared declared;

  private static final ClassValue<List<Placed>> BY_CLASS =
      new ClassValue<>() {
        @Override
        protected List<Placed> computeValue(Class<?> type) {
          List<Placed> placed = new ArrayList<>();
          for (Declared each = declared; each != null; each = each.next) {
            if (each.type.equals(type.getName())) {
              place(type, each.fields, placed);
            }
          }
          return placed;
        }
      };

  private Offsets() {}

  public static synchronized void declare(String type, List<Field> fields) {
    for (Declared each = declared; each != null; each = each.next) {
      if (each.type.equals(type) && each.fields.equals(fields)) {
        return;
      }
    }
    declared = new Declared(type, fields, declared);
  }

  private static void place(Class<?> type, List<Field> fields, List<Placed> placed) {
    for (Field field : fields) {
      try {
        String name = type.getName().concat(".").concat(field.name).intern();
        placed.add(new Placed(MEMORY.objectFieldOffset(type, field.name), name, field));
      } catch (InternalError _) {
        // The field belongs to another class of this name.
      }
    }
  }

  /// Returns the field at this offset, or null unless a checked class declares it.
  ///
  /// @param owner the object, or the class that declares a static field
  static @Nullable Placed field(Object owner, long offset) {
    boolean isStatic = owner instanceof Class<?>;
    Class<?> type = isStatic ? (Class<?>) owner : owner.getClass();
    while (type != null && type.getClassLoader() != null) {
      List<Placed> fields = BY_CLASS.get(type);
      for (int i = 0; i < fields.size(); i++) {
        if (fields.get(i).offset == offset && fields.get(i).field.isStatic == isStatic) {
          return fields.get(i);
        }
      }
      type = isStatic ? null : type.getSuperclass();
    }
    return null;
  }

  /// Returns the index of the element at this offset, or -1 if there is none. An array of bytes has
  /// none, because programs access it in overlapping words.
  static int index(Object owner, long offset) {
    Class<?> type = owner.getClass();
    return offset == UNKNOWN || !type.isArray() || owner instanceof byte[]
        ? -1
        : (int) ((offset - MEMORY.arrayBaseOffset(type)) / MEMORY.arrayIndexScale(type));
  }
}
