package dev.dcore.node.json;

import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The fields that hold the state of an application's class, and how to tell them from caches.
final class Fields extends ClassValue<List<Fields.State>> {
  private static final Fields CACHE = new Fields();

  private static final Pattern CACHED_VALUE =
      Pattern.compile("_?(cached|memoized)([A-Z].*)?|_?cache|.*Cache");
  private static final Pattern AFFIXES = Pattern.compile("^_?(cached|lazy)?|(Cache|_)$");
  private static final Pattern GETTER = Pattern.compile("(get|is)[A-Z].*");

  /// @param getter the method without parameters that is named after the field
  record State(Field field, @Nullable Method getter) {
    boolean hasGetter() {
      return getter != null;
    }

    @Nullable Object read(Object owner) {
      try {
        return field.get(owner);
      } catch (IllegalAccessException e) {
        throw new IllegalStateException(e);
      }
    }

    /// Returns null if there is no getter, or if it fails.
    @Nullable Object get(Object owner) {
      return getter == null ? null : call(getter, owner);
    }

    /// Whether the field is a lock, or a cache that no getter fills. Such a cache must be hidden,
    /// named as one, and left out of `equals`.
    boolean isDisposable(Object value, Object copy) {
      Class<?> type = field.getType();
      if (Reference.class.isAssignableFrom(type)
          || type.getPackageName().equals("java.util.concurrent.locks")) {
        return true;
      }
      boolean named =
          (type != boolean.class && CACHED_VALUE.matcher(field.getName()).matches())
              || (Map.class.isAssignableFrom(type) && field.getName().equals("memo"));
      return named
          && (getter == null || !Modifier.isPublic(getter.getModifiers()))
          && !Modifier.isPublic(field.getModifiers())
          && value.equals(copy);
    }
  }

  private Fields() {}

  static List<State> of(Class<?> type) {
    return CACHE.get(type);
  }

  /// Compilers put a `$` into the names of their own fields, such as Kotlin's lazy properties.
  @Override
  protected List<State> computeValue(Class<?> type) {
    if (CheckedFormat.isOfJdk(type)) {
      return List.of();
    }
    List<State> fields = new ArrayList<>(of(type.getSuperclass()));
    for (Field field : type.getDeclaredFields()) {
      if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
          && field.getName().indexOf('$') < 0) {
        fields.add(new State(field, getterOf(field)));
      }
    }
    return List.copyOf(fields);
  }

  private static @Nullable Method getterOf(Field field) {
    String name = AFFIXES.matcher(field.getName()).replaceAll("");
    Method[] methods = field.getDeclaringClass().getDeclaredMethods();
    for (String wanted : List.of("get" + name, "is" + name, name, field.getName())) {
      for (Method method : methods) {
        // A method `Order paid()` sets the field instead.
        boolean fluent =
            method.getReturnType() == field.getDeclaringClass()
                && method.getReturnType() != field.getType();
        if (method.getName().equalsIgnoreCase(wanted) && isQuery(method) && !fluent) {
          return method;
        }
      }
    }
    return null;
  }

  private static boolean isQuery(Method method) {
    return method.getParameterCount() == 0
        && method.getReturnType() != void.class
        && !Modifier.isStatic(method.getModifiers());
  }

  /// Whether a collection's class inherits its storage from the JDK, so that its own fields hold
  /// something other than its items.
  static boolean extendsContainer(Class<?> type) {
    List<State> fields = of(type);
    Class<?> base = type;
    while (!CheckedFormat.isOfJdk(base)) {
      base = base.getSuperclass();
    }
    return !fields.isEmpty() && base != Object.class && !Modifier.isAbstract(base.getModifiers());
  }

  /// Calls the methods that usually fill a cache: getters, `hashCode` and `toString`. A field that
  /// the copy computes for itself is not lost. Other methods may have side effects.
  ///
  /// @param compared whether a field counts. The getter of another one might query a database
  static void computeLazy(Object owner, Predicate<String> compared) {
    List<@Nullable Method> ofFields = new ArrayList<>();
    for (State state : of(owner.getClass())) {
      ofFields.add(state.getter);
      if (compared.test(state.field.getName())) {
        var _ = state.get(owner);
      }
    }
    for (Method method : owner.getClass().getMethods()) {
      String name = method.getName();
      if (isQuery(method)
          && !CheckedFormat.isOfJdk(method.getDeclaringClass())
          && !ofFields.contains(method)
          && (name.equals("hashCode")
              || name.equals("toString")
              || (GETTER.matcher(name).matches() && !name.startsWith("getAnd")))) {
        var _ = call(method, owner);
      }
    }
  }

  /// Returns null if the method is closed or fails.
  static @Nullable Object call(Method method, Object owner) {
    try {
      return method.trySetAccessible() ? method.invoke(owner) : null;
    } catch (ReflectiveOperationException _) {
      return null;
    }
  }
}
