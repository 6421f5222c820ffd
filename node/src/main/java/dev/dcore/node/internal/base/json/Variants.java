package dev.dcore.node.internal.base.json;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Finds the *variants* of an application's sealed type, which are its concrete subclasses. In
/// JSON, the type tag [#FIELD] holds the variant's simple name. Tags are resolved only among the
/// permitted subclasses, so stored data can never cause an arbitrary class to be loaded.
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

  /// Returns the type's variants by simple name. The map is empty unless the type is both sealed
  /// and abstract. It is also empty if two variants have the same name.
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

  /// Returns all direct and indirect sealed supertypes of a class, except those of the JDK.
  public static List<Class<?>> sealedAbove(Class<?> type) {
    return SEALED_ABOVE.get(type);
  }

  /// Returns whether the type tag `name` denotes a different variant than `type`. An unknown tag
  /// does, because a newer program may have added that variant. A class outside any sealed type
  /// ignores the tag.
  public static boolean namesAnother(String name, Class<?> type) {
    if (name.equals(type.getSimpleName())) {
      return false;
    }
    List<Class<?>> parents = sealedAbove(type);
    for (Class<?> parent : parents) {
      Class<?> named = of(parent).get(name);
      if (named != null) {
        // The reader may have its own subclass of a non-sealed variant.
        return !type.isAssignableFrom(named) && (named.isSealed() || !named.isAssignableFrom(type));
      }
    }
    return !parents.isEmpty();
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
    boolean hasVariants =
        Modifier.isAbstract(type.getModifiers())
            && type.isSealed()
            && !type.isEnum()
            && !CheckedFormat.isOfJdk(type)
            && addPermitted(type, variants);
    return hasVariants ? Collections.unmodifiableMap(variants) : Map.of();
  }

  /// Adds the concrete subclasses recursively. Returns false if two have the same simple name.
  private static boolean addPermitted(Class<?> sealed, Map<String, Class<?>> variants) {
    for (Class<?> each : sealed.getPermittedSubclasses()) {
      if (each.isEnum() || !Modifier.isAbstract(each.getModifiers())) {
        Class<?> previous = variants.put(each.getSimpleName(), each);
        if (previous != null && previous != each) {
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
