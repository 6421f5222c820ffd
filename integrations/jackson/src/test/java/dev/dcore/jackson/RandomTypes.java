package dev.dcore.jackson;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.MonthDay;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/// Generates and compiles random record types, and generates random values for them.
@SuppressWarnings({"JdkObsolete", "JavaUtilDate"}) // Users declare such fields.
public final class RandomTypes {
  private static final int DEPTH_MAX = 3;

  /// A generated type.
  ///
  /// @param supported whether the manual promises that both codecs accept all of its values
  record Drawn(String source, boolean supported, Supplier<Object> values) {}

  public enum Colour {
    RED,
    GREEN {
      @Override
      public String toString() {
        return "green";
      }
    }
  }

  public sealed interface Result<T> {}

  public record Ok<T>(T value) implements Result<T> {}

  public record Failed<T>(String reason) implements Result<T> {}

  public interface Open {}

  public record Dot(int x) implements Open {}

  public record Box<T>(T value, List<T> more) {}

  private final Random random;
  private final List<Drawn> keys = new ArrayList<>();
  private final List<Drawn> leaves = new ArrayList<>();
  private final List<Drawn> records = new ArrayList<>();
  private final StringBuilder source = new StringBuilder();
  private ClassLoader loader;

  RandomTypes(long seed) {
    random = new Random(seed);
    addKeys();
    leaves.addAll(keys);
    addLeaves();
  }

  /// Adds the types that are sortable and can be map keys.
  private void addKeys() {
    key("String", () -> oneOf("", " a ", "null", "1", "é\"\\\n\0😀", "@type", "x" + number()));
    key("Long", this::number);
    key("Integer", () -> (int) number());
    key("Short", () -> (short) number());
    key("Byte", () -> (byte) number());
    key("Boolean", random::nextBoolean);
    key("Character", () -> oneOf('a', '7', ' ', '\0', 'é'));
    key("Colour", () -> oneOf(Colour.values()));
    key("UUID", () -> new UUID(number(), number()));
    key("Instant", this::instant);
    key("Duration", () -> Duration.ofSeconds(number() / 2, oneOf(0, 1, 500_000_000)));
    key("LocalDate", () -> zoned().toLocalDate());
    key("LocalTime", () -> zoned().toLocalTime());
    key("LocalDateTime", () -> zoned().toLocalDateTime());
    key("OffsetDateTime", () -> zoned().toOffsetDateTime());
  }

  private void addLeaves() {
    leaf("Double", true, () -> oneOf(-0.0, 1e300, Double.NaN, 1 / 0.0, random.nextDouble()));
    leaf("Float", true, () -> oneOf(-0.0f, Float.MIN_VALUE, Float.NaN, random.nextFloat()));
    leaf("BigDecimal", true, () -> BigDecimal.valueOf(number(), random.nextInt(-30, 30)));
    leaf("BigInteger", true, () -> BigInteger.valueOf(number()).pow(3));
    leaf("byte[]", true, () -> BigInteger.valueOf(number()).toByteArray());
    leaf("char[]", true, () -> oneOf("", "ab").toCharArray());
    leaf("long[]", true, () -> new long[] {number(), number()});
    leaf("ZonedDateTime", true, this::zoned);
    leaf("OffsetTime", true, () -> zoned().toOffsetDateTime().toOffsetTime());
    leaf("Period", true, () -> Period.of((int) number(), -1, 0));
    leaf("Year", true, () -> Year.from(zoned()));
    leaf("YearMonth", true, () -> YearMonth.from(zoned()));
    leaf("MonthDay", true, () -> MonthDay.from(zoned()));
    leaf("Month", true, () -> zoned().getMonth());
    leaf("DayOfWeek", true, () -> zoned().getDayOfWeek());
    leaf("ZoneId", true, () -> zoned().getZone());
    leaf("URI", true, () -> URI.create(oneOf("", "urn:a:b", "../a%20b?c#d")));
    leaf("Locale", true, () -> Locale.forLanguageTag(oneOf("", "de", "en-US", "zh-Hant-TW")));
    leaf("Currency", true, () -> Currency.getInstance(oneOf("EUR", "JPY")));
    leaf("EnumSet<Colour>", true, () -> EnumSet.of(oneOf(Colour.values())));
    leaf("EnumMap<Colour, Long>", true, () -> new EnumMap<>(Map.of(Colour.GREEN, number())));
    leaf("Object", false, () -> oneOf(leaves).values.get());
    leaf(
        "Object",
        false,
        () -> oneOf(1, 1L, "a", new Dot(1), List.of(0.5), Set.of(1), Map.of(1, 2)));
    leaf("Number", false, () -> oneOf(1, 1L, 0.5, 0.5f, BigDecimal.ONE));
    leaf("CharSequence", false, () -> oneOf("a", CharBuffer.wrap("a")));
    leaf("Open", false, () -> new Dot(1));
    leaf(
        "Date",
        false,
        () -> oneOf(new Date(1), new Timestamp(1), Timestamp.from(Instant.ofEpochSecond(0, 1))));
    leaf("Locale", false, () -> Locale.of("not a language", "x"));
    leaf("YearMonth", false, () -> YearMonth.of(oneOf(-1, 10_000), 1));
    leaf("Instant", false, () -> oneOf(Instant.MIN, Instant.MAX));
    leaf("String", false, () -> "half \ud83d");
  }

