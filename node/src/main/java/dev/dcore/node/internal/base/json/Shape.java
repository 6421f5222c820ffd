package dev.dcore.node.internal.base.json;

import dev.dcore.node.internal.base.Field;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Describes how the components of a record class map to JSON fields. It is computed by reflection
/// when the class is first used, and then cached.
public final class Shape {
  private static final Cache ANNOTATED = new Cache(true);
  private static final Cache PLAIN = new Cache(false);

  private static final class Cache extends ClassValue<Shape> {
    private final boolean annotated;

    Cache(boolean annotated) {
      this.annotated = annotated;
    }

    @Override
    protected Shape computeValue(Class<?> type) {
      return new Shape(type, annotated);
    }
  }

  public final List<Part> parts;
  final Constructor<?> constructor;

  private Shape(Class<?> type, boolean annotated) {
    if (!type.isRecord()) {
      throw new IllegalStateException(type + " cannot be a part of the API: use a record");
    }
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    for (int i = 0; i < types.length; i++) {
      types[i] = components[i].getType();
    }
    try {
      constructor = type.getDeclaredConstructor(types);
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(type + " has no canonical constructor", e);
    }
    constructor.setAccessible(true);
    parts = new ArrayList<>(components.length);
    for (RecordComponent component : components) {
      parts.add(new Part(component, annotated));
    }
  }

  /// Returns the shape that the record's [Field] annotations describe.
  public static Shape of(Class<?> type) {
    return ANNOTATED.get(type);
  }

  /// Returns the shape of a user-defined record. Annotations are ignored, so each component maps to
  /// a JSON field of the same name.
  public static Shape plain(Class<?> type) {
    return PLAIN.get(type);
  }

  /// Creates a record. Rethrows its constructor's exception.
  public Object make(@Nullable Object[] values) {
    try {
      return constructor.newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw unchecked(e);
    }
  }

  /// Converts a reflection failure to an unchecked exception. If a constructor or accessor threw an
  /// unchecked exception, returns that exception.
  public static RuntimeException unchecked(Exception e) {
    Throwable thrown = e instanceof InvocationTargetException ? e.getCause() : e;
    return thrown instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(e);
  }

  /// One record component, with the settings of its [Field] annotation.
  public static final class Part {
    public final RecordComponent component;
    public final String name;
    public final @Nullable String alias;
    public final Class<?> type;
    public final Type generic;

    /// The description for the API reference.
    public final @Nullable String sentence;

    /// Whether the component is a record whose fields are inlined into the parent's JSON object.
    public final boolean flat;

    public final boolean optional;
    public final @Nullable String since;

    /// The name of the companion JSON field that says how this field's bytes are encoded, or null
    /// if there is none.
    public final @Nullable String encoding;

    final Method accessor;

    /// The component's type, precomputed for the common case of a record without type arguments.
    final Declared declared;

    /// Whether the component is `@Nullable`. Computed lazily, because type annotations are slow to
    /// load and most CLI commands do not need them.
    private volatile @Nullable Boolean nullable;

    private Part(RecordComponent component, boolean annotated) {
      this.component = component;
      accessor = component.getAccessor();
      accessor.setAccessible(true);
      type = component.getType();
      generic = component.getGenericType();
      declared = Declared.of(generic);
      Field field = annotated ? component.getAnnotation(Field.class) : null;
      name = field == null || field.name().isEmpty() ? component.getName() : field.name();
      alias = field == null ? null : given(field.alias());
      sentence = field == null ? null : given(field.value());
      flat = field != null && field.flat();
      optional = field != null && field.optional();
      since = field == null ? null : given(field.since());
      if (annotated && type == byte[].class) {
        encoding = field == null ? Field.ENCODING : given(field.encoding());
      } else {
        encoding = null;
      }
    }

    /// Converts an empty annotation value to null. Annotations cannot hold null, so they use the
    /// empty string for "not set".
    public static @Nullable String given(String element) {
      return element.isEmpty() ? null : element;
    }

    /// Returns the component's type with its type variables resolved.
    ///
    /// @param variables a map from the record's type variables to their actual types
    Declared typeWith(Map<Type, Declared> variables) {
      return variables.isEmpty() ? declared : Declared.of(generic, variables);
    }

    public boolean isNullable() {
      Boolean cached = nullable;
      if (cached == null) {
        cached =
            !type.isPrimitive() && component.getAnnotatedType().isAnnotationPresent(Nullable.class);
        nullable = cached;
      }
      return cached;
    }

    /// Returns the name under which to look up this field in a JSON object. If the object lacks the
    /// current name, returns the alias, because an agent may send the field only under its alias.
    String nameIn(Map<?, ?> json) {
      return alias == null || json.containsKey(name) ? name : alias;
    }

    public boolean mayBeAbsent() {
      return optional || since != null;
    }

    /// Returns this component of a record. Rethrows its accessor's exception.
    public @Nullable Object of(Object record) {
      try {
        return accessor.invoke(record);
      } catch (ReflectiveOperationException e) {
        throw unchecked(e);
      }
    }
  }
}
