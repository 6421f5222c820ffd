package dev.dcore.node.internal.base.json;

import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.kernel.internal.base.TypedSpan;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.base.json.Shape.Part;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Currency;
import java.util.IllformedLocaleException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes users' messages and settings as JSON. Encoded values are stored durably, so
/// the format must never change.
///
/// A record's fields are named after its components, and dates and times are ISO 8601 strings.
/// Reading is strict: a value of the wrong type is rejected rather than read as 0 or null. A
/// missing field reads as null, 0 or false. An error names the field and the type, never the value.
public final class JsonRecords implements Dialect {
  /// The variant for messages. It accepts null for a value of any type.
  public static final JsonRecords MESSAGES = new JsonRecords(true);

  /// The variant for settings, which people write by hand. It rejects null as a likely mistake,
  /// except for an empty `Optional`.
  public static final JsonRecords SETTINGS = new JsonRecords(false);

  /// The parser's limits. Jackson enforces them only when reading, so this class also checks them
  /// when writing. Strings are limited only by the size of their message.
  private static final StreamReadConstraints LIMITS =
      StreamReadConstraints.defaults().rebuild().maxStringLength(Integer.MAX_VALUE).build();

  /// Parses decimals exactly, so that they are not rounded to a `double` before the field's type is
  /// known.
  public static final JSON EXACT =
      JSON.builder(new JsonFactoryBuilder().streamReadConstraints(LIMITS).build())
          .build()
          .with(JSON.Feature.USE_BIG_DECIMAL_FOR_FLOATS)
          .with(JSON.Feature.WRITE_NULL_PROPERTIES)
          .without(JSON.Feature.USE_DEFERRED_MAPS);

  /// A sentinel for `-0.0`, compared by identity. It is needed because `BigDecimal` has no negative
  /// zero.
  private static final BigDecimal NEGATIVE_ZERO = new BigDecimal("0.0");

  /// The floating-point values that are written as JSON strings.
  private static final List<String> NON_FINITE = List.of("NaN", "Infinity", "-Infinity");

  /// The types that are written as strings, each with its parser.
  private static final Map<Class<?>, Function<String, Object>> STRING_PARSERS =
      Map.ofEntries(
          Map.entry(UUID.class, UUID::fromString),
          Map.entry(URI.class, URI::create),
          Map.entry(Locale.class, JsonRecords::locale),
          Map.entry(Currency.class, Currency::getInstance),
          Map.entry(ZoneId.class, ZoneId::of),
          Map.entry(ZoneOffset.class, ZoneOffset::of),
          Map.entry(
              Duration.class,
              text -> TypedSpan.duration(text).orElseGet(() -> Duration.parse(text))),
          Map.entry(Period.class, Period::parse),
          Map.entry(Instant.class, Instant::parse),
          Map.entry(LocalDate.class, LocalDate::parse),
          Map.entry(LocalTime.class, LocalTime::parse),
          Map.entry(LocalDateTime.class, LocalDateTime::parse),
          Map.entry(OffsetTime.class, OffsetTime::parse),
          Map.entry(OffsetDateTime.class, OffsetDateTime::parse),
          Map.entry(ZonedDateTime.class, ZonedDateTime::parse),
          Map.entry(Year.class, Year::parse),
          Map.entry(YearMonth.class, YearMonth::parse),
          Map.entry(MonthDay.class, MonthDay::parse));

  private final Mapper mapper = new Mapper(this);
  private final boolean acceptsNull;

  private JsonRecords(boolean acceptsNull) {
    this.acceptsNull = acceptsNull;
  }

  /// Whether values of this type are JSON strings.
  public static boolean isText(Class<?> type) {
    return STRING_PARSERS.containsKey(type) || ZoneId.class.isAssignableFrom(type);
  }

  /// Writes a value without a declared type, so no record gets a type tag.
  public byte[] encode(@Nullable Object value) throws IOException {
    return encode(value, null);
  }

  public byte[] encode(@Nullable Object value, @Nullable Type type) throws IOException {
    try {
      return EXACT.asBytes(type == null ? mapper.write(value) : mapper.write(value, type));
    } catch (StackOverflowError e) {
      throw new IOException("it is nested too deeply, or contains itself", e);
    }
  }

  /// Decodes a message. The result is null if the message is the response of a handler that
  /// returned null.
  public <T> T decode(byte[] bytes, Class<T> type) throws IOException {
    return decodeAs(bytes, type);
  }

  /// Reads a message of a type that may be generic.
  @SuppressWarnings({"unchecked", "NullAway", "TypeParameterUnusedInFormals"}) // T matches `type`.
  public <T> T decodeAs(byte[] bytes, Type type) throws IOException {
    try (JsonParser parser = new SignedZeros(EXACT.createParser(bytes))) {
      return (T) mapper.read(parse(parser), Declared.of(type));
    } catch (JsonProcessingException e) {
      // The parser's message quotes the text, so it is not even the cause.
      JsonLocation at = e.getLocation();
      throw new IOException(
          at == null
              ? "it exceeds a limit of the JSON parser"
              : "it is not valid JSON, at line " + at.getLineNr() + ", column " + at.getColumnNr());
    }
  }

