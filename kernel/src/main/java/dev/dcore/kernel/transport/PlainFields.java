package dev.dcore.kernel.transport;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.transport.RecordCodec.Schema;
import dev.dcore.kernel.transport.RecordCodec.Values;
import java.lang.reflect.Array;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Maps the Java type of one record component to fields of a [RecordCodec].
///
/// ```text
/// integer, char, boolean        a varint
/// float, double                 the 64 bits of the double
/// enum                          the constant's name, so constants can be added and reordered
/// sealed interface of records   the record's position among the permitted ones, and its fields
/// collection, array, Optional   a repeated field; an element that is no record is field 1 of one
/// map                           a repeated field of records: 1 key, 2 value
/// ```
///
/// A boxed value is encoded as its primitive. The elements of a set or map without a defined order
/// are sorted by their encoding, so that the bytes are the same in every JVM.
final class PlainFields {
  /// Restores a value's type from its varint.
  private record Integral(Class<?> primitive, Class<?> boxed, Function<Long, Object> restore) {}

  private static final List<Integral> INTEGRALS =
      List.of(
          new Integral(long.class, Long.class, number -> number),
          new Integral(int.class, Integer.class, Long::intValue),
          new Integral(short.class, Short.class, Long::shortValue),
          new Integral(byte.class, Byte.class, Long::byteValue),
          new Integral(char.class, Character.class, number -> (char) number.longValue()));

  /// The containers that a decoder can create. It takes the first that has the declared type.
  private static final List<Supplier<Collection<Object>>> COLLECTIONS =
      List.of(ArrayList::new, LinkedHashSet::new, TreeSet::new, ArrayDeque::new);

  private static final List<Supplier<Map<Object, Object>>> MAPS =
      List.of(LinkedHashMap::new, TreeMap::new);

  private final RecordComponent component;
  private final boolean isStrict;
  private final Function<Class<?>, RecordCodec<?>> records;

  /// @param isStrict whether an element of another type is an error; see [RecordCodec#strict]
  /// @param records derives the codec of a nested record
  PlainFields(
      RecordComponent component, boolean isStrict, Function<Class<?>, RecordCodec<?>> records) {
    this.component = component;
    this.isStrict = isStrict;
    this.records = records;
  }

  /// Adds the component, or a part of it, to a schema.
  ///
  /// @return the function that gets the value from the decoded fields
  /// @throws IllegalArgumentException if the type is not supported
  <T> Function<Values, Object> add(
      Schema<T> schema, int number, Type generic, Function<T, Object> getNullable) {
    Function<T, Object> get = record -> present(getNullable.apply(record));
    Class<?> type = erased(generic);
    for (Integral integral : INTEGRALS) {
      if (type == integral.primitive || type == integral.boxed) {
        schema.number(number, record -> widened(get.apply(record)));
        return values -> narrowed(integral, values.number(number));
      }
    }
    if (type == double.class || type == Double.class) {
      schema.fixed(number, record -> Double.doubleToLongBits((Double) get.apply(record)));
      return values -> Double.longBitsToDouble(values.number(number));
    } else if (type == float.class || type == Float.class) {
      schema.fixed(number, record -> Double.doubleToLongBits((Float) get.apply(record)));
      return values -> (float) Double.longBitsToDouble(values.number(number));
    } else if (type == boolean.class || type == Boolean.class) {
      schema.flag(number, record -> (Boolean) get.apply(record));
      return values -> values.flag(number);
    } else if (type == String.class) {
      schema.text(number, record -> (String) get.apply(record));
      return values -> values.text(number);
    } else if (type == byte[].class) {
      schema.bytes(number, record -> (byte[]) get.apply(record));
      return values -> values.bytes(number);
    } else if (type == NodeId.class) {
      schema.id(number, record -> (NodeId) get.apply(record));
      return values -> values.id(number);
    } else if (type.isEnum()) {
      List<Object> constants = List.of(type.getEnumConstants());
      schema.text(number, record -> ((Enum<?>) get.apply(record)).name());
      return values -> constant(constants, values.text(number));
    } else if (type.isRecord()) {
      return nested(schema, number, records.apply(type), get);
    } else if (type.isSealed()) {
      MessageTable<Object> variants = variants(type);
      schema.oneOf(number, variants, get);
      return values -> values.oneOf(number, variants);
    } else if (type.isArray()) {
      return array(schema, number, type.getComponentType(), get);
    } else if (generic instanceof ParameterizedType parameterized) {
      return container(schema, number, type, parameterized.getActualTypeArguments(), get);
    }
    throw unsupported();
  }

