package dev.dcore.node.internal.base.json;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.LinkedHashMap;
import java.util.Map;

/// The declared Java type of a value, with its type variables resolved. For example, a component
/// `List<T>` of the record `Page<Order>` resolves to `List<Order>`.
public final class Declared {
  private static final Declared OBJECT = of(Object.class);

  public final Class<?> raw;

  /// The generic type. It is never a type variable or a wildcard.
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

  /// Resolves a type that may contain type variables.
  ///
  /// @param variables the actual type of each type variable. A variable that is not in the map
  ///   resolves to its bound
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

  /// Returns whether the type is a record. This checks the superclass, because `Class.isRecord` is
  /// a slow native call.
  boolean isRecord() {
    return raw.getSuperclass() == Record.class;
  }

  /// Returns the type's arguments; none for a raw type.
  public Declared[] arguments() {
    if (!(type instanceof ParameterizedType generic)) {
      return new Declared[0];
    }
    Type[] typeArguments = generic.getActualTypeArguments();
    Declared[] arguments = new Declared[typeArguments.length];
    for (int i = 0; i < typeArguments.length; i++) {
      arguments[i] = of(typeArguments[i], variables);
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

  /// Returns a subtype of this interface, with its type arguments inferred. For example, narrowing
  /// `Result<Order>` to `Ok` gives `Ok<Order>`. A class that does not implement this interface gets
  /// no type arguments.
  Declared narrowedTo(Class<?> subtype) {
    if (subtype == raw) {
      return this;
    }
    Map<Type, Declared> bindings = new LinkedHashMap<>();
    for (Type parent : subtype.getGenericInterfaces()) {
      if (parent instanceof ParameterizedType generic
          && generic.getRawType() instanceof Class<?> parentClass
          && raw.isAssignableFrom(parentClass)) {
        Map<Type, Declared> parentBindings = narrowedTo(parentClass).variablesInside();
        Type[] typeArguments = generic.getActualTypeArguments();
        for (int i = 0; i < typeArguments.length; i++) {
          Declared argument = parentBindings.get(parentClass.getTypeParameters()[i]);
          if (argument != null) {
            bindings.put(typeArguments[i], argument);
          }
        }
      }
    }
    return new Declared(subtype, subtype, bindings);
  }

  /// Returns the type of an array's items.
  Declared component() {
    return of(
        type instanceof GenericArrayType array
            ? array.getGenericComponentType()
            : raw.getComponentType(),
        variables);
  }

  /// Returns a map from this record's type variables to their actual types, for resolving the types
  /// of its components.
  Map<Type, Declared> variablesInside() {
    if (!(type instanceof ParameterizedType)) {
      return variables;
    }
    Declared[] arguments = arguments();
    Map<Type, Declared> bindings = new LinkedHashMap<>();
    for (int i = 0; i < arguments.length; i++) {
      bindings.put(raw.getTypeParameters()[i], arguments[i]);
    }
    return bindings;
  }
}
