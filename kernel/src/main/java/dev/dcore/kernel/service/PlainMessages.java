package dev.dcore.kernel.service;

import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.ArrayList;
import java.util.List;

/// Derives a service's [MessageTable] from its record types by reflection. Codes are assigned in
/// declaration order.
final class PlainMessages {
  private static final ClassValue<MessageTable<?>> TABLES =
      new ClassValue<>() {
        @Override
        protected MessageTable<?> computeValue(Class<?> baseType) {
          return build(baseType);
        }
      };

  private PlainMessages() {}

  /// Returns the message table for `baseType`, which is a record or a sealed interface of records.
  @SuppressWarnings("unchecked") // The cached table was built for this type.
  static <M> MessageTable<M> table(Class<M> baseType) {
    return (MessageTable<M>) TABLES.get(baseType);
  }

  private static <M> MessageTable<M> build(Class<M> baseType) {
    MessageTable.Builder<M> table = new MessageTable.Builder<>();
    int code = Channel.CODE_MIN;
    for (Class<? extends M> message : records(baseType)) {
      require(code < MessageTable.CODES, baseType, "has too many messages");
      add(table, code++, message);
    }
    return table.build();
  }

  private static <M, T extends M> void add(MessageTable.Builder<M> table, int code, Class<T> type) {
    table.add(code, type, RecordCodec.strict(type));
  }

  private static <M> List<Class<? extends M>> records(Class<M> baseType) {
    if (baseType.isRecord()) {
      return List.of(baseType);
    }
    require(baseType.isSealed(), baseType, "is neither a record nor a sealed interface of records");
    List<Class<? extends M>> records = new ArrayList<>();
    for (Class<?> subtype : baseType.getPermittedSubclasses()) {
      records.addAll(records(subtype.asSubclass(baseType)));
    }
    return records;
  }

  private static void require(boolean holds, Class<?> type, String problem) {
    if (!holds) {
      throw new IllegalArgumentException("as a message, " + type.getSimpleName() + " " + problem);
    }
  }
}