  /// Parses untrusted JSON with [#EXACT], which by itself can throw an unchecked exception.
  ///
  /// @param source a string, bytes or a `JsonParser`
  public static @Nullable Object parse(Object source) throws IOException {
    try {
      return EXACT.anyFrom(source);
    } catch (NumberFormatException _) {
      throw new IOException("it has a number whose exponent is too large");
    }
  }

  /// Converts JSON that has already been parsed into a value of the given type.
  ///
  /// @param json the maps, lists and scalars that [#EXACT] has produced
  public <T> T decodeTree(@Nullable Object json, Class<T> type) throws IOException {
    return mapper.read(json, type);
  }

  @Override
  public Shape shape(Class<?> record) {
    return Shape.plain(record);
  }

  @Override
  public boolean namesItems() {
    return true; // An error says that an item or a key is at fault.
  }

  @Override
  public boolean keepsNullEntries() {
    return acceptsNull;
  }

  @Override
  public boolean readsBytesFromLists() {
    return true; // A list of numbers is accepted as a byte array.
  }

  @Override
  public IOException failure(String prefix, Exception cause) {
    return new IOException(
        prefix + ": " + (cause.getCause() == null ? cause : cause.getCause()), cause);
  }

  // --------------------------------------------------------------------------------------- writing

  @Override
  public Map<String, @Nullable Object> newObject() {
    return new LinkedHashMap<>();
  }

  @Override
  public boolean omits(Part part, @Nullable Object value) {
    return value == null;
  }

  @Override
  public Object write(Object scalar, String where) throws IOException {
    if (scalar instanceof BigInteger || scalar instanceof BigDecimal) {
      long digits = scalar.toString().chars().filter(Character::isDigit).count();
      if (digits > LIMITS.getMaxNumberLength()) {
        throw tooLong(where);
      }
    }
    if (scalar instanceof Number || scalar instanceof byte[]) {
      return scalar;
    } else if (scalar instanceof Enum<?> constant) {
      return constant.name();
    } else if (scalar instanceof CharSequence
        || scalar instanceof Character
        || isText(scalar.getClass())) {
      return textOf(scalar, where);
    }
    throw unsupportedType(scalar, where, "a string, a number or a record");
  }

  private static String textOf(Object scalar, String where) throws IOException {
    if (!(scalar instanceof Locale locale) || locale.equals(Locale.ROOT)) {
      return scalar.toString();
    } else if (!Locale.forLanguageTag(locale.toLanguageTag()).equals(locale)) {
      throw new IOException(where + " is a locale that has no language tag");
    }
    return locale.toLanguageTag();
  }

  @Override
  public String writeKey(@Nullable Object key, String where) throws IOException {
    String text =
        switch (key) {
          case Enum<?> constant -> constant.name();
          case String _, Number _, Boolean _, Character _ -> String.valueOf(key);
          case Object other when isText(other.getClass()) -> textOf(other, "a key of " + where);
          case null, default ->
              throw unsupportedType(key, "a key of " + where, "a string or a number");
        };
    try {
      if (Texts.utf8(text).length > LIMITS.getMaxNameLength()) {
        throw tooLong("a key of " + where);
      }
    } catch (IllegalArgumentException e) {
      // The key is not valid Unicode. Jackson would write it, but could not parse it again.
      throw new IOException("a key of " + where + " is invalid: " + e.getMessage(), e);
    }
    return text;
  }

  private static IOException tooLong(String where) {
    return new IOException(
        "%s is too long: the limit is %d digits for a number and %d bytes for a key"
            .formatted(where, LIMITS.getMaxNumberLength(), LIMITS.getMaxNameLength()));
  }

  private static IOException unsupportedType(
      @Nullable Object value, String where, String supported) {
    String type = value == null ? "null" : "of type " + value.getClass().getName();
    return new IOException(where + " is " + type + "; use " + supported + ", or the Jackson codec");
  }

  // --------------------------------------------------------------------------------------- reading

  @Override
  public @Nullable Object absent(Part part, boolean present) throws IOException {
    return present ? read(null, part.type, part.name) : zero(part.type);
  }

  private static @Nullable Object zero(Class<?> type) {
    return type.isPrimitive() ? Array.get(Array.newInstance(type, 1), 0) : null;
  }

