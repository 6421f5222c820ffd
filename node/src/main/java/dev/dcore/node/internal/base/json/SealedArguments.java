package dev.dcore.node.internal.base.json;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Infers the type arguments of a generic value by looking at its contents. Only arguments that are
/// sealed types are inferred.
///
/// For example, because of erasure, a caller can pass only `Envelope.class` for an
/// `Envelope<Event>`. The encoder must know that the envelope holds a sealed `Event`. Otherwise it
/// would omit the type tags that let a reader tell the [subclasses][Variants] apart.
public final class SealedArguments {
  /// Limits the recursion, because objects may form cycles. Real types are rarely nested deeper.
  private static final int DEPTH_MAX = 4;

  private record Generic(Class<?> raw, List<Type> arguments) implements ParameterizedType {
    @Override
    public Type[] getActualTypeArguments() {
      return arguments.toArray(Type[]::new);
    }

    @Override
    public Type getRawType() {
      return raw;
    }

    @Override
    public @Nullable Type getOwnerType() {
      return raw.getDeclaringClass();
    }
  }

  private SealedArguments() {}

  /// Returns the value's parameterized type, or `Object` if no sealed type argument can be
  /// inferred.
  public static Type infer(Object value, Class<?> type) {
    return type != Object.class && type.getTypeParameters().length == 0
        ? Object.class
        : inferGeneric(List.of(value), 0);
  }

  private static Type inferGeneric(List<?> values, int depth) {
    Class<?> raw = rawTypeOf(values.getFirst());
    if (depth == DEPTH_MAX
        || raw.getTypeParameters().length == 0
        || !values.stream().allMatch(raw::isInstance)) {
      return Object.class;
    }
    List<Type> arguments =
        Stream.of(raw.getTypeParameters())
            .map(
                variable ->
                    commonType(
                        values.stream().flatMap(it -> containedValues(it, raw, variable)), depth))
            .toList();
    return arguments.stream().allMatch(Object.class::equals)
        ? Object.class
        : new Generic(raw, arguments);
  }

  private static Class<?> rawTypeOf(Object value) {
    return value instanceof Collection
        ? Collection.class
        : value instanceof Map ? Map.class : value.getClass();
  }

  /// Returns a sealed type that all of these values share. If there is none, infers a generic type
  /// from their own contents.
  private static Type commonType(Stream<?> containedValues, int depth) {
    List<?> values = containedValues.filter(Objects::nonNull).toList();
    if (values.isEmpty()) {
      return Object.class;
    }
    for (Class<?> sealed : Variants.sealedAbove(values.getFirst().getClass())) {
      if (values.stream().allMatch(sealed::isInstance)) {
        return sealed;
      }
    }
    return inferGeneric(values, depth + 1);
  }

  /// Returns the values inside `owner` whose declared type is the given type variable.
  private static Stream<?> containedValues(Object owner, Class<?> raw, Type variable) {
    if (CheckedFormat.isOfJdk(raw)) {
      return items(owner, raw.getTypeParameters(), variable);
    }
    return Fields.of(raw).stream()
        .flatMap(
            member ->
                valuesDeclaredAs(
                    variable,
                    member.field().getGenericType(),
                    member.field().trySetAccessible()
                        ? member.read(owner)
                        : member.callGetter(owner)));
  }

  private static Stream<?> valuesDeclaredAs(Type variable, Type type, @Nullable Object value) {
    if (type instanceof ParameterizedType generic) {
      return items(value, generic.getActualTypeArguments(), variable);
    }
    return type.equals(variable) ? Stream.ofNullable(value) : Stream.empty();
  }

  /// Returns the values in a container that are declared as the type variable. The container's last
  /// type argument is taken as its item type, as in `List<T>` and `Map<K, V>`.
  private static Stream<?> items(@Nullable Object container, Type[] arguments, Type variable) {
    return CheckedFormat.itemsOf(container).stream()
        .flatMap(item -> valuesDeclaredAs(variable, Arrays.asList(arguments).getLast(), item));
  }

  /// Returns whether the JSON with type tags (`tagged`) differs from the JSON without them
  /// (`plain`) only by additional fields, which readers ignore.
  public static boolean onlyAddsFields(@Nullable Object tagged, @Nullable Object plain) {
    if (tagged instanceof Map<?, ?> taggedContainer && plain instanceof Map<?, ?> fields) {
      return fields.keySet().stream()
          .allMatch(it -> onlyAddsFields(taggedContainer.get(it), fields.get(it)));
    } else if (tagged instanceof List<?> taggedContainer && plain instanceof List<?> items) {
      return taggedContainer.size() == items.size()
          && IntStream.range(0, taggedContainer.size())
              .allMatch(i -> onlyAddsFields(taggedContainer.get(i), items.get(i)));
    }
    return Objects.equals(tagged, plain);
  }
}
