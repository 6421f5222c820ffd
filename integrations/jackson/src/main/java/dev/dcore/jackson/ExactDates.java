package dev.dcore.jackson;

import java.text.DateFormat;
import java.text.ParsePosition;
import java.util.Calendar;
import java.util.Date;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.JavaUtilCalendarSerializer;
import tools.jackson.databind.ser.jdk.JavaUtilDateSerializer;
import tools.jackson.databind.ser.std.StdScalarSerializer;
import tools.jackson.databind.util.StdDateFormat;

/// Writes a `Date` or `Calendar` as epoch milliseconds if the mapper's date format would lose
/// precision. The fallback is a number because every mapper can read it. ISO 8601 text would be
/// rejected by a mapper with a custom date format.
@SuppressWarnings("JavaUtilDate") // Users declare such fields.
final class ExactDates extends StdScalarSerializer<Object> {
  private final ValueSerializer<?> standard;

  private ExactDates(ValueSerializer<?> standard) {
    super(Object.class);
    this.standard = standard;
  }

  /// Returns a copy of `mapper` that uses this serializer, or `mapper` itself if it has Jackson's
  /// standard date format.
  static JsonMapper applyTo(JsonMapper mapper) {
    return mapper.serializationConfig().getDateFormat() instanceof StdDateFormat
        ? mapper
        : mapper
            .rebuild()
            .addModule(new SimpleModule("dcore-dates").setSerializerModifier(new Replacement()))
            .build();
  }

  /// A field's own `@JsonFormat` takes precedence.
  @Override
  public ValueSerializer<?> createContextual(
      SerializationContext context, @Nullable BeanProperty property) {
    ValueSerializer<?> contextual = standard.createContextual(context, property);
    return contextual.equals(standard) ? this : contextual;
  }

  @Override
  public void serialize(Object value, JsonGenerator json, SerializationContext context) {
    Date date = value instanceof Calendar calendar ? calendar.getTime() : (Date) value;
    DateFormat format = (DateFormat) context.getConfig().getDateFormat().clone();
    String text = format.format(date);
    Date parsed = format.parse(text, new ParsePosition(0));
    if (parsed != null && parsed.getTime() == date.getTime()) {
      json.writeString(text);
    } else {
      json.writeNumber(date.getTime());
    }
  }

  private static final class Replacement extends ValueSerializerModifier {
    private static final long serialVersionUID = 1;

    @Override
    public ValueSerializer<?> modifySerializer(
        SerializationConfig config, BeanDescription.Supplier type, ValueSerializer<?> serializer) {
      return serializer.getClass() == JavaUtilDateSerializer.class
              || serializer.getClass() == JavaUtilCalendarSerializer.class
          ? new ExactDates(serializer)
          : serializer;
    }
  }
}
