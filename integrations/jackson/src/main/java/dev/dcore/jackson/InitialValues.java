package dev.dcore.jackson;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.PropertyValueBuffer;
import tools.jackson.databind.deser.std.StdValueInstantiator;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.BeanPropertyDefinition;

/// Fills in the declared initial value of each field that is missing from the JSON. Without this
/// class, Jackson would pass null or zero for such a field when it calls a constructor with
/// arguments. The initial value comes from Lombok's `@Builder.Default`, or from an instance created
/// by the no-argument constructor.
final class InitialValues extends ValueDeserializerModifier {
  private static final long serialVersionUID = 1;

  @Override
  public BeanDeserializerBuilder updateBuilder(
      DeserializationConfig config,
      BeanDescription.Supplier description,
      BeanDeserializerBuilder builder) {
    ValueInstantiator creator = builder.getValueInstantiator();
    // A module with its own instantiator, such as Kotlin's, supplies its own defaults.
    if (creator.getClass() == StdValueInstantiator.class
        && creator.canCreateFromObjectWith()
        && !description.getBeanClass().isRecord()) {
      BeanDescription bean = description.get();
      Map<String, Field> fields = new HashMap<>();
      for (BeanPropertyDefinition property : bean.findProperties()) {
        for (AnnotatedField field : bean.getClassInfo().fields()) {
          if (isBackingField(field, property) && isAlwaysWritten(config, bean, property, field)) {
            fields.put(property.getName(), field.getAnnotated());
          }
        }
      }
      builder.setValueInstantiator(
          new DefaultingInstantiator((StdValueInstantiator) creator, fields));
    }
    return builder;
  }

  private static boolean isBackingField(AnnotatedField field, BeanPropertyDefinition property) {
    String name = property.hasField() ? property.getField().getName() : property.getInternalName();
    return field.getName().equals(name) && field.getRawType() == property.getRawPrimaryType();
  }

  /// Returns whether Jackson writes the field regardless of its value. Only such a field may be
  /// filled in: if the class omits nulls or zeros, a missing field means that null or zero was
  /// stored.
  private static boolean isAlwaysWritten(
      DeserializationConfig config,
      BeanDescription bean,
      BeanPropertyDefinition property,
      AnnotatedField field) {
    AnnotationIntrospector annotations = config.getAnnotationIntrospector();
    JsonInclude.Value inclusion =
        JsonInclude.Value.mergeAll(
            annotations.findPropertyInclusion(config, bean.getClassInfo()),
            config.getDefaultInclusion(
                bean.getBeanClass(), field.getRawType(), JsonInclude.Value.empty()),
            annotations.findPropertyInclusion(config, field),
            property.couldSerialize() ? property.findInclusion() : JsonInclude.Value.empty());
    return switch (inclusion.getValueInclusion()) {
      case ALWAYS, USE_DEFAULTS -> true;
      case NON_NULL, NON_ABSENT, NON_EMPTY -> field.getRawType().isPrimitive();
      case NON_DEFAULT, CUSTOM -> false;
    };
  }

  /// An instantiator that replaces missing constructor arguments with the fields' initial values.
  private static final class DefaultingInstantiator extends StdValueInstantiator {
    /// The fields, by property name.
    private final Map<String, Field> fields;

    DefaultingInstantiator(StdValueInstantiator creator, Map<String, Field> fields) {
      super(creator);
      this.fields = fields;
    }

    @Override
    public Object createFromObjectWith(
        DeserializationContext context,
        SettableBeanProperty[] parameters,
        PropertyValueBuffer buffer) {
      Object[] arguments = buffer.getParameters(context, parameters);
      // The initial values are copied from this instance. It is not reused between calls, because
      // the values may be mutable.
      Object prototype = null;
      for (SettableBeanProperty parameter : parameters) {
        Field field = fields.get(parameter.getName());
        if (field == null
            || buffer.hasParameter(parameter)
            || parameter.getInjectableValueId() != null) {
          continue;
        }
        Object initial = builderDefault(field);
        if (initial == null) {
          prototype = prototype == null ? newPrototype() : prototype;
          initial = prototype == null ? null : valueOf(field, prototype);
        }
        if (initial != null) {
          arguments[parameter.getCreatorIndex()] = initial;
        }
      }
      return createFromObjectWith(context, arguments);
    }

    private @Nullable Object newPrototype() {
      return callOrNull(
          () -> makeAccessible(getValueClass().getDeclaredConstructor()).newInstance());
    }
  }

  private static @Nullable Object builderDefault(Field field) {
    String name = "$default$" + field.getName();
    return callOrNull(
        () -> makeAccessible(field.getDeclaringClass().getDeclaredMethod(name)).invoke(null));
  }

  private static @Nullable Object valueOf(Field field, Object owner) {
    return callOrNull(() -> makeAccessible(field).get(owner));
  }

  private static <T extends AccessibleObject> T makeAccessible(T member) {
    boolean _ = member.trySetAccessible();
    return member;
  }

  /// Runs a reflective call, and returns null if the member is missing or inaccessible. The field
  /// is then treated as having no initial value.
  private static @Nullable Object callOrNull(Callable<@Nullable Object> reflection) {
    try {
      return reflection.call();
    } catch (Exception _) {
      return null;
    }
  }
}
