package dev.dcore.node.internal.base.json;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Instant;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Checks that a value survives serialization, on behalf of [CheckedFormat]. It compares the value,
/// field by field, with the *copy* that results from encoding and decoding it.
///
/// An `equals` method may compare only an id, so a field that differs is a loss, whatever `equals`
/// says. Only locks, caches and the internals of a value with its own serializer may differ.
///
/// The copy may use different implementations of lists, sets and maps. If the declared type does
/// not determine the class, as with `Object`, [Untyped] decides whether the copy is acceptable.
///
/// The comparison methods return a message that describes the first difference and how to fix it,
/// or null if there is no difference. The message names fields and classes but no values, which may
/// be large or secret.
public final class Comparison {
  /// The format-specific rules of a comparison.
  public interface Rules {
    /// Returns whether to skip this field, because the format does not promise to preserve it.
    boolean exempts(Class<?> owner, String field, @Nullable Object value);

    /// Returns the names of the fields to skip in the objects nested under this field.
    default Set<String> exemptInside(Class<?> owner, String field) {
      return Set.of();
    }

    /// Returns whether the format supports classes that the default JSON format does not. This
    /// matters for a value in a field of type `Object`: if the default format cannot verify the
    /// value, it is encoded and compared again with this format.
    default boolean mapsOtherClasses() {
      return false;
    }

    /// Whether the class has a custom serializer, instead of being written property by property.
    default boolean hasSerializer(Class<?> type) {
      return false;
    }

    /// Makes a field accessible, if its module allows that.
    default boolean open(Field field) {
      return field.trySetAccessible();
    }

    /// Converts a node of the format's tree model to a map, list or scalar. Returns any other value
    /// unchanged.
    default @Nullable Object plain(@Nullable Object value) {
      return value;
    }
  }

  /// The location being compared: a field, or an item or key inside it.
  ///
  /// @param name the description of the location in error messages
  /// @param exempt the names of the fields to skip here; see [Rules#exemptInside]
  private record Location(String name, Set<String> exempt) {
    Location item() {
      return new Location("an item of " + name, exempt);
    }

    String mismatch(String how, String remedy) {
      return name + " would be read back " + how + "; " + remedy;
    }

    String changed() {
      return mismatch("with a different value", MAP_OR_EXCLUDE);
    }
  }

  private record Pair(Object value, Object copy) {
    @Override
    @SuppressWarnings("ReferenceEquality") // Cycles are detected by object identity.
    public boolean equals(Object other) {
      return other instanceof Pair pair && pair.value == value && pair.copy == copy;
    }

    @Override
    public int hashCode() {
      return 31 * System.identityHashCode(value) + System.identityHashCode(copy);
    }
  }

  private static final String MAP_OR_EXCLUDE =
      "make sure it is fully serialized, or exclude it with transient or Jackson's @JsonIgnore";

  private final Rules rules;
  private final @Nullable CheckedFormat format;

  /// The pairs that are known to be equal or are still being compared, oldest first. A pair that is
  /// met again is assumed equal, which ends the recursion in cyclic objects.
  private final SequencedSet<Pair> assumedEqual = new LinkedHashSet<>();

  /// The objects whose lazy fields have been computed.
  private final Set<Object> lazyInitialized = Collections.newSetFromMap(new IdentityHashMap<>(2));

  /// Whether items can be matched by hash. It becomes false once a `hashCode` throws, for example
  /// by overflowing the stack on a cyclic object.
  private boolean hashable = true;

  /// Creates a comparison for one value.
  ///
  /// @param format the format with which to recheck an object that was decoded as a plain map, list
  ///   or scalar, or null to skip that check
  Comparison(Rules rules, @Nullable CheckedFormat format) {
    this.rules = rules;
    this.format = format;
  }

  /// Checks that the copy has the same contents as the value.
  ///
  /// @throws IOException if they differ. The message describes the first difference.
  public static void requireEqual(Object value, @Nullable Object copy, Rules rules)
      throws IOException {
    new Comparison(rules, null).requireEqual(value, copy);
  }

  void requireEqual(Object value, @Nullable Object copy) throws IOException {
    String difference = difference(value, copy, new Location("it", Set.of()));
    if (difference != null) {
      throw new IOException(difference);
    }
  }

