package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Validates the arguments of requests to [Leaderless]. Each method returns why its arguments are
/// invalid, or `Refusal.NONE` if they are valid. These checks do not depend on the replica's state.
final class Validation {
  private Validation() {}

  static Refusal object(ObjectId object) {
    String name = object.name();
    byte[] bytes = Bytes.utf8(name);
    if (name.isEmpty()
        || name.chars().anyMatch(Character::isISOControl)
        || !name.equals(new String(bytes, StandardCharsets.UTF_8))) {
      return invalid("an object's name must be valid, non-empty text without control characters");
    }
    return atMost("an object's name", bytes.length, Limits.NAME_BYTES_MAX, "bytes");
  }

  static Refusal key(ObjectId object, byte[] key) {
    if (!object.kind().keyed() && key.length > 0) {
      return invalid("only a set or a map has keys");
    }
    return atMost("a key", key.length, Limits.KEY_BYTES_MAX, "bytes");
  }

  static Refusal limit(int entries) {
    return entries < 1
        ? invalid("a page's limit must be positive")
        : atMost("a page", entries, Limits.PAGE_ENTRIES_MAX, "entries");
  }

  static Refusal ttl(ObjectId object, long millis) {
    if (millis != 0 && !object.kind().keyed()) {
      return invalid("only the entries of a set or a map can expire");
    }
    return millis < 0 || millis > Limits.TTL_MILLIS_MAX
        ? invalid("a time to live must be between 1 ms and 3650 days")
        : Refusal.NONE;
  }

  static Refusal changes(ObjectId object, List<Change> changes) {
    Refusal refusal = atMost("an update", changes.size(), Limits.CHANGES_MAX, "changes");
    for (int i = 0; i < changes.size() && refusal.isEmpty(); i++) {
      refusal = key(object, changes.get(i).key()).or(change(object, changes.get(i)));
    }
    return refusal;
  }

  private static Refusal change(ObjectId object, Change change) {
    boolean counter = object.kind() == Kind.COUNTER;
    return switch (change) {
      case Change.Put put -> value(counter, put.value());
      case Change.Replace replace -> value(counter, replace.value());
      case Change.Add _ -> counter ? Refusal.NONE : invalid("only a counter can be added to");
      case Change.Delete _, Change.Discard _ -> Refusal.NONE;
    };
  }

  private static Refusal value(boolean counter, byte[] value) {
    return counter
        ? invalid("a counter cannot be set; add to it or delete it")
        : atMost("a value", value.length, Limits.VALUE_BYTES_MAX, "bytes");
  }

  private static Refusal atMost(String what, int size, int limit, String unit) {
    return size <= limit
        ? Refusal.NONE
        : new Refusal(
            ErrorCode.LIMIT_EXCEEDED,
            what + " can have at most " + limit + " " + unit + ", not " + size);
  }

  private static Refusal invalid(String reason) {
    return new Refusal(ErrorCode.INVALID_ARGUMENT, reason);
  }
}
