package dev.dcore.sim.check.calls;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.threads.agent.RawFields.Slot;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A copy of an argument or a result. The program may change a collection after the call, and each
/// process has its own copy of a record's or an enum's class, so these are compared by content.
/// Other objects are [copied][Copy], and compared with `equals`.
public final class Value {
  /// The result of a call that returns nothing.
  public static final Value NONE = new Value(Void.class, "nothing");

  private static final int TEXT_MAX = 120;

  private @Nullable Object content;
  private final String text;

  private Value(@Nullable Object content, String text) {
    this.content = content;
    this.text = text;
  }

  public static Value of(@Nullable Object object) {
    return object instanceof Value value ? value : ofArgument(object).freeze();
  }

  /// Returns a value that follows the edits of its beans until [#freeze], because a call may
  /// complete the bean that it saves.
  public static Value ofArgument(@Nullable Object object) {
    Object content = contentOf(object);
    boolean isArray = object != null && object.getClass().isArray();
    String text = String.valueOf(isArray ? content : object);
    String brief = text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX) + "…";
    return new Value(content, content instanceof String ? '"' + brief + '"' : brief);
  }

  /// Replaces the beans in this value by copies.
  public Value freeze() {
    content = frozen(content);
    return this;
  }

  private static @Nullable Object frozen(@Nullable Object content) {
    return switch (content) {
      case null -> null;
      case Optional<?> optional -> optional.map(Value::frozen);
      case Set<?> set -> new LinkedHashSet<>(set.stream().map(Value::frozen).toList());
      case List<?> list -> list.stream().map(Value::frozen).toList();
      case Map<?, ?> map -> {
        Map<@Nullable Object, @Nullable Object> copy = new LinkedHashMap<>();
        map.forEach((key, value) -> copy.put(frozen(key), frozen(value)));
        yield copy;
      }
      default -> Copy.of(content);
    };
  }

  private static @Nullable Object contentOf(@Nullable Object object) {
    return switch (object) {
      case null -> null;
      case Byte _, Short _, Integer _ -> ((Number) object).longValue();
      case CharSequence text -> text.toString();
      case Enum<?> constant -> List.of(constant.getDeclaringClass().getName(), constant.name());
      case Optional<?> optional -> optional.map(Value::contentOf);
      case Set<?> set -> new LinkedHashSet<>(contents(set.stream()));
      case Collection<?> collection -> contents(collection.stream());
      case Map<?, ?> map -> {
        Map<@Nullable Object, @Nullable Object> copy = new LinkedHashMap<>();
        map.forEach((key, value) -> copy.put(contentOf(key), contentOf(value)));
        yield copy;
      }
      case Record record -> componentsOf(record);
      case Object array when array.getClass().isArray() ->
          contents(IntStream.range(0, Array.getLength(array)).mapToObj(i -> Array.get(array, i)));
      default -> object;
    };
  }

  private static List<?> contents(Stream<?> elements) {
    List<@Nullable Object> contents = new ArrayList<>();
    elements.forEach(each -> contents.add(contentOf(each)));
    return contents;
  }

  private static List<?> componentsOf(Record record) {
    List<@Nullable Object> components = new ArrayList<>();
    components.add(record.getClass().getName());
    for (Field field : record.getClass().getDeclaredFields()) {
      if (!Modifier.isStatic(field.getModifiers())) {
        Slot slot = Slot.of(field);
        boolean isPrimitive = field.getType().isPrimitive();
        components.add(isPrimitive ? slot.bits(record) : contentOf(slot.reference(record)));
      }
    }
    return components;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Value value && Objects.equals(content, value.content);
  }

  @Override
  public int hashCode() {
    return Objects.hashCode(content);
  }

  @Override
  public String toString() {
    return ShownText.inline(text);
  }
}