  @SuppressWarnings("ReferenceEquality") // Skips shared objects, such as loggers.
  private @Nullable String difference(
      @Nullable Object written, @Nullable Object read, Location where) {
    if (written == read || (written instanceof String && written.equals(read))) {
      return null;
    }
    Object value = Proxies.contentsOf(rules.plain(written));
    Object copy = Proxies.contentsOf(rules.plain(read));
    if (value instanceof Collection<?> items
        && copy != null
        && copy.getClass() == ArrayList.class) {
      return compareOrdered(
          items, (List<?>) copy, where); // A set declared as Collection decodes to a list.
    } else if (value == null || copy == null || kind(value) != kind(copy)) {
      return compareKinds(value, copy, where);
    } else if (value instanceof Map || value instanceof Collection) {
      return compareContainers(value, copy, where);
    } else if (value instanceof Optional || value instanceof Object[]) {
      return compareOrdered(CheckedFormat.itemsOf(value), CheckedFormat.itemsOf(copy), where);
    } else if (value instanceof AtomicReference<?> reference) {
      return difference(reference.get(), ((AtomicReference<?>) copy).get(), where);
    } else if (value instanceof Enum || CheckedFormat.isOfJdk(value.getClass())) {
      if (value instanceof Map.Entry<?, ?> entry) {
        return compareEntries(entry, (Map.Entry<?, ?>) copy, where);
      }
      return sameScalar(value, copy) ? null : where.changed();
    }
    return compareObjects(value, copy, where);
  }

  /// Compares a value with its copy when their classes differ or one of them is null.
  private @Nullable String compareKinds(
      @Nullable Object value, @Nullable Object copy, Location where) {
    if (Proxies.isUnloaded(value)) {
      return where.mismatch(
          "without its contents", "load it first, or exclude it with @JsonIgnore");
    } else if (sameInstant(value, copy) || Untyped.hasSameJson(copy, value)) {
      return null;
    }
    String how = "as " + name(copy) + " instead of " + name(value);
    if (value == null || copy == null) {
      return where.mismatch(how, MAP_OR_EXCLUDE);
    }
    Object target = Proxies.targetOf(value);
    if (target != null) {
      return difference(target, copy, where);
    } else if (Proxies.isTrivialSubclass(value, copy.getClass())) {
      return compareObjects(value, copy, where);
    } else if (isOtherImplementation(value, copy)) {
      return null;
    } else if (value instanceof Collection) {
      return where.mismatch(how, "use a list");
    } else if (!Untyped.isPlain(copy)) {
      return where.mismatch(
          how,
          "declare it as its actual class, a sealed type, or a type with Jackson's @JsonTypeInfo");
    } else if (value instanceof Optional<?> optional) {
      return difference(optional.orElse(null), copy, where);
    } else if (value instanceof Object[] && copy instanceof List<?> list) {
      return compareOrdered(CheckedFormat.itemsOf(value), list, where);
    }
    Object typed =
        format == null || !rules.mapsOtherClasses()
            ? null
            : Untyped.decodeAsActualClass(copy, value, format);
    return typed == null
        ? where.mismatch(how, "store it in a field that is declared with its actual class")
        : difference(value, typed, where);
  }

  /// Returns whether the copy is equal to the value, although its class differs. A copy whose class
  /// is a superclass of the value's does not qualify, because decoding has lost the value's actual
  /// type.
  private boolean isOtherImplementation(Object value, Object copy) {
    return CheckedFormat.isOfJdk(value.getClass())
        ? value.equals(copy) && copy.equals(value)
        : !copy.getClass().isInstance(value) && sameOpaqueValue(value, copy);
  }

  /// Compares two instances of a library's value class without looking at their fields. Internal
  /// fields may differ harmlessly, and an application cannot mark them transient. The instances
  /// match if the class has a custom serializer, and both `equals` and an overridden `toString`
  /// agree.
  private boolean sameOpaqueValue(Object value, Object copy) {
    return rules.hasSerializer(value.getClass())
        && value.equals(copy)
        && !value.toString().startsWith(value.getClass().getName() + "@")
        && value.toString().equals(copy.toString());
  }

  /// Returns the class that a copy must share with the value. For containers this is the general
  /// kind, such as `List`, because the implementation may differ.
  private static Class<?> kind(Object value) {
    return switch (value) {
      case Map<?, ?> _ -> Map.class;
      case Map.Entry<?, ?> _ when CheckedFormat.isOfJdk(value.getClass()) -> Map.Entry.class;
      case Set<?> _ -> Set.class;
      // Comparator.class is only a marker here, meaning "a queue with a comparator".
      case PriorityQueue<?> queue when queue.comparator() != null -> Comparator.class;
      case PriorityBlockingQueue<?> queue when queue.comparator() != null -> Comparator.class;
      case PriorityQueue<?> _, PriorityBlockingQueue<?> _ -> PriorityQueue.class;
      case Collection<?> _ -> List.class;
      case Object[] _ -> Object[].class;
      default -> value.getClass();
    };
  }

  private static String name(@Nullable Object value) {
    if (value == null) {
      return "null";
    }
    Class<?> kind = kind(value);
    return kind == Comparator.class
        ? "a queue with a comparator"
        : kind.isAnonymousClass() ? kind.getName() : kind.getSimpleName();
  }

