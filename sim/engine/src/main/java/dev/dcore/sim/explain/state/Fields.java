package dev.dcore.sim.explain.state;

import dev.dcore.kernel.service.Channel;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.sim.base.Openings;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the fields of a node's services by reflection.
public final class Fields {
  /// Fields of these types connect a service to its node, and hold no state that could be shown.
  private static final List<Class<?>> PLUMBING =
      List.of(Host.class, Channel.class, Timers.class, DurableKeys.class);

  private static final ClassValue<List<Field>> SHOWN =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          if (ValueText.isOpaque(type)) {
            return List.of();
          }
          return Stream.concat(
                  get(type.getSuperclass()).stream(),
                  Stream.of(type.getDeclaredFields()).filter(Fields::isShown))
              .toList();
        }
      };

  private Fields() {}

  /// Returns the text of each field, by name. With several services, a name begins with its class.
  public static Map<String, String> of(List<? extends Service> services) {
    Map<String, String> texts = new LinkedHashMap<>();
    List<String> owners = new ArrayList<>();
    for (Service service : services) {
      String owner = service.getClass().getSimpleName();
      long namesakes = owners.stream().filter(owner::equals).count();
      owners.add(owner);
      String prefix =
          services.size() == 1 ? "" : owner + (namesakes == 0 ? "" : "#" + (namesakes + 1)) + ".";
      values(service)
          .forEach(
              (name, value) -> {
                if (services.stream().noneMatch(each -> ValueText.same(each, value))) {
                  texts.put(prefix + name, ValueText.of(value, services));
                }
              });
    }
    return texts;
  }

  /// Returns an object's fields by name, without those that hold a lambda.
  static Map<String, @Nullable Object> values(Object object) {
    Map<String, @Nullable Object> values = new LinkedHashMap<>();
    for (Field field : SHOWN.get(object.getClass())) {
      try {
        Object value = field.get(object);
        if (value == null || !value.getClass().isHidden()) {
          // A superclass's field comes first.
          String name = field.getName();
          if (values.containsKey(name)) {
            values.put("super." + name, values.remove(name));
          }
          values.put(name, value);
        }
      } catch (IllegalAccessException e) {
        throw new IllegalStateException(e);
      }
    }
    return values;
  }

  private static boolean isShown(Field field) {
    if (Modifier.isStatic(field.getModifiers())
        || field.isSynthetic()
        || field.getType().getSimpleName().equals("Logger")
        || PLUMBING.stream().anyMatch(type -> type.isAssignableFrom(field.getType()))) {
      return false;
    }
    try {
      Openings.access(field);
      return true;
    } catch (InaccessibleObjectException _) {
      return false;
    }
  }
}
