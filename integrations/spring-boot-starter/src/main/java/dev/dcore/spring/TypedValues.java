package dev.dcore.spring;

import dev.dcore.node.internal.assembly.options.StartProperties;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.util.ClassUtils;

/// Parses boolean, numeric, enum and duration properties under `dcore.*` more leniently than Spring
/// does. A value may be empty, quoted or padded with spaces, and a duration may be written like
/// `1m30s`. The application's other properties are not affected.
final class TypedValues extends AbstractBindHandler {
  private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("dcore");

  /// The target type of each property that is being bound. [#onStart] makes Spring bind the raw
  /// value, and [#onSuccess] converts it to this type.
  private final Map<ConfigurationPropertyName, Class<?>> types = new HashMap<>();

  TypedValues(BindHandler parent) {
    super(parent);
  }

  @Override
  @SuppressWarnings("unchecked") // onSuccess converts the raw value to a T.
  public <T> @Nullable Bindable<T> onStart(
      ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
    Class<?> type = target.getType().toClass();
    if (PREFIX.isAncestorOf(name)
        && (ClassUtils.isPrimitiveOrWrapper(type) || type.isEnum() || type == Duration.class)) {
      types.put(name, ClassUtils.resolvePrimitiveIfNecessary(type));
      return super.onStart(name, (Bindable<T>) Bindable.of(Object.class), context);
    }
    return super.onStart(name, target, context);
  }

  /// Converts the raw value to the property's type. Returns null for an empty value, so that the
  /// default applies.
  @Override
  public @Nullable Object onSuccess(
      ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
    Object bound = super.onSuccess(name, target, context, result);
    Class<?> type = types.remove(name);
    if (type == null || bound == null) {
      return bound;
    }
    String text = StartProperties.unquoted(bound.toString());
    if (text.isEmpty()) {
      return null;
    }
    return type == Duration.class
        ? duration(text)
        : ApplicationConversionService.getSharedInstance().convert(text, type);
  }

  static Duration duration(String text) {
    try {
      return DurationStyle.detectAndParse(text);
    } catch (IllegalArgumentException _) {
      return StartProperties.duration(text);
    }
  }
}
