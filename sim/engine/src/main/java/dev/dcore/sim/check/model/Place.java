package dev.dcore.sim.check.model;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The path of fields that leads to an object in a node's state. [Fingerprint] tracks the path
/// while it traverses the state, so that an error message can say where the offending object is.
///
/// @param outer the path without its last field, or null for a root
/// @param field the last field of the path, or null for a root
record Place(@Nullable Place outer, @Nullable Field field) {
  static final Place ROOT = new Place(null, null);

  Place then(Field next) {
    return new Place(this, next);
  }

  /// Formats the chain like `the field Shop.cache -> Cache.lock`. Fields of the JDK and of the
  /// model checker are omitted.
  String describe() {
    List<String> names = new ArrayList<>();
    boolean hasField = false;
    for (Place place = this; place != null && place.field != null; place = place.outer) {
      Class<?> owner = place.field.getDeclaringClass();
      if (Shape.isJdk(owner) || isCheckerClass(owner)) {
        continue;
      }
      if (!owner.isHidden() && !place.field.isSynthetic()) {
        names.addFirst(shortName(owner) + "." + place.field.getName());
        hasField = true;
      } else if (names.isEmpty()) {
        names.add("a variable captured in " + shortName(owner.getNestHost()));
      }
    }
    if (names.isEmpty()) {
      return "a value that the protocol has given to its host";
    }
    String chain = String.join(" -> ", names.stream().distinct().toList());
    return hasField ? "the field " + chain : chain;
  }

  private static boolean isCheckerClass(Class<?> type) {
    return type.getPackageName().equals(Place.class.getPackageName())
        && type.getProtectionDomain().equals(Place.class.getProtectionDomain());
  }

  private static String shortName(Class<?> type) {
    return type.isAnonymousClass() ? type.getName() : type.getSimpleName();
  }
}
