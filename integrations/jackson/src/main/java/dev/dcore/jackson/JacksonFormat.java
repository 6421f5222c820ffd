package dev.dcore.jackson;

import dev.dcore.node.Codec;
import dev.dcore.node.internal.base.json.CheckedFormat;
import dev.dcore.node.internal.base.json.Variants;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.InvalidTypeIdException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.ValueInstantiationException;
import tools.jackson.databind.json.JsonMapper;

/// The codec behind [JacksonCodec].
final class JacksonFormat extends CheckedFormat implements Codec {
  /// Maximum number of field names in the path of an error message. The full path has hundreds of
  /// names if a value contains itself.
  private static final int PATH_NAMES_MAX = 8;

  private final JsonMapper mapper;

  /// A fallback mapper that skips read-only properties. It is tried if [#mapper] fails, because a
  /// stored read-only property cannot always be deserialized.
  private final JsonMapper fallbackMapper;

  private final JacksonRules rules;

  /// The generic type that was passed to [#forType], such as `List<Order>`, or null. It replaces
  /// the raw class (`List.class`) when a value is encoded or decoded.
  private final @Nullable JavaType generic;

  private final Codec defaultCodec;

  JacksonFormat(JsonMapper mapper) {
    this.generic = null;
    this.defaultCodec = JSON_RECORDS;
    this.mapper = ReadOnlyProperties.applyTo(ExactDates.applyTo(mapper));
    this.fallbackMapper = mapper;
    this.rules = new JacksonRules(mapper);
  }

  /// Creates a codec for a generic type. It shares the mappers of `raw`, which are slow to build.
  private JacksonFormat(JacksonFormat raw, Type generic) {
    this.generic = raw.mapper.constructType(generic);
    this.defaultCodec = JSON_RECORDS.forType(generic);
    this.mapper = raw.mapper;
    this.fallbackMapper = raw.fallbackMapper;
    this.rules = raw.rules;
  }

  @Override
  public Codec forType(Type type) {
    return new JacksonFormat(this, type);
  }

  private boolean isGeneric(Class<?> type) {
    return generic != null && generic.hasRawClass(type);
  }

  @Override
  protected byte[] write(@Nullable Object value, Class<?> type) throws IOException {
    try {
      if (isGeneric(type)) {
        return mapper.writerFor(generic).writeValueAsBytes(value);
      }
      return Variants.of(type).isEmpty()
          ? mapper.writeValueAsBytes(value)
          : mapper.writerFor(type).writeValueAsBytes(value);
    } catch (JacksonException e) {
      throw new IOException(inField(e, firstLine(e) + remedy(e)), e);
    } catch (StackOverflowError e) {
      throw new IOException("it is nested too deeply, or contains itself", e);
    }
  }

  @Override
  public <T> T decode(byte[] bytes, Class<T> type) throws IOException {
    try {
      return read(mapper, bytes, type);
    } catch (JacksonException e) {
      T legacyValue = tryDefaultCodec(bytes, type);
      try {
        return legacyValue != null ? legacyValue : read(fallbackMapper, bytes, type);
      } catch (JacksonException _) {
        throw new IOException(inField(e, whyUnreadable(e) + remedy(e))); // The cause quotes values.
      }
    }
  }

  private <T> T read(JsonMapper reader, byte[] bytes, Class<T> type) {
    return isGeneric(type) ? reader.readValue(bytes, generic) : reader.readValue(bytes, type);
  }

  /// Tries to decode with the default codec, and returns null on failure. This handles a value that
  /// was stored before its class got a custom Jackson format. The default codec skips unknown
  /// fields, so its result is trusted only if it encodes back to the same bytes.
  private <T> @Nullable T tryDefaultCodec(byte[] bytes, Class<T> type) {
    try {
      T value = defaultCodec.decode(bytes, type);
      boolean roundTrips =
          value != null
              && (Arrays.equals(bytes, defaultCodec.encode(value, type))
                  || Arrays.equals(bytes, defaultCodec.encode(value)));
      return roundTrips ? value : null;
    } catch (IOException _) {
      return null;
    }
  }

  @Override
  protected JacksonRules rules() {
    return rules;
  }

  /// Builds a one-line error that starts with the field. Jackson's own message has several lines,
  /// and names the field last.
  private static String inField(JacksonException e, String reason) {
    String path =
        e.getPath().stream()
            .filter(step -> !(step.from() instanceof Map)) // The keys of a map are data.
            .map(JacksonException.Reference::getPropertyName)
            .filter(Objects::nonNull)
            .limit(PATH_NAMES_MAX)
            .collect(Collectors.joining("."));
    return path.isEmpty() ? reason : path + ": " + reason;
  }

  /// Says why a value cannot be read, without the value, which most of Jackson's messages quote.
  private static String whyUnreadable(JacksonException e) {
    return switch (e) {
      case InvalidDefinitionException _ -> firstLine(e).replaceFirst(" value \\(.*", " value");
      case InvalidTypeIdException _, ValueInstantiationException _, StreamConstraintsException _ ->
          firstLine(e);
      case MismatchedInputException wrong when wrong.getTargetType() != null ->
          "it is not a valid " + wrong.getTargetType().getSimpleName();
      case InputCoercionException wrong ->
          "it is not a valid " + wrong.getTargetType().getSimpleName();
      case StreamReadException _ -> "it is not valid JSON";
      default ->
          "reading it failed with "
              + Objects.requireNonNullElse(e.getCause(), e).getClass().getSimpleName();
    };
  }

  private static String firstLine(JacksonException e) {
    return String.valueOf(e.getOriginalMessage()).lines().findFirst().orElse("");
  }

  private static String remedy(JacksonException e) {
    if (e instanceof StreamConstraintsException && e.getPath().size() > PATH_NAMES_MAX) {
      return "; if it contains itself, use @JsonManagedReference and @JsonBackReference";
    } else if (e instanceof InvalidDefinitionException invalid
        && invalid.getType() != null
        && e.processor() instanceof JsonParser) {
      return invalid.getType().isAbstract()
          ? "; seal the type, or give it @JsonTypeInfo"
          : "; a class needs a constructor without arguments, @JsonCreator, or @Jacksonized";
    }
    return ""; // No remedy to suggest.
  }
}