  /// Returns whether both are `Date`s for the same instant. Their classes may differ, because JDBC
  /// puts its own subclasses into `Date` fields. A `Timestamp` matches only if it has no fraction
  /// of a millisecond to lose.
  @SuppressWarnings("JavaUtilDate") // Users declare such fields.
  private static boolean sameInstant(@Nullable Object value, @Nullable Object copy) {
    return value instanceof Date date
        && copy instanceof Date decoded
        && CheckedFormat.isOfJdk(date.getClass())
        && date.getTime() == decoded.getTime()
        && (!date.getClass().getName().equals("java.sql.Timestamp")
            || date.toInstant().equals(Instant.ofEpochMilli(date.getTime())));
  }

  /// Compares two enum constants or instances of a JDK class. Reflection cannot read the JDK's
  /// fields, so objects that do not override `equals` are compared by `toString`.
  private static boolean sameScalar(Object value, Object copy) {
    if (value instanceof Calendar original && copy instanceof Calendar decoded) {
      long millis = original.getTimeInMillis();
      return millis == decoded.getTimeInMillis()
          && original.getTimeZone().getOffset(millis) == decoded.getTimeZone().getOffset(millis);
    } else if (value instanceof Pattern original && copy instanceof Pattern decoded) {
      return original.pattern().equals(decoded.pattern()) && original.flags() == decoded.flags();
    }
    return Objects.deepEquals(value, copy)
        || (!value.getClass().isArray() && !hasEquals(value) && text(value).equals(text(copy)));
  }

  private static String text(Object value) {
    return value.toString().replace(Objects.toIdentityString(value), "");
  }

  private static boolean hasEquals(Object value) {
    try {
      return value.getClass().getMethod("equals", Object.class).getDeclaringClass() != Object.class;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(e);
    }
  }

  private @Nullable String compareContainers(Object value, Object copy, Location where) {
    String difference =
        switch (value) {
          case Map<?, ?> map -> compareUnordered(entries(map), entries((Map<?, ?>) copy), where);
          case Collection<?> items when isUnordered(items, copy) ->
              compareUnordered(
                  new ArrayList<>(items), new ArrayList<>((Collection<?>) copy), where.item());
          default -> compareOrdered((Collection<?>) value, (Collection<?>) copy, where);
        };
    return difference == null
            && value.getClass() == copy.getClass()
            && Fields.extendsContainer(value.getClass())
        ? compareObjects(value, copy, where)
        : difference;
  }

  /// Returns whether to ignore the order of items. For a collection that is not a set, list or
  /// queue, such as a multiset, the order is ignored if `equals` accepts the copy.
  private static boolean isUnordered(Object items, Object copy) {
    return items instanceof Set
        || (!(items instanceof List || items instanceof Queue) && items.equals(copy));
  }

  /// Returns copies of a map's entries. The original entry objects of a third-party map may refer
  /// to its internal hash table, and may be reused during iteration.
  private static List<?> entries(Map<?, ?> map) {
    List<Object> entries = new ArrayList<>(map.size());
    map.forEach((key, value) -> entries.add(new SimpleImmutableEntry<>(key, value)));
    return entries;
  }

  private @Nullable String compareEntries(
      Map.Entry<?, ?> entry, Map.Entry<?, ?> copy, Location where) {
    String keyDifference =
        Untyped.isEncodedKey(copy.getKey(), entry.getKey())
            ? null
            : difference(
                entry.getKey(), copy.getKey(), new Location("a key of " + where.name, Set.of()));
    return keyDifference != null
        ? keyDifference
        : difference(entry.getValue(), copy.getValue(), where.item());
  }

  private @Nullable String compareOrdered(Collection<?> items, Collection<?> copy, Location where) {
    if (items.size() != copy.size()) {
      return where.changed();
    }
    Location item = where.item();
    Iterator<?> copyItems = copy.iterator();
    for (Object each : items) {
      String difference = difference(each, copyItems.next(), item);
      if (difference != null) {
        return difference;
      }
    }
    return null;
  }

