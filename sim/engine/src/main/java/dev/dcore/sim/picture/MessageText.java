package dev.dcore.sim.picture;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.transport.Address;
import dev.dcore.sim.base.Openings;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Formats a protocol message like a trace event: `Voted term=7 granted=true`. Empty fields are
/// omitted, and byte arrays and long lists show only their length.
final class MessageText {
  /// Maximum length of a list whose elements are printed.
  private static final int LIST_ITEMS_MAX = 4;

  /// Caches the accessors of each record class.
  private static final ClassValue<List<Method>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
          return List.of(type.getRecordComponents()).stream()
              .map(RecordComponent::getAccessor)
              .peek(Openings::access)
              .toList();
        }
      };

  private MessageText() {}

  static String of(Object message) {
    String fields =
        message instanceof Record asRecord ? fields(asRecord) : ShownText.inline("" + message);
    return (message.getClass().getSimpleName() + " " + fields).strip();
  }

  private static String fields(Record message) {
    StringBuilder text = new StringBuilder();
    for (Method field : FIELDS.get(message.getClass())) {
      String value = value(field, message);
      if (!value.isEmpty()) {
        text.append(text.isEmpty() ? "" : " ").append(field.getName()).append('=').append(value);
      }
    }
    return text.toString();
  }

  private static String value(Method field, Record message) {
    try {
      return value(field.invoke(message));
    } catch (ReflectiveOperationException e) {
      return "?";
    }
  }

  private static String value(Object value) {
    return switch (value) {
      case null -> "";
      case byte[] bytes when bytes.length == 0 -> "";
      case byte[] bytes -> bytes.length + " bytes";
      case Optional<?> maybe -> maybe.map(MessageText::value).orElse("");
      case List<?> list when list.isEmpty() -> "";
      case List<?> list when list.size() > LIST_ITEMS_MAX -> list.size() + " items";
      case List<?> list -> String.join(", ", list.stream().map(MessageText::value).toList());
      case NodeId id when id.equals(NodeId.NONE) -> "";
      case NodeId _, Address _ -> value.toString();
      case Record asRecord -> {
        String fields = fields(asRecord);
        yield fields.isEmpty() ? "" : '(' + fields + ')';
      }
      case Double number -> String.format(Locale.ROOT, "%.3f", number);
      case String text when text.isEmpty() -> "";
      case String text -> ShownText.among(' ', ShownText.inline(text));
      default -> ShownText.inline(value.toString());
    };
  }
}
