package dev.dcore.kernel.transport;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.transport.RecordCodec.Schema;
import dev.dcore.kernel.transport.RecordCodec.Values;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/// Derives a record's schema from its components by reflection; see [RecordCodec#plain].
final class PlainRecords {
  /// The records' constructors, looked up on first use. Unlike a [Constructor], a method handle
  /// does not wrap a validation error in a second exception, which would double the cost of
  /// malformed input.
  private static final ClassValue<MethodHandle> CONSTRUCTORS =
      new ClassValue<>() {
        @Override
        protected MethodHandle computeValue(Class<?> type) {
          return call(() -> constructor(type));
        }
      };

  /// The types of component that never take an explicit codec.
  private static final List<Class<?>> BASIC =
      List.of(long.class, int.class, boolean.class, String.class, byte[].class, NodeId.class);

  private PlainRecords() {}

  /// Builds the codec for a record type.
  ///
  /// @param parts explicit codecs for the components that are not of a basic type, in declaration
  ///   order. When they run out, codecs are derived by reflection.
  /// @param enclosingTypes the enclosing record types, which are used to detect recursion
  static <T> RecordCodec<T> codec(
      String name,
      Class<T> type,
      Iterator<RecordCodec<?>> parts,
      List<Class<?>> enclosingTypes,
      boolean isStrict) {
    if (enclosingTypes.contains(type)) {
      throw new IllegalArgumentException("as a message, " + name + " must not contain itself");
    }
    List<Class<?>> path = new ArrayList<>(enclosingTypes);
    path.add(type);
    Schema<T> schema = RecordCodec.of(name);
    schema.isStrict = isStrict;
    RecordComponent[] components = type.getRecordComponents();
    // Fail now, rather than when a message arrives, if the record's module forbids reflective
    // access. For a record with components, field() performs this check.
    if (components.length == 0) {
      AccessibleObject.setAccessible(type.getDeclaredConstructors(), true);
    }
    List<Function<Values, Object>> readers = new ArrayList<>();
    for (int i = 0; i < components.length; i++) {
      readers.add(field(schema, i + 1, components[i], parts, path));
    }
    return schema.build(
        values -> {
          // Use a loop instead of a stream. This code runs for every element of a decoded list, so
          // a stream would allocate too much.
          Object[] arguments = new Object[readers.size()];
          for (int i = 0; i < arguments.length; i++) {
            arguments[i] = readers.get(i).apply(values);
          }
          return call(() -> type.cast((Object) CONSTRUCTORS.get(type).invokeExact(arguments)));
        });
  }

  /// Returns the canonical constructor, adapted to take its arguments as an array.
  private static MethodHandle constructor(Class<?> type) throws ReflectiveOperationException {
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    Arrays.setAll(types, i -> components[i].getType());
    Constructor<?> constructor = type.getDeclaredConstructor(types);
    constructor.setAccessible(true);
    MethodHandle handle = MethodHandles.lookup().unreflectConstructor(constructor).asFixedArity();
    return handle.asType(handle.type().generic()).asSpreader(Object[].class, types.length);
  }

  /// Adds one component to the schema.
  ///
  /// @return the function that gets the component from the decoded values
  private static <T> Function<Values, Object> field(
      Schema<T> schema,
      int number,
      RecordComponent component,
      Iterator<RecordCodec<?>> parts,
      List<Class<?>> path) {
    Method accessor = component.getAccessor();
    accessor.setAccessible(true);
    Function<T, Object> get = record -> call(() -> accessor.invoke(record));
    Class<?> type = component.getType();
    if (parts.hasNext() && !BASIC.contains(type)) {
      return type == List.class
          ? PlainFields.list(schema, number, parts.next(), get)
          : PlainFields.nested(schema, number, parts.next(), get);
    }
    PlainFields fields =
        new PlainFields(
            component,
            schema.isStrict,
            record -> codec(record.getSimpleName(), record, parts, path, schema.isStrict));
    return fields.add(schema, number, component.getGenericType(), get);
  }

  @FunctionalInterface
  private interface ReflectiveCall<T> {
    T call() throws Throwable;
  }

  private static <T> T call(ReflectiveCall<T> action) {
    try {
      return action.call();
    } catch (InvocationTargetException e) {
      switch (e.getCause()) {
        case RuntimeException thrown -> throw thrown;
        case Error thrown -> throw thrown;
        case null, default -> throw new IllegalStateException(e);
      }
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }
}
