package dev.dcore.jackson;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.deser.std.StdDeserializer;
import tools.jackson.databind.jsontype.TypeDeserializer;

/// The base class of deserializers that wrap another deserializer, which may be the application's.
abstract class Decorator extends DelegatingDeserializer {
  Decorator(ValueDeserializer<?> reader) {
    super(reader.handledType() == null ? new Typed(reader) : reader);
  }

  /// Calls the delegate's `createContextual` directly. The inherited method would first replace the
  /// context's current type with a raw class, so the delegate would not see the type arguments.
  @Override
  public ValueDeserializer<?> createContextual(
      DeserializationContext context, @Nullable BeanProperty property) {
    ValueDeserializer<?> reader = _delegatee.createContextual(context, property);
    return reader.equals(_delegatee) ? this : newDelegatingInstance(reader);
  }

  /// Wraps a deserializer whose `handledType()` is null. Jackson requires a delegate to declare
  /// that type, but an application's deserializer rarely does.
  private static final class Typed extends StdDeserializer<Object> {
    private final ValueDeserializer<?> reader;

    Typed(ValueDeserializer<?> reader) {
      super(Object.class);
      this.reader = reader;
    }

    @Override
    public void resolve(DeserializationContext context) {
      reader.resolve(context);
    }

    @Override
    public ValueDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty property) {
      return reader.createContextual(context, property);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context) {
      return reader.deserialize(parser, context);
    }

    @Override
    public Object deserializeWithType(
        JsonParser parser, DeserializationContext context, TypeDeserializer types) {
      return reader.deserializeWithType(parser, context, types);
    }

    @Override
    public @Nullable Object getNullValue(DeserializationContext context) {
      return reader.getNullValue(context);
    }

    @Override
    public @Nullable Object getAbsentValue(DeserializationContext context) {
      return reader.getAbsentValue(context);
    }

    @Override
    public @Nullable Object getEmptyValue(DeserializationContext context) {
      return reader.getEmptyValue(context);
    }
  }
}
