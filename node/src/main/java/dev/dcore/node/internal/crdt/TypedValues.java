package dev.dcore.node.internal.crdt;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.evolution.Reencoding;
import dev.dcore.node.internal.base.evolution.UnknownFields;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Converts the values of a [ReplicatedObject] to and from a user's class. Thread-safe.
///
/// A value written by a newer version of the class may have fields that this version lacks
/// ([UnknownFields]). Reads remember such values, so that the next write of the same key can
/// preserve those fields.
record TypedValues<V>(ReplicatedObject object, Class<V> type) {
  // --------------------------------------------------------------------------------------- reading

  /// Returns the most recently written of the item's concurrent values.
  Optional<V> latest(Item item) throws DcoreException {
    return all(item).stream().findFirst();
  }

  List<V> all(Item item) throws DcoreException {
    List<V> decoded = decodeAll(item.key(), item.values());
    onRead(item.key(), item.values());
    return decoded;
  }

  private void onRead(String key, List<byte[]> values) {
    if (values.stream().anyMatch(this::hasUnknownFields)) {
      object.session().lastReads().remember(object.id(), key, type, values);
    } else {
      object.session().lastReads().forget(object.id(), key);
    }
  }

  private boolean hasUnknownFields(byte[] value) {
    return object.session().keepsUnknownFields()
        && type != byte[].class
        && type != String.class
        && UnknownFields.areIn(value, reencoding());
  }

  private List<V> decodeAll(String key, List<byte[]> values) throws DcoreException {
    List<V> decoded = new ArrayList<>(values.size());
    for (byte[] each : values) {
      decoded.add(decode(key, each));
    }
    return List.copyOf(decoded);
  }

  V decode(String key, byte[] value) throws DcoreException {
    try {
      // Decode a copy, because a merge function may modify the array, and an earlier caller may
      // still be using it.
      V decoded = object.session().payloads().decode(value.clone(), type);
      return Objects.requireNonNull(decoded, "the decoded value is null");
    } catch (IOException | RuntimeException e) {
      throw unreadable(key, e);
    }
  }

  DcoreException unreadable(String key, Exception cause) {
    return new DcoreException(
        ErrorCode.FAILED_PRECONDITION,
        "%s cannot be read as %s: %s"
            .formatted(describe(key), type.getSimpleName(), Failures.lineOf(cause)),
        cause);
  }

  // --------------------------------------------------------------------------------------- writing

  CompletableFuture<Void> put(String key, V value, Consistency level) {
    try {
      return object.write(List.of(buildPut(key, value)), level);
    } catch (DcoreException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Builds a put without submitting it. The new value inherits any unknown fields from the value
  /// that this program last read for the key.
  Change buildPut(String key, V value) throws DcoreException {
    byte[] encodedKey = ReplicatedObject.encodeKey(key);
    List<byte[]> oldValues = object.session().lastReads().values(object.id(), key, type);
    byte[] encoded = encodeReplacement(key, oldValues, value);
    onRead(key, oldValues.isEmpty() ? oldValues : List.of(encoded));
    return new Change.Put(encodedKey, encoded);
  }

  /// Replaces the key's concurrent values with the result of the merge function.
  V merge(String key, Function<List<V>, V> merge, Consistency level)
      throws DcoreException, InterruptedException {
    Merges.Step step =
        (values, _) -> List.of(encodeReplacement(key, values, merge.apply(decodeAll(key, values))));
    byte[] encoded = object.merge(key, step, level);
    onRead(key, List.of(encoded));
    return decode(key, encoded);
  }

  /// Encodes a value that replaces `oldValues`. Their unknown fields are copied into the result,
  /// unless the session is set to discard unknown fields.
  private byte[] encodeReplacement(String key, List<byte[]> oldValues, V value)
      throws DcoreException {
    byte[] encoded = object.encode(value, type);
    try {
      return ReplicatedObject.requireValueFits(
          object.session().keepsUnknownFields()
              ? UnknownFields.carry(oldValues, encoded, reencoding())
              : encoded);
    } catch (UnknownFields.WouldBeLost e) {
      throw unwritableError(key, e);
    }
  }

  /// Returns those states of a custom CRDT that have unknown fields, and that this program
  /// therefore cannot decode completely. An update must store these states alongside its result, or
  /// the fields would be lost.
  List<byte[]> statesWithUnknownFields(String key, List<byte[]> states) throws DcoreException {
    List<byte[]> incompleteStates = states.stream().filter(this::hasUnknownFields).toList();
    try {
      for (byte[] state : incompleteStates) {
        UnknownFields.requireNoSubstitute(state, reencoding());
      }
    } catch (UnknownFields.WouldBeLost e) {
      throw unwritableError(key, e);
    }
    return incompleteStates;
  }

  private DcoreException unwritableError(String key, UnknownFields.WouldBeLost e) {
    return new DcoreException(
        ErrorCode.FAILED_PRECONDITION,
        "%s cannot be written as %s, because %s: upgrade this program, or write through discardingUnknownFields()"
            .formatted(describe(key), type.getSimpleName(), e.getMessage()),
        e);
  }

  Reencoding reencoding() {
    return object.session().payloads().reencoding(type);
  }

  private String describe(String key) {
    String owner = CrdtNames.describe(object.id());
    return object.id().kind().keyed()
        ? "the key \"" + key + "\" of " + owner
        : "a value of " + owner;
  }
}
