package dev.dcore.spring;

import dev.dcore.jackson.JacksonCodec;
import dev.dcore.node.Codec;
import dev.dcore.node.internal.assembly.options.Misconfigured;
import dev.dcore.node.internal.assembly.options.StartProperties;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.json.JsonMapper;

/// Finds the codec that the property `dcore.codec` names. A `JsonMapper` or `Codec` bean is used
/// only if the property asks for it. Merely adding a bean must not change the codec, because stored
/// data and the application's other instances depend on the encoding.
final class Codecs {

  private Codecs() {}

  /// Returns the codec for a bean name or for `jackson`. Without a name, it is the default codec.
  static Codec named(@Nullable String property, ListableBeanFactory beans) {
    String name = property == null ? "" : StartProperties.unquoted(property);
    if (name.isEmpty()) {
      return Codec.JSON_RECORDS;
    } else if (beans.containsBean(name) && beans.isTypeMatch(name, Codec.class)) {
      return beans.getBean(name, Codec.class);
    } else if (!name.equalsIgnoreCase("jackson")) {
      throw new Misconfigured(
          "dcore.codec is "
              + name
              + ", but the beans of type Codec are "
              + List.of(beans.getBeanNamesForType(Codec.class)),
          "set dcore.codec to jackson or to the name of such a bean");
    } else if (!ClassUtils.isPresent(
        "dev.dcore.jackson.JacksonCodec", Codecs.class.getClassLoader())) {
      throw new Misconfigured(
          "dcore.codec=jackson requires a dependency that is missing", "add dcore-jackson");
    }
    return WithJackson.codec(beans);
  }

  /// Isolates the references to Jackson, so that the outer class loads even if Jackson is not on
  /// the class path.
  private static final class WithJackson {
    static Codec codec(ListableBeanFactory beans) {
      try {
        JsonMapper mapper = beans.getBeanProvider(JsonMapper.class).getIfAvailable();
        return mapper == null ? JacksonCodec.create() : JacksonCodec.of(mapper);
      } catch (NoUniqueBeanDefinitionException e) {
        throw new Misconfigured(
            "dcore.codec is jackson, but the application has several beans of type JsonMapper",
            "mark one @Primary, or set dcore.codec to a bean that JacksonCodec.of creates",
            e);
      }
    }
  }
}
