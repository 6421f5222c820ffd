package dev.dcore.jackson;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.dcore.node.internal.base.json.Variants;
import java.time.Month;
import java.time.Year;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.StdScalarSerializer;
import tools.jackson.databind.ser.std.ToStringSerializer;
import tools.jackson.databind.ser.std.ToStringSerializerBase;

/// Configures a Jackson mapper to write the same JSON as dcore's default codec, and to tolerate
/// classes that change between versions. An application's own annotations take precedence. A
/// *variant* is a permitted subclass of a sealed type.
final class Conventions extends AnnotationIntrospectorPair {
  private static final long serialVersionUID = 1;

  private static final JsonTypeInfo.Value BY_NAME =
      JsonTypeInfo.Value.construct(
          JsonTypeInfo.Id.SIMPLE_NAME, JsonTypeInfo.As.PROPERTY, Variants.FIELD, null, false, true);

  /// The application's mapper, without these conventions.
  private final JsonMapper original;

  private Conventions(AnnotationIntrospector annotations, JsonMapper original) {
    super(annotations, AnnotationIntrospector.nopInstance());
    this.original = original;
  }

  static JsonMapper applyTo(JsonMapper mapper) {
    return DefaultSpellings.applyTo(configured(mapper));
  }

  private static JsonMapper configured(JsonMapper mapper) {
    JsonMapper.Builder copy = mapper.rebuild();
    return copy.annotationIntrospector(new Conventions(copy.annotationIntrospector(), mapper))
        .deactivateDefaultTyping()
        .addModule(
            new SimpleModule("dcore")
                .setDeserializerModifier(new VariantCheck())
                .addAbstractTypeMapping(Set.class, LinkedHashSet.class)
                .addSerializer(Month.class, ToStringSerializer.instance))
        .addModule(
            new SimpleModule("dcore-initial-values").setDeserializerModifier(new InitialValues()))
        .withConfigOverride(
            Year.class, year -> year.setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.STRING)))
        .changeDefaultPropertyInclusion(
            _ ->
                JsonInclude.Value.construct(JsonInclude.Include.ALWAYS, JsonInclude.Include.ALWAYS))
        .disable(
            DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
            DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES,
            DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
            DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
            DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
            DeserializationFeature.ACCEPT_FLOAT_AS_INT,
            DeserializationFeature.UNWRAP_ROOT_VALUE)
        .disable(SerializationFeature.INDENT_OUTPUT, SerializationFeature.WRAP_ROOT_VALUE)
        .enable(SerializationFeature.WRITE_CHAR_ARRAYS_AS_JSON_ARRAYS)
        .disable(
            EnumFeature.READ_ENUMS_USING_TO_STRING,
            EnumFeature.WRITE_ENUMS_USING_TO_STRING,
            EnumFeature.WRITE_ENUMS_TO_LOWERCASE,
            EnumFeature.WRITE_ENUMS_USING_INDEX,
            EnumFeature.WRITE_ENUM_KEYS_USING_INDEX)
        .disable(
            DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE,
            DateTimeFeature.NORMALIZE_DESERIALIZED_ZONE_ID,
            DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS,
            DateTimeFeature.WRITE_DATE_KEYS_AS_TIMESTAMPS,
            DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE,
            DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
        .disable(truncations())
        .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
        .build();
  }

  /// Returns the features that truncate times. They are looked up by name, because Jackson 3.0
  /// lacks them.
  private static DateTimeFeature[] truncations() {
    return Stream.of(DateTimeFeature.values())
        .filter(each -> each.name().startsWith("TRUNCATE_TO_MSECS"))
        .toArray(DateTimeFeature[]::new);
  }

  /// Makes a sealed type polymorphic even if it has no `@JsonTypeInfo`. Each variant is identified
  /// by its simple class name.
  @Override
  public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(
      MapperConfig<?> config, Annotated element) {
    JsonTypeInfo.Value declared = super.findPolymorphicTypeInfo(config, element);
    return declared == null && hasVariants(element) ? BY_NAME : declared;
  }

  @Override
  public @Nullable List<NamedType> findSubtypes(MapperConfig<?> config, Annotated element) {
    List<NamedType> declared = super.findSubtypes(config, element);
    return (declared == null || declared.isEmpty()) && hasVariants(element)
        ? Variants.of(element.getRawType()).values().stream().map(NamedType::new).toList()
        : declared;
  }

  /// If an annotation gives a variant a custom deserializer, wraps that deserializer so that it
  /// checks the stored type name.
  @Override
  public @Nullable Object findDeserializer(MapperConfig<?> config, Annotated element) {
    Object declared = super.findDeserializer(config, element);
    return declared instanceof Class<?> deserializerClass
            && element instanceof AnnotatedClass type
            && config instanceof DeserializationConfig readConfig
            && !Variants.sealedAbove(type.getRawType()).isEmpty()
        ? VariantCheck.wrapCustomDeserializer(deserializerClass, type, readConfig)
        : declared;
  }

  private boolean hasVariants(Annotated type) {
    return type instanceof AnnotatedClass
        && !Variants.of(type.getRawType()).isEmpty()
        && !type.hasAnnotation(JsonDeserialize.class)
        && !hasOwnFormat(type.getRawType());
  }

  /// Returns whether the application has its own JSON format for the sealed type. That is the case
  /// if both of these hold:
  ///
  /// - A Jackson module provides a deserializer for the type.
  /// - At least one variant is written in a form that cannot include a type name.
  private boolean hasOwnFormat(Class<?> sealed) {
    try {
      return !(readerOf(sealed) instanceof AbstractDeserializer)
          && !Variants.of(sealed).values().stream().allMatch(this::supportsTypeName);
    } catch (JacksonException _) {
      return false; // Jackson reports the error later, when the class is encoded or decoded.
    }
  }

  /// Returns whether the variant can be written together with its type name, and read back.
  private boolean supportsTypeName(Class<?> variant) {
    ValueSerializer<?> writer = original._serializationContext().findValueSerializer(variant);
    boolean scalar =
        writer instanceof StdScalarSerializer || writer instanceof ToStringSerializerBase;
    return overridesSerializeWithType(writer) && (!scalar || readsScalars(variant));
  }

  private ValueDeserializer<?> readerOf(Class<?> type) {
    return original
        ._deserializationContext()
        .findNonContextualValueDeserializer(original.constructType(type));
  }

  private static boolean overridesSerializeWithType(ValueSerializer<?> writer) {
    return Stream.of(writer.getClass().getMethods())
        .anyMatch(
            each ->
                each.getName().equals("serializeWithType")
                    && each.getDeclaringClass() != ValueSerializer.class);
  }

  private boolean readsScalars(Class<?> type) {
    if (readerOf(type) instanceof BeanDeserializerBase bean) {
      var creator = bean.getValueInstantiator();
      return creator.canCreateUsingDelegate()
          || creator.canCreateFromString()
          || creator.canCreateFromInt()
          || creator.canCreateFromLong();
    }
    return true;
  }

  /// Adds the Java name of a record's field as an alias. The default codec stores fields under
  /// those names, regardless of annotations and naming strategies.
  @Override
  public @Nullable List<PropertyName> findPropertyAliases(
      MapperConfig<?> config, Annotated element) {
    List<PropertyName> declared = super.findPropertyAliases(config, element);
    String name =
        element instanceof AnnotatedMember member && member.getDeclaringClass().isRecord()
            ? findImplicitPropertyName(config, member)
            : null;
    if (name == null) {
      return declared;
    }
    List<PropertyName> aliases = new ArrayList<>(declared == null ? List.of() : declared);
    aliases.add(PropertyName.construct(name));
    return aliases;
  }
}