  @Override
  public @Nullable Object read(@Nullable Object json, Class<?> type, String where)
      throws IOException {
    if (json == null && !acceptsNull) {
      throw new IOException(where + " is null: give it a value");
    } else if (json == null || type == Void.class) {
      return zero(type);
    } else if (type.isInstance(json)) {
      return type == String.class || type == BigDecimal.class ? json : plain(json);
    } else if (json instanceof Number number) {
      return number(number, type, where);
    } else if (json instanceof Boolean && type == boolean.class) {
      return json;
    } else if (json instanceof String text) {
      return text(text, type, where);
    }
    throw typeMismatch(json, type, where);
  }

  /// Converts decimals to `double`, for values without a declared type.
  private static @Nullable Object plain(@Nullable Object json) {
    return switch (json) {
      case BigDecimal decimal -> restoreNegativeZero(decimal).doubleValue();
      case List<?> items -> {
        List<@Nullable Object> plain = new ArrayList<>(items.size());
        items.forEach(item -> plain.add(plain(item)));
        yield plain;
      }
      case Map<?, ?> fields -> {
        Map<Object, @Nullable Object> plain = new LinkedHashMap<>();
        fields.forEach((name, value) -> plain.put(name, plain(value)));
        yield plain;
      }
      case null, default -> json;
    };
  }

  private static Object number(Number number, Class<?> type, String where) throws IOException {
    try {
      BigDecimal exact = new BigDecimal(number.toString());
      if (type == double.class || type == Double.class) {
        return restoreNegativeZero(number).doubleValue();
      } else if (type == float.class || type == Float.class) {
        return restoreNegativeZero(number).floatValue();
      } else if (type == long.class || type == Long.class) {
        return exact.longValueExact();
      } else if (type == int.class || type == Integer.class) {
        return exact.intValueExact();
      } else if (type == short.class || type == Short.class) {
        return exact.shortValueExact();
      } else if (type == byte.class || type == Byte.class) {
        return exact.byteValueExact();
      } else if (type == BigDecimal.class) {
        return exact;
      } else if (type == BigInteger.class && !(number instanceof BigDecimal)) {
        return exact.toBigIntegerExact();
      }
    } catch (ArithmeticException _) {
      throw typeMismatch(number, type, where);
    }
    throw typeMismatch(number, type, where);
  }

  private static Object text(String text, Class<?> type, String where) throws IOException {
    Function<String, Object> parser = STRING_PARSERS.get(type);
    try {
      if (type == byte[].class) {
        return Base64.getDecoder().decode(text);
      } else if (parser != null) {
        return parser.apply(text);
      } else if (NON_FINITE.contains(text) && (type == double.class || type == Double.class)) {
        return Double.valueOf(text);
      } else if (NON_FINITE.contains(text) && (type == float.class || type == Float.class)) {
        return Float.valueOf(text);
      }
    } catch (IllegalArgumentException
        | ArithmeticException
        | DateTimeException
        | IllformedLocaleException _) {
      throw typeMismatch(text, type, where);
    }
    if (type.isEnum()) {
      for (Object constant : type.getEnumConstants()) {
        if (((Enum<?>) constant).name().equals(text)) {
          return constant;
        }
      }
    } else if ((type == char.class || type == Character.class) && text.length() == 1) {
      return text.charAt(0);
    }
    throw typeMismatch(text, type, where);
  }

  /// Parses a locale. An empty string means the root locale, as in Jackson.
  private static Locale locale(String text) {
    String tag = text.contains("_") ? languageTag(text) : text;
    return tag.isEmpty() ? Locale.ROOT : new Locale.Builder().setLanguageTag(tag).build();
  }

  /// Converts the format of [Locale#toString], which Jackson uses for map keys, to a language tag:
  /// `zh_TW_#Hant` becomes `zh-Hant-TW`.
  private static String languageTag(String key) {
    return key.replaceFirst("^_", "und_")
        .replaceFirst("^([a-z]+)(_.*)#([A-Z][a-z]{3})", "$1_$3$2")
        .replaceAll("[_#]+", "-")
        .replaceFirst("-$", "");
  }

  private static IOException typeMismatch(Object json, Class<?> type, String where) {
    String kind =
        switch (json) {
          case Map<?, ?> _ -> "an object";
          case List<?> _ -> "a list";
          case String _ -> "a string";
          case Boolean _ -> "a boolean";
          default -> "a number";
        };
    return new IOException(
        where + " is " + kind + ", which is not a valid " + type.getSimpleName());
  }

  private static final class SignedZeros extends JsonParserDelegate {
    SignedZeros(JsonParser parser) {
      super(parser);
    }

    @Override
    public BigDecimal getDecimalValue() throws IOException {
      BigDecimal value = super.getDecimalValue();
      return value.signum() == 0 && getText().equals("-0.0") ? NEGATIVE_ZERO : value;
    }
  }

  @SuppressWarnings("ReferenceEquality") // See NEGATIVE_ZERO.
  private static Number restoreNegativeZero(Number number) {
    return number == NEGATIVE_ZERO ? Double.valueOf(-0.0) : number;
  }
}