  private void key(String source, Supplier<Object> values) {
    keys.add(new Drawn(source, true, values));
  }

  private void leaf(String source, boolean supported, Supplier<Object> values) {
    leaves.add(new Drawn(source, supported, values));
  }

  private long number() {
    return oneOf(0L, -1L, 5L, Long.MIN_VALUE, Long.MAX_VALUE, random.nextLong());
  }

  private Instant instant() {
    return Instant.ofEpochSecond(random.nextLong(4_000_000_000L), oneOf(0, 1, 120_000_000));
  }

  private ZonedDateTime zoned() {
    return instant().atZone(ZoneId.of(oneOf("Z", "UTC", "+05:30", "Europe/Paris")));
  }

  @SafeVarargs
  private <T> T oneOf(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /// Generates records and compiles them into `directory`. Later records may contain earlier ones.
  List<Drawn> compile(int count, Path directory) throws IOException {
    source.append("import java.net.URI; import dev.dcore.jackson.RandomTypes.*;\n");
    while (records.size() < count) {
      records.add(record("R" + records.size()));
    }
    loader = compile(source, directory);
    return records;
  }

  static ClassLoader compile(CharSequence source, Path directory) throws IOException {
    String imports =
        "import java.util.*; import java.util.concurrent.*; import java.time.*; import java.math.*;";
    Path file = Files.writeString(directory.resolve("Drawn.java"), imports + source);
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    if (ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, "-proc:none", "-parameters", "" + file)
        != 0) {
      throw new AssertionError(errors.toString(StandardCharsets.UTF_8));
    }
    return new URLClassLoader(
        new URL[] {directory.toUri().toURL()}, RandomTypes.class.getClassLoader());
  }

  private Drawn record(String name) {
    List<Drawn> fields = Stream.generate(() -> field()).limit(random.nextInt(1, 4)).toList();
    Iterator<String> names = List.of("value", "isOpen", "URL").iterator();
    source.append(
        fields.stream()
            .map(each -> each.source + " " + names.next())
            .collect(Collectors.joining(", ", "record " + name + "(", ") {}\n")));
    return new Drawn(
        name,
        fields.stream().allMatch(Drawn::supported),
        () -> create(name, fields.stream().map(each -> each.values.get()).toArray()));
  }

  private Object create(String name, Object[] fields) {
    try {
      var constructor = loader.loadClass(name).getDeclaredConstructors()[0];
      constructor.setAccessible(true);
      return constructor.newInstance(fields);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(name, e);
    }
  }

  private Drawn field() {
    return switch (random.nextInt(12)) {
      case 0 ->
          oneOf(new Drawn("long", true, this::number), new Drawn("boolean", true, () -> true));
      case 1 -> {
        Drawn content = type(1);
        yield around("Optional<%s>", content, true, () -> Optional.ofNullable(orNull(content)));
      }
      default -> {
        Drawn type = type(0);
        yield around("%s", type, true, () -> orNull(type));
      }
    };
  }

  private Object orNull(Drawn type) {
    return random.nextInt(8) == 0 ? null : type.values.get();
  }

  private static Drawn around(
      String source, Drawn inner, boolean supported, Supplier<Object> values) {
    return new Drawn(source.formatted(inner.source), supported && inner.supported, values);
  }

