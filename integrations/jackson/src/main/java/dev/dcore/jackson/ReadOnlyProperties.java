package dev.dcore.jackson;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/// Makes a mapper deserialize properties that are marked read-only. Applications use that mark to
/// keep their clients from setting a field. A stored value comes from the application itself, so
/// all its fields must be restored.
final class ReadOnlyProperties extends AnnotationIntrospectorPair {
  private static final long serialVersionUID = 1;

  private ReadOnlyProperties(AnnotationIntrospector annotations) {
    super(annotations, AnnotationIntrospector.nopInstance());
  }

  /// Returns a copy of the mapper that also deserializes read-only properties.
  static JsonMapper applyTo(JsonMapper mapper) {
    JsonMapper.Builder copy = mapper.rebuild();
    return copy.annotationIntrospector(new ReadOnlyProperties(copy.annotationIntrospector()))
        .addModule(new SimpleModule("dcore-totals").setDeserializerModifier(new TotalsLast()))
        .build();
  }

  /// Applies [ReadOnlyTotals] to the classes that need it. Jackson rejects a repeated object id or
  /// constructor argument.
  private static final class TotalsLast extends ValueDeserializerModifier {
    private static final long serialVersionUID = 1;

    @Override
    public ValueDeserializer<?> modifyDeserializer(
        DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> reader) {
      if (!(reader instanceof BeanDeserializerBase || reader instanceof Decorator)
          || bean.getBeanClass().isRecord()
          || bean.get().getObjectIdInfo() != null) {
        return reader;
      }
      JsonIgnoreProperties listed = bean.getClassInfo().getAnnotation(JsonIgnoreProperties.class);
      Set<String> names = new LinkedHashSet<>();
      for (BeanPropertyDefinition property : bean.get().findProperties()) {
        Class<?> type = property.getRawPrimaryType();
        if ((type.isPrimitive() || Number.class.isAssignableFrom(type))
            && !property.hasConstructorParameter()
            && isReadOnly(property, listed)) {
          names.add(property.getName());
        }
      }
      return names.isEmpty() ? reader : new ReadOnlyTotals(reader, names);
    }

    private static boolean isReadOnly(
        BeanPropertyDefinition property, @Nullable JsonIgnoreProperties listed) {
      Annotated mutator = property.getMutator();
      JsonProperty declared = mutator == null ? null : mutator.getAnnotation(JsonProperty.class);
      return (declared != null && declared.access() == JsonProperty.Access.READ_ONLY)
          || (listed != null && List.of(listed.value()).contains(property.getName()));
    }
  }

  @Override
  public JsonProperty.@Nullable Access findPropertyAccess(
      MapperConfig<?> config, Annotated element) {
    JsonProperty.Access declared = super.findPropertyAccess(config, element);
    return declared == JsonProperty.Access.READ_ONLY ? JsonProperty.Access.READ_WRITE : declared;
  }

  /// Makes the mapper also deserialize properties that are read-only because of
  /// `@JsonIgnoreProperties(allowGetters = true)`. Computed properties stay ignored: they have no
  /// field to restore, so Jackson would pass them to a `@JsonAnySetter`.
  @Override
  public JsonIgnoreProperties.@Nullable Value findPropertyIgnoralByName(
      MapperConfig<?> config, Annotated element) {
    JsonIgnoreProperties.Value declared = super.findPropertyIgnoralByName(config, element);
    if (declared == null || !declared.getAllowGetters()) {
      return declared;
    }
    Set<String> computed = new LinkedHashSet<>(declared.getIgnored());
    // Separators are stripped so that a JSON name like `first_name` matches the field `firstName`.
    computed.removeIf(
        name ->
            !(element instanceof AnnotatedClass)
                || hasField(element.getRawType(), name.replaceAll("[-_]", "")));
    return declared.withIgnored(computed);
  }

  private static boolean hasField(Class<?> type, String name) {
    for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
      for (Field field : owner.getDeclaredFields()) {
        if (field.getName().equalsIgnoreCase(name) && !Modifier.isStatic(field.getModifiers())) {
          return true;
        }
      }
    }
    return false;
  }
}
