package dev.dcore.jackson;

import dev.dcore.node.Codec;
import dev.dcore.node.internal.base.json.JsonRecords;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.util.TokenBuffer;

/// Lets a Jackson mapper read values that dcore's default codec stored. Annotations can make
/// Jackson expect a different JSON form ("spelling") for enum constants, dates and unwrapped
/// records. This class accepts both forms, and prefers Jackson's.
final class DefaultSpellings extends ValueDeserializerModifier {
  private static final long serialVersionUID = 1;

  /// Used to find out how Jackson writes a value.
  private final JsonMapper writer;

  private DefaultSpellings(JsonMapper writer) {
    this.writer = writer;
  }

  static JsonMapper applyTo(JsonMapper mapper) {
    return mapper
        .rebuild()
        .addModule(
            new SimpleModule("dcore-spellings")
                .setDeserializerModifier(new DefaultSpellings(mapper))
                .setKeyDeserializers(new UnreadableKeys(mapper)))
        .addHandler(new StringFallback())
        .build();
  }

  @Override
  public ValueDeserializer<?> modifyEnumDeserializer(
      DeserializationConfig config,
      JavaType type,
      BeanDescription.Supplier bean,
      ValueDeserializer<?> reader) {
    Map<String, Object> renamed = renamed(type, each -> writer.valueToTree(each).stringValue(""));
    return renamed.isEmpty() ? reader : new JavaNames(reader, renamed);
  }

  @Override
  public KeyDeserializer modifyKeyDeserializer(
      DeserializationConfig config, JavaType type, KeyDeserializer reader) {
    Map<String, Object> renamed =
        renamed(
            type, each -> writer.valueToTree(Map.of(each, 0)).propertyNames().iterator().next());
    if (renamed.isEmpty()) {
      return reader;
    }
    return new KeyDeserializer() {
      @Override
      public Object deserializeKey(String key, DeserializationContext context) {
        Object constant = renamed.get(key);
        return constant == null ? reader.deserializeKey(key, context) : constant;
      }
    };
  }

  /// Returns the constants of an enum whose Java names Jackson would not recognize, keyed by those
  /// names.
  ///
  /// @param spelling returns the text that Jackson writes for a constant
  private static Map<String, Object> renamed(JavaType type, Function<Object, String> spelling) {
    Object[] constants = type.getRawClass().getEnumConstants();
    if (constants == null) {
      return Map.of();
    }
    Map<String, Object> renamed = new HashMap<>();
    Stream.of(constants).forEach(each -> renamed.put(((Enum<?>) each).name(), each));
    for (Object constant : constants) {
      try {
        renamed.remove(spelling.apply(constant));
      } catch (RuntimeException _) {
        // Skip this constant. A custom serializer may refuse to write a placeholder such as
        // UNKNOWN.
      }
    }
    return renamed;
  }

  @Override
  public ValueDeserializer<?> modifyDeserializer(
      DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> reader) {
    if (!bean.getBeanClass().isRecord()) {
      return reader;
    }
    List<AnnotatedField> unwrapped = new ArrayList<>();
    for (AnnotatedField field : bean.getClassInfo().fields()) {
      if (config.getAnnotationIntrospector().findUnwrappingNameTransformer(config, field) != null) {
        unwrapped.add(field);
      }
    }
    List<String> names = unwrapped.stream().map(AnnotatedField::getName).toList();
    Class<?> type = bean.getBeanClass();
    return names.isEmpty() || type.getTypeParameters().length > 0
        ? reader
        : new Lookahead(
            reader,
            true,
            (object, tokens, _) ->
                names.stream().anyMatch(name -> object.path(name).isObject())
                    ? readNestedForm(object, tokens, type, names)
                    : null);
  }

  /// Reads a record in the default codec's form, in which `@JsonUnwrapped` components are nested
  /// objects.
  ///
  /// @return null if the object is in Jackson's form, or cannot be decoded
  private @Nullable Object readNestedForm(
      JsonNode object, TokenBuffer tokens, Class<?> type, List<String> unwrapped) {
    try {
      Object value = Codec.JSON_RECORDS.decode(writer.writeValueAsBytes(tokens), type);
      // Find the property names that Jackson writes for the unwrapped components. If the object has
      // any of them, it is in Jackson's form.
      Set<String> flattenedNames = new HashSet<>(writer.valueToTree(value).propertyNames());
      Stream.of(type.getRecordComponents())
          .map(RecordComponent::getName)
          .filter(name -> !unwrapped.contains(name))
          .forEach(flattenedNames::remove);
      return flattenedNames.stream().anyMatch(object::has) ? null : value;
    } catch (IOException _) {
      return null;
    }
  }

  /// A deserializer that also accepts the Java names of enum constants.
  private static final class JavaNames extends Decorator {
    private final Map<String, Object> constants;

    JavaNames(ValueDeserializer<?> reader, Map<String, Object> constants) {
      super(reader);
      this.constants = constants;
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
      return new JavaNames(reader, constants);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context) {
      Object constant =
          parser.hasToken(JsonToken.VALUE_STRING) ? constants.get(parser.getString()) : null;
      return constant == null ? super.deserialize(parser, context) : constant;
    }
  }

  /// Falls back to the default codec for a string that Jackson cannot parse, such as an ISO date.
  private static final class StringFallback extends DeserializationProblemHandler {
    @Override
    public Object handleWeirdStringValue(
        DeserializationContext context, Class<?> type, String text, String message) {
      try {
        return JsonRecords.isText(type) ? JsonRecords.MESSAGES.decodeTree(text, type) : NOT_HANDLED;
      } catch (IOException _) {
        return NOT_HANDLED;
      }
    }
  }
}
