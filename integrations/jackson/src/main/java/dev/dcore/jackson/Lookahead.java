package dev.dcore.jackson;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.util.TokenBuffer;

/// A deserializer that buffers a JSON object, and lets an [Inspector] check or decode it before
/// Jackson does.
final class Lookahead extends Decorator {
  @FunctionalInterface
  interface Inspector {
    /// Checks a JSON object, and optionally decodes it.
    ///
    /// @param tokens the content of `object` as raw tokens, which preserve the exact form of
    ///   numbers
    /// @return the decoded value, or null to let Jackson decode the object
    @Nullable Object inspect(JsonNode object, TokenBuffer tokens, DeserializationContext context);
  }

  private final Inspector inspector;
  private final boolean afterTypeId;

  /// Wraps the deserializer `reader`.
  ///
  /// @param afterTypeId whether to also inspect an object whose type id Jackson has already read
  Lookahead(ValueDeserializer<?> reader, boolean afterTypeId, Inspector inspector) {
    super(reader);
    this.inspector = inspector;
    this.afterTypeId = afterTypeId;
  }

  @Override
  protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
    return new Lookahead(reader, afterTypeId, inspector);
  }

  /// Inspects an object, and passes any other value to the delegate. If Jackson has already read
  /// the type id, the parser is at a property name instead of the start of the object.
  @Override
  public Object deserialize(JsonParser parser, DeserializationContext context) {
    if (!parser.hasToken(JsonToken.START_OBJECT)
        && !(afterTypeId && parser.hasToken(JsonToken.PROPERTY_NAME))) {
      return super.deserialize(parser, context);
    }
    TokenBuffer tokens = context.bufferForInputBuffering(parser).deserialize(parser, context);
    try (JsonParser first = tokens.asParserOnFirstToken(context);
        JsonParser second = tokens.asParserOnFirstToken(context, parser)) {
      Object value = inspector.inspect(context.readTree(first), tokens, context);
      return value == null ? super.deserialize(second, context) : value;
    }
  }
}