  private Drawn type(int depth) {
    if (depth == DEPTH_MAX || random.nextInt(5) < 2) {
      // Only the first records are nested, which bounds the size of a value.
      return records.size() > 8 && random.nextInt(6) == 0
          ? records.get(random.nextInt(8))
          : oneOf(leaves);
    }
    Drawn item = type(depth + 1);
    return switch (random.nextInt(10)) {
      case 0, 1, 2 -> collection(item);
      case 3, 4, 5 -> map(item);
      case 6 -> sorted(oneOf(keys));
      case 7 -> around("Box<%s>", item, true, () -> new Box<>(orNull(item), items(item, true)));
      case 8 ->
          around("Result<%s>", item, true, () -> oneOf(new Ok<>(orNull(item)), new Failed<>("no")));
      default -> oneOf(unreliable(item));
    };
  }

  private List<Object> items(Drawn item, boolean nulls) {
    return Stream.generate(() -> nulls ? orNull(item) : item.values.get())
        .limit(random.nextInt(4))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /// Returns items with distinct contents. A set can hold two `ArrayDeque`s with the same items,
  /// because they are compared by identity. Decoded as `Deque`s they become equal, so such a set is
  /// rejected. Arrays stay distinct.
  private List<Object> distinctItems(Drawn item) {
    Set<String> seen = new HashSet<>();
    List<Object> items = items(item, true);
    items.removeIf(each -> !item.source.endsWith("[]") && !seen.add(describe(each)));
    return items;
  }

  private Drawn collection(Drawn item) {
    return oneOf(
        around("List<%s>", item, true, () -> items(item, true)),
        around("List<? extends %s>", item, true, () -> List.copyOf(items(item, false))),
        around("Collection<%s>", item, true, () -> items(item, true)),
        around("LinkedList<%s>", item, true, () -> new LinkedList<>(items(item, true))),
        around("Deque<%s>", item, true, () -> new ArrayDeque<>(items(item, false))),
        around("ArrayDeque<%s>", item, true, () -> new ArrayDeque<>(items(item, false))),
        around("Vector<%s>", item, true, () -> new Vector<>(items(item, true))),
        around("Set<%s>", item, true, () -> new LinkedHashSet<>(distinctItems(item))),
        around("HashSet<%s>", item, true, () -> new HashSet<>(distinctItems(item))),
        around("SequencedSet<%s>", item, true, () -> new LinkedHashSet<>(distinctItems(item))),
        new Drawn("Dot[]", true, () -> new Dot[] {new Dot(1), null}));
  }

  private Drawn sorted(Drawn key) {
    return oneOf(
        around("SortedSet<%s>", key, true, () -> new TreeSet<>(items(key, false))),
        around("NavigableSet<%s>", key, true, () -> new TreeSet<>(items(key, false))));
  }

  private Drawn map(Drawn value) {
    Drawn key = oneOf(keys);
    return oneOf(
        map("Map", key, value, true, LinkedHashMap::new),
        map("HashMap", key, value, true, HashMap::new),
        map("SequencedMap", key, value, true, LinkedHashMap::new),
        map("SortedMap", key, value, true, TreeMap::new),
        map("TreeMap", key, value, true, TreeMap::new),
        map("ConcurrentMap", key, value, false, ConcurrentHashMap::new));
  }

  private Drawn map(
      String name, Drawn key, Drawn value, boolean nulls, Supplier<Map<Object, Object>> empty) {
    return around(
        name + "<" + key.source + ", %s>",
        value,
        keys.contains(key),
        () -> {
          Map<Object, Object> map = empty.get();
          items(key, false)
              .forEach(each -> map.put(each, nulls ? orNull(value) : value.values.get()));
          return map;
        });
  }

  /// Returns types for which only some values survive a round trip.
  private List<Drawn> unreliable(Drawn item) {
    return List.of(
        around("Collection<%s>", item, false, () -> new LinkedHashSet<>(items(item, true))),
        around("Iterable<%s>", item, false, () -> items(item, true)),
        around("Queue<%s>", item, false, () -> new LinkedList<>(items(item, true))),
        around("Optional<%s>", item, false, () -> Optional.ofNullable(orNull(item))),
        around("List", item, false, () -> items(item, true)),
        around("TreeSet", item, false, () -> new TreeSet<>(items(oneOf(keys), false))),
        around("Box<?>", item, false, () -> new Box<>(orNull(item), List.of())),
        around("Object[]", item, false, () -> items(item, true).toArray()),
        map("Map", oneOf(leaves), item, true, LinkedHashMap::new));
  }

  /// Returns a canonical text, such that two values are equal if and only if their texts are. The
  /// codecs' own comparison is under test, and `equals` ignores the contents of arrays and queues.
  static String describe(Object value) {
    return switch (value) {
      case null -> "null";
      case Map<?, ?> map ->
          "Map"
              + map.entrySet().stream()
                  .map(each -> describe(each.getKey()) + "=" + describe(each.getValue()))
                  .sorted()
                  .toList();
      case Set<?> set -> "Set" + set.stream().map(RandomTypes::describe).sorted().toList();
      case Collection<?> items -> "List" + items.stream().map(RandomTypes::describe).toList();
      case Optional<?> optional -> "Optional " + describe(optional.orElse(null));
      case Date date -> date.getClass() + " " + date.getTime();
      case Record record -> record.getClass().getSimpleName() + describe(fieldsOf(record));
      case Object array when array.getClass().isArray() ->
          array.getClass().getSimpleName() + describe(itemsOf(array));
      default -> value.getClass().getSimpleName() + " " + value;
    };
  }

  /// Returns a canonical text for what JSON preserves of a value, ignoring classes and item order.
  static String describeJson(Object value) {
    return switch (value) {
      case null -> "null";
      case Optional<?> optional -> describeJson(optional.orElse(null));
      case Map<?, ?> map ->
          map.entrySet().stream()
              .map(each -> textOf(each.getKey()) + "=" + describeJson(each.getValue()))
              .filter(entry -> !entry.endsWith("=null") && !entry.matches("@type=\"(Ok|Failed)\""))
              .sorted()
              .collect(Collectors.joining(", ", "{", "}"));
      case Record record -> {
        Map<String, Object> fields = new HashMap<>();
        Iterator<Object> values = fieldsOf(record).iterator();
        for (var component : record.getClass().getRecordComponents()) {
          fields.put(component.getName(), values.next());
        }
        yield describeJson(fields);
      }
      case Collection<?> items ->
          items.stream().map(RandomTypes::describeJson).sorted().toList().toString();
      case Number number when Double.isFinite(number.doubleValue()) ->
          new BigDecimal(number.toString()).stripTrailingZeros().toString();
      case byte[] bytes -> describeJson(Base64.getEncoder().encodeToString(bytes));
      case Object array when array.getClass().isArray() -> describeJson(itemsOf(array));
      default -> '"' + textOf(value) + '"';
    };
  }

  private static String textOf(Object scalar) {
    return switch (scalar) {
      case Enum<?> constant -> constant.name();
      case Locale locale -> locale.equals(Locale.ROOT) ? "" : locale.toLanguageTag();
      // Jackson's spelling of the generated locales when they are decoded as Object.
      case String text when text.equals("en_US") -> "en-US";
      case String text when text.equals("zh_TW_#Hant") -> "zh-Hant-TW";
      case String text when text.equals("not a language_X") -> "und";
      case Date date -> textOf(date.toInstant());
      case Object array when array.getClass().isArray() -> describeJson(array);
      // Jackson writes a time with its seconds, but without trailing zeros.
      case null, default ->
          String.valueOf(scalar)
              .replaceFirst("(:\\d\\d\\.12)0", "$1")
              .replaceFirst("(\\d\\d:\\d\\d):00", "$1")
              .replace("+10000-", "10000-");
    };
  }

  private static List<Object> itemsOf(Object array) {
    Object[] items = new Object[Array.getLength(array)];
    Arrays.setAll(items, i -> Array.get(array, i));
    return Arrays.asList(items);
  }

  private static List<Object> fieldsOf(Record record) {
    List<Object> fields = new ArrayList<>();
    for (var component : record.getClass().getRecordComponents()) {
      try {
        var accessor = component.getAccessor();
        accessor.setAccessible(true);
        fields.add(accessor.invoke(record));
      } catch (ReflectiveOperationException e) {
        throw new LinkageError(component.toString(), e);
      }
    }
    return fields;
  }
}
