package dev.dcore.jackson;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.json.JsonMapper;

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
        .build();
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
