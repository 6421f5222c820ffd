package dev.dcore.sim.program;

import dev.dcore.sim.base.Openings;
import dev.dcore.sim.check.model.OwnClasses;
import dev.dcore.sim.threads.classes.Mirrors;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Warns about a simulated program's static fields that can hold mutable state. Such fields can
/// hide bugs, because all nodes of a `LocalCluster` share them and a simulated crash does not reset
/// them.
final class SharedStatics {
  private static final int LISTED_FIELDS_MAX = 3;

  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return OwnClasses.around(type).stream()
              .flatMap(each -> Stream.of(each.getDeclaredFields()))
              .filter(SharedStatics::holdsState)
              .toList();
        }
      };

  private SharedStatics() {}

  /// Returns a warning that names the program's mutable static fields, or an empty string if there
  /// are none.
  ///
  /// @param program any class of the program
  static String warning(Class<?> program) {
    List<String> fields;
    try {
      fields =
          program.getName().startsWith("dev.dcore.")
              ? List.of()
              : FIELDS.get(program.getNestHost()).stream()
                  .filter(field -> !Mirrors.isUninitialized(field.getDeclaringClass()))
                  .filter(field -> !isConstant(field))
                  .map(field -> field.getDeclaringClass().getSimpleName() + "." + field.getName())
                  .sorted()
                  .toList();
    } catch (LinkageError _) {
      return ""; // A field's type is missing, so its class has never run.
    }
    if (fields.isEmpty()) {
      return "";
    }
    return "all nodes share the static %s %s, and no crash resets %s, which can hide a bug: keep a node's state in its application, or start it as a process with Simulated.machine"
        .formatted(
            fields.size() == 1 ? "field" : "fields",
            String.join(", ", fields.subList(0, Math.min(LISTED_FIELDS_MAX, fields.size())))
                + (fields.size() > LISTED_FIELDS_MAX ? ", …" : ""),
            fields.size() == 1 ? "it" : "them");
  }

  private static boolean holdsState(Field field) {
    Class<?> type = field.getType();
    boolean mutable =
        !Modifier.isFinal(field.getModifiers())
            || Collection.class.isAssignableFrom(type)
            || Map.class.isAssignableFrom(type)
            || type.getName().startsWith("java.util.concurrent.");
    return Modifier.isStatic(field.getModifiers()) && !field.isSynthetic() && mutable;
  }

  private static boolean isConstant(Field field) {
    try {
      Openings.access(field);
      Object value = Modifier.isFinal(field.getModifiers()) ? field.get(null) : null;
      return value != null
          && value
              .getClass()
              .getName()
              .matches("java\\.util\\.(ImmutableCollections|Collections\\$(Unmod|Empty|Single)).*");
    } catch (IllegalAccessException | RuntimeException _) {
      return false;
    }
  }
}
