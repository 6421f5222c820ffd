package dev.dcore.sim.threads.agent;

import static java.lang.invoke.MethodType.methodType;

import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/// Reads and writes the fields of any object. Unlike reflection, it also works for lambdas and for
/// the JDK's own classes. Call [#require] first.
public final class RawFields {
  private static @Nullable Instrumentation agent;

  private RawFields() {}

  /// Attaches a Java agent that opens the JDK's internals to this module. No class is patched.
  ///
  /// @return the agent's instrumentation
  /// @throws IllegalStateException if no agent can be attached to this JVM
  public static synchronized Instrumentation require() {
    if (agent != null) {
      return agent;
    }
    try {
      Instrumentation jvm = Agent.attach();
      jvm.redefineModule(
          Object.class.getModule(),
          Collections.emptySet(),
          Agent.toOwnModule("jdk.internal.misc"),
          Collections.emptyMap(),
          Collections.emptySet(),
          Collections.emptyMap());
      agent = jvm;
      return jvm;
    } catch (IOException | ReflectiveOperationException | LinkageError e) {
      throw Agent.refused(e);
    }
  }

  /// An accessor for one field. Use `reference` to read or write a reference field, and `bits` for
  /// a primitive field. For a static field, pass the result of [#base] as the owner.
  ///
  /// @param bytes the width of a primitive field, or 0 for a reference
  public record Slot(Field field, long offset, int bytes) {
    public static Slot of(Field field) {
      Class<?> type = field.getType();
      int bytes = 0;
      if (type.isPrimitive()) {
        bytes =
            switch (type.getName()) {
              case "long", "double" -> Long.BYTES;
              case "int", "float" -> Integer.BYTES;
              case "short", "char" -> Short.BYTES;
              default -> Byte.BYTES;
            };
      }
      try {
        boolean isStatic = Modifier.isStatic(field.getModifiers());
        return new Slot(
            field, (long) (isStatic ? Jdk.STATIC_OFFSET : Jdk.OFFSET).invoke(field), bytes);
      } catch (Throwable e) {
        throw unchecked(e);
      }
    }

    public @Nullable Object reference(Object owner) {
      try {
        return (Object) Jdk.GET.invokeExact(owner, offset);
      } catch (Throwable e) {
        throw unchecked(e);
      }
    }

    /// Writes a reference field, without any type check.
    ///
    /// @param value a value that was previously read from this field
    public void reference(Object owner, @Nullable Object value) {
      try {
        Jdk.PUT.invokeExact(owner, offset, value);
      } catch (Throwable e) {
        throw unchecked(e);
      }
    }

    public long bits(Object owner) {
      try {
        return switch (bytes) {
          case Long.BYTES -> (long) Jdk.GET_LONG.invokeExact(owner, offset);
          case Integer.BYTES -> (int) Jdk.GET_INT.invokeExact(owner, offset);
          case Short.BYTES -> (short) Jdk.GET_SHORT.invokeExact(owner, offset);
          default -> (byte) Jdk.GET_BYTE.invokeExact(owner, offset);
        };
      } catch (Throwable e) {
        throw unchecked(e);
      }
    }

    public void bits(Object owner, long value) {
      try {
        switch (bytes) {
          case Long.BYTES -> {
            Jdk.PUT_LONG.invokeExact(owner, offset, value);
          }
          case Integer.BYTES -> {
            Jdk.PUT_INT.invokeExact(owner, offset, (int) value);
          }
          case Short.BYTES -> {
            Jdk.PUT_SHORT.invokeExact(owner, offset, (short) value);
          }
          default -> {
            Jdk.PUT_BYTE.invokeExact(owner, offset, (byte) value);
          }
        }
      } catch (Throwable e) {
        throw unchecked(e);
      }
    }
  }

  /// Returns the object that holds a static field.
  public static Object base(Field field) {
    try {
      return Jdk.STATIC_BASE.invoke(field);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  private static RuntimeException unchecked(Throwable thrown) {
    if (thrown instanceof Error error) {
      throw error;
    }
    return new IllegalStateException(thrown);
  }

  /// Method handles for the JDK's internal `Unsafe`. They are in a nested class so that they are
  /// looked up only after `require` has opened the internals.
  private static final class Jdk {
    static final MethodHandle OFFSET = find("objectFieldOffset", long.class, Field.class);
    static final MethodHandle STATIC_OFFSET = find("staticFieldOffset", long.class, Field.class);
    static final MethodHandle STATIC_BASE = find("staticFieldBase", Object.class, Field.class);
    static final MethodHandle GET = getter("Reference", Object.class);
    static final MethodHandle GET_LONG = getter("Long", long.class);
    static final MethodHandle GET_INT = getter("Int", int.class);
    static final MethodHandle GET_SHORT = getter("Short", short.class);
    static final MethodHandle GET_BYTE = getter("Byte", byte.class);
    static final MethodHandle PUT = setter("Reference", Object.class);
    static final MethodHandle PUT_LONG = setter("Long", long.class);
    static final MethodHandle PUT_INT = setter("Int", int.class);
    static final MethodHandle PUT_SHORT = setter("Short", short.class);
    static final MethodHandle PUT_BYTE = setter("Byte", byte.class);

    private static MethodHandle getter(String name, Class<?> type) {
      return find("get" + name, type, Object.class, long.class);
    }

    private static MethodHandle setter(String name, Class<?> type) {
      return find("put" + name, void.class, Object.class, long.class, type);
    }

    private static MethodHandle find(String name, Class<?> result, Class<?>... parameters) {
      try {
        Class<?> unsafe = Class.forName("jdk.internal.misc.Unsafe");
        return MethodHandles.lookup()
            .findVirtual(unsafe, name, methodType(result, parameters))
            .bindTo(unsafe.getMethod("getUnsafe").invoke(null));
      } catch (ReflectiveOperationException e) {
        throw new LinkageError(e.toString(), e);
      }
    }
  }
}
