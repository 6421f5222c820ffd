package dev.dcore.node.json;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.LinkedHashMap;
import java.util.Map;

/// The declared type of a value, with the arguments of the generic record that declares it.
public final class Declared {
  private static final Declared OBJECT = of(Object.class);

  public final Class<?> raw;

  /// Never a variable or a wildcard.
  private final Type type;

  private final Map<Type, Declared> variables;

  private Declared(Class<?> raw, Type type, Map<Type, Declared> variables) {
    this.raw = raw;
    this.type = type;
    this.variables = variables;
  }

  public static Declared of(Type type) {
    return of(type, Map.of());
  }

  /// @param variables the arguments of type variables; a variable without one stands for its bound
  static Declared of(Type type, Map<Type, Declared> variables) {
    if (type instanceof Class<?> raw) {
      return new Declared(raw, type, variables);
    } else if (type instanceof ParameterizedType generic) {
      return new Declared((Class<?>) generic.getRawType(), type, variables);
    } else if (type instanceof GenericArrayType array) {
      Class<?> item = of(array.getGenericComponentType(), variables).raw;
      return new Declared(item.arrayType(), type, variables);
    } else if (type instanceof WildcardType wildcard) {
      return of(wildcard.getUpperBounds()[0], variables);
    }
    Declared argument = variables.get(type);
    return argument != null ? argument : of(((TypeVariable<?>) type).getBounds()[0], variables);
  }

  /// `Class.isRecord` calls native code, which is slow.
  boolean isRecord() {
    return raw.getSuperclass() == Record.class;
  }

  /// Returns the type's arguments; none for a raw type.
  public Declared[] arguments() {
    if (!(type instanceof ParameterizedType generic)) {
      return new Declared[0];
    }
    Type[] given = generic.getActualTypeArguments();
    Declared[] arguments = new Declared[given.length];
    for (int i = 0; i < given.length; i++) {
      arguments[i] = of(given[i], variables);
    }
    return arguments;
  }

  /// Returns one of the type's arguments, or `Object` if it does not have that many.
  Declared argument(int index) {
    return type instanceof ParameterizedType generic
            && index < generic.getActualTypeArguments().length
        ? of(generic.getActualTypeArguments()[index], variables)
        : OBJECT;
  }

  /// Returns a class that implements this interface, with the arguments that follow from this
  /// type's: `Ok<Order>` for `Result<Order>`. Any other class gets no arguments.
  Declared narrowedTo(Class<?> subtype) {
    if (subtype == raw) {
      return this;
    }
    Map<Type, Declared> inside = new LinkedHashMap<>();
    for (Type parent : subtype.getGenericInterfaces()) {
      if (parent instanceof ParameterizedType generic
          && generic.getRawType() instanceof Class<?> between
          && raw.isAssignableFrom(between)) {
        Map<Type, Declared> known = narrowedTo(between).variablesInside();
        Type[] given = generic.getActualTypeArguments();
        for (int i = 0; i < given.length; i++) {
          Declared argument = known.get(between.getTypeParameters()[i]);
          if (argument != null) {
            inside.put(given[i], argument);
          }
        }
      }
    }
    return new Declared(subtype, subtype, inside);
  }

  /// Returns the type of an array's items.
  Declared component() {
    return of(
        type instanceof GenericArrayType array
            ? array.getGenericComponentType()
            : raw.getComponentType(),
        variables);
  }

  /// Returns what the type variables stand for in the components of this record.
  Map<Type, Declared> variablesInside() {
    if (!(type instanceof ParameterizedType)) {
      return variables;
    }
    Declared[] arguments = arguments();
    Map<Type, Declared> inside = new LinkedHashMap<>();
    for (int i = 0; i < arguments.length; i++) {
      inside.put(raw.getTypeParameters()[i], arguments[i]);
    }
    return inside;
  }
}
