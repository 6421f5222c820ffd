package dev.dcore.jackson;

import dev.dcore.node.internal.base.json.Variants;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BuilderBasedDeserializer;
import tools.jackson.databind.exc.InvalidTypeIdException;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.util.ClassUtil;

/// Refuses to read one variant (permitted subclass) of a sealed type as another variant. Jackson
/// checks the stored type name only when it is asked for the sealed type, not when it is asked for
/// a specific variant.
final class VariantCheck extends ValueDeserializerModifier {
  private static final long serialVersionUID = 1;

  @Override
  public ValueDeserializer<?> modifyDeserializer(
      DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> reader) {
    Class<?> type =
        reader instanceof BuilderBasedDeserializer ? builtBy(bean, config) : bean.getBeanClass();
    if (Variants.sealedAbove(type).isEmpty()) {
      return reader;
    }
    List<BeanPropertyDefinition> properties = bean.get().findProperties();
    if (properties.stream().anyMatch(each -> each.getName().equals(Variants.FIELD))) {
      return reader; // The class uses the type field's name for a property of its own.
    }
    return withTypeCheck(reader, type, config);
  }

  /// Adds the check to a custom deserializer that is specified in an annotation. This needs its own
  /// entry point, because Jackson does not call `modifyDeserializer` for such deserializers.
  static ValueDeserializer<?> wrapCustomDeserializer(
      Class<?> deserializerClass, AnnotatedClass variant, DeserializationConfig config) {
    var factory = config.getHandlerInstantiator();
    ValueDeserializer<?> reader =
        factory == null ? null : factory.deserializerInstance(config, variant, deserializerClass);
    if (reader == null) {
      reader =
          (ValueDeserializer<?>)
              ClassUtil.createInstance(deserializerClass, config.canOverrideAccessModifiers());
    }
    return withTypeCheck(reader, variant.getRawType(), config);
  }

  private static ValueDeserializer<?> withTypeCheck(
      ValueDeserializer<?> reader, Class<?> type, DeserializationConfig config) {
    Map<String, Class<?>> variantsByName = annotatedNames(type, config);
    return new Lookahead(
        reader,
        false,
        (object, _, context) -> {
          if (!object.path(Variants.FIELD).isString()) {
            return null;
          }
          String name = object.path(Variants.FIELD).asString();
          Class<?> storedType = variantsByName.get(name);
          boolean isOtherVariant =
              storedType == null
                  ? Variants.namesAnother(name, type)
                  : !type.isAssignableFrom(storedType);
          if (isOtherVariant) {
            String reason = "it is of type " + name + ", not " + type.getSimpleName();
            throw InvalidTypeIdException.from(
                context.getParser(), reason, context.constructType(type), name);
          }
          return null;
        });
  }

  /// Returns the variants that have an explicit name from `@JsonTypeName` or `@JsonSubTypes`, keyed
  /// by that name.
  private static Map<String, Class<?>> annotatedNames(Class<?> type, DeserializationConfig config) {
    var classes = config.classIntrospectorInstance().forOperation(config);
    Map<String, Class<?>> names = new HashMap<>();
    for (Class<?> sealed : Variants.sealedAbove(type)) {
      AnnotatedClass parent = classes.introspectClassAnnotations(config.constructType(sealed));
      for (NamedType each :
          config.getSubtypeResolver().collectAndResolveSubtypesByTypeId(config, parent)) {
        if (each.hasName()) {
          names.putIfAbsent(each.getName(), each.getType());
        }
      }
    }
    return names;
  }

  /// Returns the class of the objects that a builder creates.
  private static Class<?> builtBy(BeanDescription.Supplier builder, DeserializationConfig config) {
    var names =
        config.getAnnotationIntrospector().findPOJOBuilderConfig(config, builder.getClassInfo());
    var build = builder.get().findMethod(names == null ? "build" : names.buildMethodName, null);
    return build == null ? builder.getBeanClass() : build.getRawReturnType();
  }
}