  @SuppressWarnings("unchecked") // Each codec is that of its class.
  private MessageTable<Object> variants(Class<?> sealed) {
    MessageTable.Builder<Object> table = new MessageTable.Builder<>();
    int code = 1;
    for (Class<?> variant : leaves(sealed).distinct().toList()) {
      if (!variant.isRecord() || code == MessageTable.CODES) {
        throw unsupported();
      }
      table.add(code++, (Class<Object>) variant, (RecordCodec<Object>) records.apply(variant));
    }
    return table.build();
  }

  private static Stream<Class<?>> leaves(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(PlainFields::leaves)
        : Stream.of(type);
  }

  private <T> Function<Values, Object> container(
      Schema<T> schema, int number, Class<?> type, Type[] arguments, Function<T, Object> get) {
    if (Map.class.isAssignableFrom(type)) {
      return map(schema, number, factory(MAPS, type, arguments[0]), arguments, get);
    }
    RecordCodec<Object> element = element(arguments[0]);
    if (type == Optional.class) {
      schema.list(
          number,
          element,
          record -> List.copyOf(((Optional<?>) get.apply(record)).stream().toList()));
      return values -> values.list(number, element).stream().findFirst();
    } else if (type == List.class && erased(arguments[0]).isRecord()) {
      return list(schema, number, element, get);
    }
    Supplier<Collection<Object>> factory = factory(COLLECTIONS, type, arguments[0]);
    schema.list(
        number,
        element,
        record -> {
          Collection<?> all = (Collection<?>) get.apply(record);
          return elements(all, all instanceof SequencedCollection, element);
        });
    return values -> {
      Collection<Object> all = factory.get();
      all.addAll(values.list(number, element));
      return all;
    };
  }

  private <T> Function<Values, Object> array(
      Schema<T> schema, int number, Class<?> elementType, Function<T, Object> get) {
    RecordCodec<Object> element = element(elementType);
    schema.list(
        number,
        element,
        record -> {
          Object array = get.apply(record);
          IntStream indexes = IntStream.range(0, Array.getLength(array));
          return elements(indexes.mapToObj(i -> Array.get(array, i)).toList(), true, element);
        });
    return values -> {
      List<Object> all = values.list(number, element);
      Object array = Array.newInstance(elementType, all.size());
      IntStream.range(0, all.size()).forEach(i -> Array.set(array, i, all.get(i)));
      return array;
    };
  }

  private <T> Function<Values, Object> map(
      Schema<T> schema,
      int number,
      Supplier<Map<Object, Object>> factory,
      Type[] arguments,
      Function<T, Object> get) {
    Schema<Object> pair = elementSchema();
    var key = add(pair, 1, arguments[0], entry -> ((Map.Entry<?, ?>) entry).getKey());
    var value = add(pair, 2, arguments[1], entry -> ((Map.Entry<?, ?>) entry).getValue());
    RecordCodec<Object> entry = pair.build(it -> Map.entry(key.apply(it), value.apply(it)));
    schema.list(
        number,
        entry,
        record -> {
          Map<?, ?> all = (Map<?, ?>) get.apply(record);
          return elements(all.entrySet(), all instanceof SequencedMap, entry);
        });
    return values -> {
      Map<Object, Object> all = factory.get();
      for (Object each : values.list(number, entry)) {
        all.put(((Map.Entry<?, ?>) each).getKey(), ((Map.Entry<?, ?>) each).getValue());
      }
      return all;
    };
  }

