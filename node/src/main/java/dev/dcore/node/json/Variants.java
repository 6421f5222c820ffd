package dev.dcore.node.json;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The concrete classes of an application's sealed type. JSON names one by its simple name, in the
/// field [#FIELD]. A reader finds only the classes that the declared type permits, so stored bytes
/// can never make it load another.
public final class Variants extends ClassValue<Map<String, Class<?>>> {
  public static final String FIELD = "@type";

  private static final Variants CACHE = new Variants();

  private static final ClassValue<List<Class<?>>> SEALED_ABOVE =
      new ClassValue<>() {
        @Override
        protected List<Class<?>> computeValue(Class<?> type) {
          List<Class<?>> sealed = new ArrayList<>();
          for (Class<?> parent : parentsOf(type)) {
            if (parent.isSealed() && !CheckedFormat.isOfJdk(parent)) {
              sealed.add(parent);
            }
            sealed.addAll(get(parent));
          }
          return List.copyOf(sealed);
        }
      };

  private Variants() {}

  /// Returns the variants by name. There are none if the type is not sealed and abstract, or if two
  /// of them have the same name.
  public static Map<String, Class<?>> of(Class<?> type) {
    return CACHE.get(type);
  }

  /// Returns the nearest sealed type of which the class is a variant, or else the class itself.
  public static Class<?> parentOf(Class<?> type) {
    for (Class<?> parent : parentsOf(type)) {
      if (of(parent).containsValue(type)) {
        return parent;
      }
    }
    return type;
  }

  /// Returns the application's sealed types above a class, at any distance.
  public static List<Class<?>> sealedAbove(Class<?> type) {
    return SEALED_ABOVE.get(type);
  }

  /// Whether an object with this name in its [#FIELD] is of another variant than the class.
  ///
  /// A name that this program lacks is that of a newer variant, or the class's former name. Only
  /// the fields tell these apart.
  ///
  /// @param fits see [#fits]
  public static boolean namesAnother(String name, Class<?> type, boolean fits) {
    if (name.equals(type.getSimpleName())) {
      return false;
    }
    List<Class<?>> parents = sealedAbove(type);
    for (Class<?> parent : parents) {
      Class<?> named = of(parent).get(name);
      if (named != null) {
        return !type.isAssignableFrom(named);
      }
    }
    return !parents.isEmpty() && !fits;
  }

  /// Whether a class has all of a named object's fields, and the object has all of the class's
  /// primitive ones. Writers may omit the others.
  public static <P> boolean fits(
      int fieldCount, List<P> properties, Predicate<P> isPresent, Predicate<P> isPrimitive) {
    int known = 1; // The type's name.
    for (P property : properties) {
      if (isPresent.test(property)) {
        known++;
      } else if (isPrimitive.test(property)) {
        return false;
      }
    }
    return known == fieldCount;
  }

  private static List<Class<?>> parentsOf(Class<?> type) {
    List<Class<?>> parents = new ArrayList<>(List.of(type.getInterfaces()));
    if (type.getSuperclass() != null) {
      parents.add(type.getSuperclass());
    }
    return parents;
  }

  @Override
  protected Map<String, Class<?>> computeValue(Class<?> type) {
    Map<String, Class<?>> variants = new LinkedHashMap<>();
    boolean named =
        Modifier.isAbstract(type.getModifiers())
            && type.isSealed()
            && !type.isEnum()
            && !CheckedFormat.isOfJdk(type)
            && addPermitted(type, variants);
    return named ? Collections.unmodifiableMap(variants) : Map.of();
  }

  /// Returns whether all names are distinct.
  private static boolean addPermitted(Class<?> sealed, Map<String, Class<?>> variants) {
    for (Class<?> each : sealed.getPermittedSubclasses()) {
      if (each.isEnum() || !Modifier.isAbstract(each.getModifiers())) {
        Class<?> namesake = variants.put(each.getSimpleName(), each);
        if (namesake != null && namesake != each) {
          return false;
        }
      }
      if (each.isSealed() && !each.isEnum() && !addPermitted(each, variants)) {
        return false;
      }
    }
    return true;
  }
}
