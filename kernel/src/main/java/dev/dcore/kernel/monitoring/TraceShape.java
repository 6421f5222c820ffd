package dev.dcore.kernel.monitoring;

import dev.dcore.kernel.internal.base.TraceName;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Locale;

/// The event name and field accessors of one [TraceRecord] class. They are found by reflection once
/// and cached, because the simulator renders millions of events.
final class TraceShape {
  private static final String NANOS = "Nanos";
  private static final MethodType NUMBER = MethodType.methodType(long.class, Object.class);
  private static final MethodType VALUE = MethodType.methodType(Object.class, Object.class);

  private static final ClassValue<TraceShape> SHAPES =
      new ClassValue<>() {
        @Override
        protected TraceShape computeValue(Class<?> type) {
          return new TraceShape(type);
        }
      };

  private record Field(String key, boolean number, boolean nanos, MethodHandle read) {}

  private final String name;
  private final Field[] fields;

  private TraceShape(Class<?> type) {
    TraceName annotation = type.getAnnotation(TraceName.class);
    name = annotation == null ? kebab(type.getSimpleName()) : annotation.value();
    RecordComponent[] components = type.getRecordComponents();
    fields = new Field[components.length];
    for (int i = 0; i < fields.length; i++) {
      fields[i] = field(components[i]);
    }
  }

  static TraceShape of(Class<?> type) {
    return SHAPES.get(type);
  }

  String name() {
    return name;
  }

  void describe(Object event, TraceFields to) {
    try {
      for (Field field : fields) {
        if (!field.number) {
          to.field(field.key, String.valueOf((Object) field.read.invokeExact(event)));
        } else if (field.nanos) {
          to.nanos(field.key, (long) field.read.invokeExact(event));
        } else {
          to.field(field.key, (long) field.read.invokeExact(event));
        }
      }
    } catch (Throwable e) {
      throw new AssertionError("cannot read the fields of a trace event", e);
    }
  }

  private static Field field(RecordComponent component) {
    String key = component.getName();
    boolean nanos = key.endsWith(NANOS);
    boolean number = component.getType() == long.class || component.getType() == int.class;
    Method accessor = component.getAccessor();
    accessor.setAccessible(true);
    try {
      MethodHandle read = MethodHandles.lookup().unreflect(accessor);
      return new Field(
          kebab(nanos ? key.substring(0, key.length() - NANOS.length()) : key),
          number,
          nanos,
          read.asType(number ? NUMBER : VALUE));
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
  }

  private static String kebab(String name) {
    return name.replaceAll("(?<=[a-z])(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
  }
}