  /// An element of type [NodeId] is encoded as a record of two numbers.
  @SuppressWarnings("unchecked") // The codec gets only elements of its type.
  private RecordCodec<Object> element(Type type) {
    if (erased(type).isRecord()) {
      return (RecordCodec<Object>) records.apply(erased(type));
    }
    Schema<Object> wrapper = elementSchema();
    return wrapper.build(add(wrapper, 1, type, value -> value));
  }

  private Schema<Object> elementSchema() {
    Schema<Object> schema = RecordCodec.of(component.getName());
    schema.isStrict = isStrict;
    return schema;
  }

  private List<Object> elements(Collection<?> all, boolean ordered, RecordCodec<Object> codec) {
    if (all.size() > RecordCodec.LIST_ELEMENTS_MAX) {
      throw new IllegalArgumentException(
          name() + " has more than " + RecordCodec.LIST_ELEMENTS_MAX + " elements: split it");
    }
    List<Object> elements = all.stream().map(this::present).toList();
    return ordered
        ? elements
        : elements.stream()
            .map(each -> Map.entry(codec.encode(each), each))
            .sorted(Comparator.comparing(Map.Entry::getKey, Arrays::compareUnsigned))
            .map(Map.Entry::getValue)
            .toList();
  }

  private <C> Supplier<C> factory(List<Supplier<C>> factories, Class<?> declared, Type key) {
    for (Supplier<C> factory : factories) {
      C sample = factory.get();
      boolean sorts = sample instanceof TreeMap || sample instanceof TreeSet;
      if (declared.isInstance(sample)
          && (!sorts || Comparable.class.isAssignableFrom(erased(key)))) {
        return factory;
      }
    }
    throw unsupported();
  }

  @SuppressWarnings("unchecked") // The codec is that of the component's type.
  static <T, M> Function<Values, Object> nested(
      Schema<T> schema, int number, RecordCodec<M> codec, Function<T, Object> get) {
    schema.record(number, codec, record -> (M) get.apply(record));
    return values -> values.record(number, codec);
  }

  @SuppressWarnings("unchecked") // The codec is that of the component's elements.
  static <T, M> Function<Values, Object> list(
      Schema<T> schema, int number, RecordCodec<M> codec, Function<T, Object> get) {
    schema.list(number, codec, record -> (List<M>) get.apply(record));
    return values -> values.list(number, codec);
  }

  private static long widened(Object value) {
    return value instanceof Character character ? character : ((Number) value).longValue();
  }

  private static Object narrowed(Integral type, long number) {
    Object value = type.restore.apply(number);
    if (widened(value) != number) {
      throw new IllegalArgumentException("a number is out of range");
    }
    return value;
  }

  /// A missing field is the first constant, as a missing number is zero.
  private Object constant(List<Object> constants, String name) {
    for (Object constant : constants) {
      if (name.isEmpty() || ((Enum<?>) constant).name().equals(name)) {
        return constant;
      }
    }
    throw new IllegalArgumentException(name() + " has an unknown constant");
  }

  private Object present(@Nullable Object value) {
    if (value == null) {
      throw new IllegalArgumentException(
          name() + " holds null, which cannot be sent or saved: use an Optional");
    }
    return value;
  }

  private Class<?> erased(Type type) {
    return switch (type) {
      case Class<?> plain -> plain;
      case ParameterizedType parameterized -> (Class<?>) parameterized.getRawType();
      default -> throw unsupported();
    };
  }

  private String name() {
    return component.getDeclaringRecord().getSimpleName() + "." + component.getName();
  }

  private IllegalArgumentException unsupported() {
    String kind = component.getGenericType().getTypeName().replaceAll("[\\w.]*[.$]", "");
    return new IllegalArgumentException(
        "a message cannot have "
            + kind
            + " "
            + component.getName()
            + ": use primitive or boxed values, strings, enums, NodeId, and records, sealed interfaces, arrays,"
            + " lists, sets, maps and Optionals of these");
  }
}
