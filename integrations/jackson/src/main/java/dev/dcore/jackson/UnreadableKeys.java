package dev.dcore.jackson;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleKeyDeserializers;

/// Postpones the error for a map's unsupported key type until a key is read. Jackson would refuse
/// the whole enclosing class, but the default codec stores it while that map is empty or null.
final class UnreadableKeys extends SimpleKeyDeserializers {
  private static final long serialVersionUID = 1;

  /// The mapper without this class.
  private final JsonMapper original;

  UnreadableKeys(JsonMapper original) {
    this.original = original;
  }

  @Override
  public @Nullable KeyDeserializer findKeyDeserializer(
      JavaType type, DeserializationConfig config, BeanDescription.Supplier bean) {
    JavaType map =
        config
            .getTypeFactory()
            .constructMapType(Map.class, type, config.constructType(Object.class));
    try {
      Object _ = original.readValue("{}", map);
      return null;
    } catch (InvalidDefinitionException e) {
      String reason = e.getOriginalMessage();
      return new KeyDeserializer() {
        @Override
        public Object deserializeKey(String key, DeserializationContext context) {
          return context.reportBadDefinition(type, reason);
        }
      };
    } catch (JacksonException _) {
      return null; // The application's own deserializer of maps has refused an empty one.
    }
  }
}
