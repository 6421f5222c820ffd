package dev.dcore.node.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.StoreTransaction.TimeToLive;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.Records;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.TextTransaction;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.base.evolution.UnknownFields;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Implements [Records]. Every write reads its key in the same transaction, so it keeps the unknown
/// fields of exactly the value that it replaces.
public final class StoredRecords<T> extends Records<T> {
  private final Utf8KeyValues store;
  private final ValueCodec codec;
  private final String base;
  private final Class<T> type;

  StoredRecords(Utf8KeyValues store, ValueCodec codec, String base, Class<T> type) {
    this.store = store;
    this.codec = codec;
    this.base = Objects.requireNonNull(base, "prefix");
    this.type = Objects.requireNonNull(type, "type");
  }

  @Override
  public Optional<T> get(String key) throws GroupFailed, InterruptedException {
    Optional<KvItem> item = Utf8KeyValues.await(store.bytes().get(Texts.utf8(full(key))));
    return item.isEmpty() ? Optional.empty() : Optional.of(decode(full(key), item.get().value()));
  }

  @Override
  public void put(String key, T value) throws GroupFailed, InterruptedException {
    boolean _ =
        store.transact(
            transaction -> {
              putIn(transaction, key, value);
              return true;
            });
  }

  @Override
  public boolean delete(String key) throws GroupFailed, InterruptedException {
    return store.delete(full(key));
  }

  @Override
  public void forEach(String prefix, TextKeyValues.Action<T> action)
      throws GroupFailed, InterruptedException {
    List<GroupFailed> firstFailure = new ArrayList<>();
    store.stream(
        full(prefix),
        (key, bytes) -> {
          T value;
          try {
            value = decode(key, bytes);
          } catch (GroupFailed e) {
            boolean _ = firstFailure.isEmpty() && firstFailure.add(e);
            return;
          }
          action.accept(key.substring(base.length()), value);
        });
    if (!firstFailure.isEmpty()) {
      throw firstFailure.getFirst();
    }
  }

  @Override
  public Optional<T> getIn(TextTransaction transaction, String key)
      throws GroupFailed, InterruptedException {
    Optional<byte[]> bytes = OptimisticTransaction.of(transaction).read(full(key));
    return bytes.isEmpty() ? Optional.empty() : Optional.of(decode(full(key), bytes.get()));
  }

  @Override
  public SortedMap<String, T> getAllIn(TextTransaction transaction, Collection<String> keys)
      throws GroupFailed, InterruptedException {
    OptimisticTransaction.of(transaction).prefetch(keys.stream().map(this::full).toList());
    SortedMap<String, T> records = new TreeMap<>();
    for (String key : keys) {
      getIn(transaction, key).ifPresent(value -> records.put(key, value));
    }
    return records;
  }

  @Override
  public SortedMap<String, T> listIn(TextTransaction transaction, String prefix)
      throws GroupFailed, InterruptedException {
    SortedMap<String, T> records = new TreeMap<>();
    for (var each : OptimisticTransaction.of(transaction).readAll(full(prefix)).entrySet()) {
      records.put(each.getKey().substring(base.length()), decode(each.getKey(), each.getValue()));
    }
    return records;
  }

  @Override
  public void putIn(TextTransaction transaction, String key, T value)
      throws GroupFailed, InterruptedException {
    replace(OptimisticTransaction.of(transaction), full(key), value, TimeToLive.NONE);
  }

  @Override
  public void putIn(TextTransaction transaction, String key, T value, Duration timeToLive)
      throws GroupFailed, InterruptedException {
    replace(OptimisticTransaction.of(transaction), full(key), value, TimeToLive.of(timeToLive));
  }

  @Override
  public void deleteIn(TextTransaction transaction, String key) {
    transaction.delete(full(key));
  }

  @Override
  public String toString() {
    return "the records \"" + base + "\"";
  }

  private String full(String key) {
    return base.concat(key);
  }

  private void replace(OptimisticTransaction transaction, String key, T value, TimeToLive ttl)
      throws GroupFailed, InterruptedException {
    Objects.requireNonNull(value, "value");
    try {
      byte[] bytes = codec.encodeFor(value, type, KvApi.VALUE_BYTES_MAX);
      List<byte[]> stored = transaction.read(key).stream().toList();
      transaction.write(key, UnknownFields.carry(stored, bytes, codec.reencoding(type)), ttl);
    } catch (IOException e) {
      throw failure(ErrorCode.INVALID_ARGUMENT, key, "written", e);
    } catch (UnknownFields.WouldBeLost e) {
      throw failure(ErrorCode.FAILED_PRECONDITION, key, "written", e);
    }
  }

  private T decode(String key, byte[] bytes) throws GroupFailed {
    try {
      // A `byte[]` bypasses the codec, and the transaction still needs the original.
      return Objects.requireNonNull(codec.decode(bytes.clone(), type), "the value is null");
    } catch (IOException | RuntimeException e) {
      throw failure(ErrorCode.FAILED_PRECONDITION, key, "read", e);
    }
  }

  private GroupFailed failure(ErrorCode code, String key, String verb, Exception cause) {
    return new GroupFailed(
        code,
        "the key \"%s\" cannot be %s as %s: %s"
            .formatted(key, verb, type.getSimpleName(), Failures.lineOf(cause)));
  }
}
