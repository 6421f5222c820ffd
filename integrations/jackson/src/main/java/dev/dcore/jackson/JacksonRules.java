package dev.dcore.jackson;

import dev.dcore.node.internal.base.json.Comparison;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.ClassIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.POJONode;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.impl.UnknownSerializer;
import tools.jackson.databind.util.ClassUtil;

/// The codec checks each value that it writes by reading it back and comparing the copy with the
/// original. This class tells the comparison which fields to skip, and how to compare JSON trees.
///
/// It finds the ignored fields by reading the annotations itself. Jackson's own list of ignored
/// properties also contains the read-only ones, which must be compared.
final class JacksonRules implements Comparison.Rules {
  /// A summary of the Jackson annotations on a field and its accessors.
  ///
  /// @param ignoredInside the properties of the field's value that are not serialized
  private record FieldAnnotations(
      boolean ignored, boolean backReference, Set<String> ignoredInside) {}

  private static final FieldAnnotations NONE = new FieldAnnotations(false, false, Set.of());

  private final JsonMapper mapper;
  private final SerializationConfig config;

  private final ClassValue<Map<String, FieldAnnotations>> annotationsByClass =
      new ClassValue<>() {
        @Override
        protected Map<String, FieldAnnotations> computeValue(Class<?> type) {
          return readAnnotations(type);
        }
      };

  JacksonRules(JsonMapper mapper) {
    this.mapper = mapper;
    config = mapper.serializationConfig();
  }

  /// Exempts ignored fields from the comparison. A null back reference is exempt too, because
  /// Jackson fills it in when it reads the copy.
  @Override
  public boolean exempts(Class<?> owner, String field, @Nullable Object value) {
    FieldAnnotations found = annotationsByClass.get(owner).getOrDefault(field, NONE);
    return found.ignored || (found.backReference && value == null);
  }

  @Override
  public Set<String> exemptInside(Class<?> owner, String field) {
    return annotationsByClass.get(owner).getOrDefault(field, NONE).ignoredInside;
  }

  @Override
  public boolean mapsOtherClasses() {
    return true; // Jackson supports classes that the default format does not.
  }

  @Override
  public boolean hasSerializer(Class<?> type) {
    ValueSerializer<?> writer = mapper._serializationContext().findValueSerializer(type);
    return !(writer instanceof BeanSerializerBase || writer instanceof UnknownSerializer);
  }

  /// Makes a field accessible. Falls back to Jackson's reflection, because an application's module
  /// may be open only to Jackson.
  @Override
  public boolean open(Field field) {
    if (Comparison.Rules.super.open(field)) {
      return true;
    }
    Class<?> owner = field.getDeclaringClass();
    boolean open = owner.getModule().isOpen(owner.getPackageName(), ClassUtil.class.getModule());
    if (open) {
      ClassUtil.checkAndFixAccess(field, true);
    }
    return open;
  }

  /// Converts a JSON tree node to a map, list or scalar. Returns other values unchanged.
  @Override
  public @Nullable Object plain(@Nullable Object value) {
    if (!(value instanceof JsonNode node)) {
      return value;
    }
    return switch (node.getNodeType()) {
      case NULL, MISSING -> null;
      case BOOLEAN -> node.booleanValue();
      case NUMBER ->
          node.isBigDecimal() ? node.decimalValue().stripTrailingZeros() : node.numberValue();
      case STRING -> node.stringValue();
      case BINARY -> node.binaryValue();
      case POJO -> plain(((POJONode) node).getPojo());
      case ARRAY -> new ArrayList<>(node.values());
      case OBJECT -> {
        Map<String, JsonNode> fields = new LinkedHashMap<>();
        node.forEachEntry(fields::put);
        yield fields;
      }
    };
  }

  private Map<String, FieldAnnotations> readAnnotations(Class<?> type) {
    AnnotationIntrospector annotations = config.getAnnotationIntrospector();
    ClassIntrospector classes = config.classIntrospectorInstance().forOperation(config);
    JavaType resolved = config.constructType(type);
    AnnotatedClass annotated = classes.introspectClassAnnotations(resolved);
    Map<String, String> jsonNames = new LinkedHashMap<>();
    for (var property : classes.introspectForSerialization(resolved, annotated).findProperties()) {
      jsonNames.put(property.getInternalName(), property.getName());
    }
    Map<String, FieldAnnotations> byField = new LinkedHashMap<>();
    for (AnnotatedField field : annotated.fields()) {
      String name = field.getName();
      boolean ignored =
          isExcludedByClass(annotated, name, jsonNames.getOrDefault(name, name))
              || isIgnoredType(classes.introspectClassAnnotations(field.getType()));
      boolean hasBackReference = false;
      Set<String> inside = new LinkedHashSet<>();
      for (AnnotatedMember member : membersOf(field, annotated)) {
        ignored |= annotations.hasIgnoreMarker(config, member);
        var reference = annotations.findReferenceType(config, member);
        hasBackReference |= reference != null && reference.isBackReference();
        var listed = annotations.findPropertyIgnoralByName(config, member);
        if (listed != null) {
          inside.addAll(listed.findIgnoredForSerialization());
        }
      }
      byField.put(name, new FieldAnnotations(ignored, hasBackReference, inside));
    }
    return byField;
  }

  /// Whether `@JsonIgnoreProperties` or `@JsonIncludeProperties` on the class excludes the field.
  private boolean isExcludedByClass(AnnotatedClass type, String field, String jsonName) {
    var ignorals = config.getDefaultPropertyIgnorals(type.getRawType(), type);
    Set<String> ignored = ignorals == null ? Set.of() : ignorals.findIgnoredForSerialization();
    var inclusions = config.getDefaultPropertyInclusions(type.getRawType(), type);
    Set<String> included = inclusions == null ? null : inclusions.getIncluded();
    return ignored.contains(field)
        || ignored.contains(jsonName)
        || (included != null && !included.contains(field) && !included.contains(jsonName));
  }

  private boolean isIgnoredType(AnnotatedClass type) {
    return Boolean.TRUE.equals(config.getConfigOverride(type.getRawType()).getIsIgnoredType())
        || Boolean.TRUE.equals(config.getAnnotationIntrospector().isIgnorableType(config, type));
  }

  /// Returns the field, together with the accessors and constructor parameters of the same name.
  private List<AnnotatedMember> membersOf(AnnotatedField field, AnnotatedClass owner) {
    List<AnnotatedMember> members = new ArrayList<>(List.of(field));
    String name = field.getName();
    List<String> accessors = List.of(name, "get" + name, "is" + name, "set" + name);
    for (AnnotatedMethod method : owner.memberMethods()) {
      if (accessors.stream().anyMatch(method.getName()::equalsIgnoreCase)) {
        members.add(method);
      }
    }
    for (var constructor : owner.getConstructors()) {
      for (int i = 0; i < constructor.getParameterCount(); i++) {
        AnnotatedMember parameter = constructor.getParameter(i);
        if (name.equals(
            config.getAnnotationIntrospector().findImplicitPropertyName(config, parameter))) {
          members.add(parameter);
        }
      }
    }
    return members;
  }
}
