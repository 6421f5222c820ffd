package dev.dcore.checks.etcd;

import com.google.protobuf.Message;
import java.util.List;
import java.util.function.Consumer;

/// Edits protobuf messages of any type.
final class Messages {
  private Messages() {}

  /// Applies the edit to the message and to every message inside it.
  @SuppressWarnings("unchecked") // A message's builder builds its own type.
  static <M extends Message> M rewritten(M message, Consumer<Message.Builder> edit) {
    Message.Builder builder = message.toBuilder();
    message
        .getAllFields()
        .forEach(
            (field, value) -> {
              if (value instanceof Message inner) {
                builder.setField(field, rewritten(inner, edit));
              } else if (value instanceof List<?> all && all.getFirst() instanceof Message) {
                builder.setField(
                    field, all.stream().map(each -> rewritten((Message) each, edit)).toList());
              }
            });
    edit.accept(builder);
    return (M) builder.build();
  }
}