  /// Compares two collections regardless of order, by pairing each item with an item of the copy.
  /// This takes linear time if the pairs can be found by `equals`, or if the order is unchanged.
  private @Nullable String compareUnordered(List<?> items, List<?> copy, Location where) {
    if (items.size() != copy.size()) {
      return where.mismatch(
          "as a duplicate, or not at all",
          copy.isEmpty() ? MAP_OR_EXCLUDE : "use a list, or keys that differ as JSON");
    }
    int[] likely = likelyPositions(items, copy);
    BitSet matched = new BitSet();
    int firstFree = 0;
    for (int i = 0; i < items.size(); i++) {
      firstFree = matched.nextClearBit(firstFree);
      // Try the likely position first, and then every other unmatched item of the copy.
      int guess = matched.get(likely[i]) ? firstFree : likely[i];
      String difference = difference(items.get(i), copy.get(guess), where);
      int candidate = difference == null ? guess : firstFree;
      while (difference != null
          && (candidate == guess || difference(items.get(i), copy.get(candidate), where) != null)) {
        candidate = matched.nextClearBit(candidate + 1);
        if (candidate == copy.size()) {
          return difference;
        }
      }
      matched.set(candidate);
    }
    return null;
  }

  /// Returns, for each item, the index of an equal item in the copy, or 0 if there is none.
  private int[] likelyPositions(List<?> items, List<?> copy) {
    int[] likely = new int[items.size()];
    if (hashable && likely.length > 1) {
      try {
        Map<@Nullable Object, Integer> positions = HashMap.newHashMap(likely.length);
        // Links each position to the next that holds an equal item, to pair duplicates in order.
        int[] nextEqual = new int[likely.length];
        for (int i = likely.length - 1; i >= 0; i--) {
          nextEqual[i] = Objects.requireNonNullElse(positions.put(keyOf(copy.get(i)), i), 0);
        }
        for (int i = 0; i < likely.length; i++) {
          Object key = keyOf(items.get(i));
          likely[i] = positions.getOrDefault(key, 0);
          if (nextEqual[likely[i]] > 0) {
            positions.put(key, nextEqual[likely[i]]);
          }
        }
      } catch (RuntimeException | StackOverflowError _) {
        hashable = false;
      }
    }
    return likely;
  }

  private static @Nullable Object keyOf(@Nullable Object item) {
    return item instanceof Map.Entry<?, ?> entry ? entry.getKey() : item;
  }

  private @Nullable String compareObjects(Object value, Object copy, Location where) {
    if (value instanceof Record) {
      return compareFields(value, copy, where);
    }
    int assumedCount = assumedEqual.size();
    if (!assumedEqual.add(new Pair(value, copy))) {
      return null;
    }
    String difference = compareFields(value, copy, where);
    // The difference may be a lazily computed field. Initialize such fields once, and retry.
    if (difference != null && !areInitialized(value, copy)) {
      Fields.computeLazy(value, copy, field -> !rules.exempts(copy.getClass(), field, value));
      lazyInitialized.add(value);
      lazyInitialized.add(copy);
      difference = compareFields(value, copy, where);
    }
    while (difference != null && assumedEqual.size() > assumedCount) {
      assumedEqual.removeLast(); // Later pairs may have matched only because of this assumption.
    }
    return difference;
  }

  private boolean areInitialized(Object value, Object copy) {
    return value instanceof Record
        || (lazyInitialized.contains(value) && lazyInitialized.contains(copy));
  }

  private @Nullable String compareFields(Object value, Object copy, Location where) {
    Class<?> type = copy.getClass();
    for (Fields.InstanceField member : Fields.of(type)) {
      String name = member.field().getName();
      // Prefer reading the field directly. A proxy's fields may be empty, so use its getter.
      boolean direct =
          rules.open(member.field()) && (value.getClass() == type || !member.hasGetter());
      Object original = direct ? member.read(value) : member.callGetter(value);
      if (where.exempt.contains(name) || rules.exempts(type, name, original)) {
        continue;
      }
      Object decoded = direct ? member.read(copy) : member.callGetter(copy);
      Location location = new Location(name, rules.exemptInside(type, name));
      String difference = difference(original, decoded, location);
      if (difference != null && (original == null || decoded == null) && member.hasGetter()) {
        // The getter may replace null with a default.
        difference =
            original == null
                ? difference(member.callGetter(value), decoded, location)
                : difference(original, member.callGetter(copy), location);
      }
      if (difference != null
          && !isIgnorable(member, value, copy, original == null || decoded == null)) {
        return difference;
      }
    }
    return null;
  }

  /// Returns whether a difference in this field is harmless, because the field is a lock, a cache
  /// or a similar internal detail.
  ///
  /// @param unset whether the field is null in the value or in the copy
  private boolean isIgnorable(
      Fields.InstanceField member, Object value, Object copy, boolean unset) {
    if (member.isLockOrReference()) {
      return true;
    } else if (member.isNamedAsCache()) {
      return member.isHidden() && value.equals(copy);
    }
    int modifiers = member.field().getModifiers();
    return (unset || member.field().getType().isPrimitive())
        && (Modifier.isPrivate(modifiers) || Modifier.isProtected(modifiers))
        && sameOpaqueValue(value, copy)
        && member.isHidden();
  }
}
