package dev.dcore.jackson;

import dev.dcore.node.json.Variants;
import java.util.List;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BuilderBasedDeserializer;
import tools.jackson.databind.introspect.BeanPropertyDefinition;

/// Refuses to read one variant of a sealed type as another. Jackson looks at the name only where
/// the sealed type itself is declared.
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
      return reader; // The field is the application's own.
    }
    return new Lookahead(
        reader,
        false,
        (object, _, context) -> {
          JsonNode name = object.path(Variants.FIELD);
          return name.isString()
                  && Variants.namesAnother(name.asString(), type, fits(object, properties))
              ? context.reportInputMismatch(
                  type, "it is of type %s, not %s", name.asString(), type.getSimpleName())
              : null;
        });
  }

  private static Class<?> builtBy(BeanDescription.Supplier builder, DeserializationConfig config) {
    var names =
        config.getAnnotationIntrospector().findPOJOBuilderConfig(config, builder.getClassInfo());
    var build = builder.get().findMethod(names == null ? "build" : names.buildMethodName, null);
    return build == null ? builder.getBeanClass() : build.getRawReturnType();
  }

  /// See [Variants#namesAnother].
  private static boolean fits(JsonNode object, List<BeanPropertyDefinition> properties) {
    int known = 1; // The type's name.
    for (BeanPropertyDefinition property : properties) {
      if (object.has(property.getName()) || object.has(property.getInternalName())) {
        known++;
      } else if (property.couldDeserialize() && property.getRawPrimaryType().isPrimitive()) {
        return false;
      }
    }
    return known == object.size();
  }
}
