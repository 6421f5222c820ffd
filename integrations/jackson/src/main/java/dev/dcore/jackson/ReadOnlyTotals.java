package dev.dcore.jackson;

import java.util.Set;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.util.TokenBuffer;

/// A deserializer that sets an object's read-only numbers again after its other properties. Such a
/// number may be a total that the other setters add to, so restoring it only once would count
/// everything twice.
final class ReadOnlyTotals extends Decorator {
  private final Set<String> names;

  ReadOnlyTotals(ValueDeserializer<?> reader, Set<String> names) {
    super(reader);
    this.names = names;
  }

  @Override
  protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
    return new ReadOnlyTotals(reader, names);
  }

  @Override
  public Object deserialize(JsonParser parser, DeserializationContext context) {
    // If Jackson has already read the type id, the parser is at a property name.
    boolean atStart = parser.hasToken(JsonToken.START_OBJECT);
    if (!atStart && !parser.hasToken(JsonToken.PROPERTY_NAME)) {
      return super.deserialize(parser, context);
    }
    TokenBuffer object = context.bufferForInputBuffering(parser);
    TokenBuffer totals = context.bufferForInputBuffering(parser);
    object.writeStartObject();
    JsonToken token = atStart ? parser.nextToken() : parser.currentToken();
    for (; token == JsonToken.PROPERTY_NAME; token = parser.nextToken()) {
      String name = parser.currentName();
      if (parser.nextToken().isScalarValue() && names.contains(name)) {
        totals.writeName(name).copyCurrentEvent(parser);
      }
      object.writeName(name).copyCurrentStructure(parser);
    }
    object.append(totals).writeEndObject();
    try (JsonParser extended = object.asParserOnFirstToken(context, parser)) {
      if (!atStart) {
        extended.nextToken();
      }
      return super.deserialize(extended, context);
    }
  }
}
