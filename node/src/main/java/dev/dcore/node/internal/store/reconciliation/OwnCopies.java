package dev.dcore.node.internal.store.reconciliation;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.recipes.reconciliation.Copies;
import dev.dcore.kernel.internal.recipes.reconciliation.Copy;
import dev.dcore.kernel.internal.recipes.reconciliation.Edit;
import dev.dcore.kernel.internal.store.KvDeletions;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Messages;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.json.JsonRecords;
import dev.dcore.node.internal.store.KeyTimes;
import dev.dcore.node.internal.store.StoreFeature;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// The responding side of a reconciliation. In a cluster without a replicated store, each member
/// has its own standalone store. To reconcile them, one member reads everyone's copies of the keys,
/// and sends back edits that make the copies agree. This class answers that member's reads and
/// applies its edits. Thread-safe.
final class OwnCopies {
  static final String READ = "dcore-keys";
  static final String WRITE = "dcore-edits";
  static final String DELETIONS = "dcore-deletions";

  /// The message name for edits that delete keys. It has the same handler as [#WRITE].
  static final String DELETE = "dcore-deleting-edits";

  private static final String SHARED_STORE_ERROR = "the member uses a shared store";
  private static final int KEYS_MAX = 1_000;

  /// Estimated overhead per key in a message, in bytes.
  private static final int KEY_OVERHEAD_BYTES = 100;

  /// A request for one page of keys.
  ///
  /// @param after the last key of the previous page, or empty for the first page
  /// @param bytesMax the page's maximum size. A page with a single key may exceed it
  record ReadRequest(byte[] prefix, byte[] after, int bytesMax) {}

  record Edits(List<Edit> edits) {}

  record Keys(List<byte[]> keys) {}

  /// The deletion times of the requested [Keys], in the same order.
  ///
  /// @param millis for each key, the time of its confirmed deletion, or 0 if there is none
  /// @param doubtfulMillis for each key, the time of an unconfirmed deletion, or 0 if there is none
  record Deletions(List<Long> millis, List<Long> doubtfulMillis) {}

  /// The reply to a list of edits.
  ///
  /// @param failures for each edit, the reason why it failed, or an empty string if it succeeded
  record EditResults(List<String> failures) {}

  private final StoreFeature store;
  private final KeyTimes times;

  OwnCopies(StoreFeature store, Messages messages) {
    this.store = store;
    this.times = store.ownWrites().times();
    JsonRecords json = JsonRecords.MESSAGES;
    messages.onUnordered(
        READ, (body, _) -> json.encode(read(json.decode(body, ReadRequest.class))));
    for (String name : List.of(WRITE, DELETE)) {
      messages.onUnordered(name, (body, _) -> json.encode(write(json.decode(body, Edits.class))));
    }
    messages.onUnordered(
        DELETIONS, (body, _) -> json.encode(deletions(json.decode(body, Keys.class))));
  }

  static int bytes(byte[] key, byte[] value) {
    return KEY_OVERHEAD_BYTES + key.length + value.length;
  }

  private Copies read(ReadRequest request) throws InterruptedException {
    if (store.sharesKeyValues()) {
      return new Copies(List.of(), false, SHARED_STORE_ERROR);
    }
    if (store.replica().isEmpty()) {
      return new Copies(List.of(), false, ""); // A read must not create a store.
    }
    KvAnswer.Found found;
    try {
      byte @Nullable [] after = request.after().length == 0 ? null : request.after();
      found =
          store.homeKeys().list(request.prefix(), after, KEYS_MAX, ReadLevel.LINEARIZABLE).get();
    } catch (ExecutionException e) {
      return new Copies(List.of(), false, String.valueOf(Failures.causeOf(e).getMessage()));
    }
    List<Copy> copies = new ArrayList<>();
    long bytes = 0;
    for (KvItem item : found.items()) {
      bytes += bytes(item.key(), item.value());
      if (bytes > request.bytesMax() && !copies.isEmpty()) {
        return new Copies(copies, true, "");
      }
      copies.add(
          new Copy(
              item.key(),
              item.value(),
              item.revision(),
              item.lease() != 0,
              times.at(item.revision())));
    }
    return new Copies(copies, found.more(), "");
  }

  private Deletions deletions(Keys request) throws IOException, InterruptedException {
    if (store.sharesKeyValues()) {
      throw new IllegalStateException(SHARED_STORE_ERROR);
    }
    if (store.replica().isEmpty()) {
      List<Long> zeros = Collections.nCopies(request.keys().size(), 0L);
      return new Deletions(zeros, zeros);
    }
    List<Long> millis = new ArrayList<>();
    try (StateView state = store.homeReplica().snapshot()) {
      for (byte[] key : request.keys()) {
        long revision = KvDeletions.revision(state, key);
        millis.add(revision == 0 ? 0 : times.at(revision));
      }
    }
    return new Deletions(millis, store.ownWrites().deletions().millis(request.keys()));
  }

  private EditResults write(Edits request) {
    if (store.sharesKeyValues()) {
      throw new IllegalStateException(SHARED_STORE_ERROR);
    }
    List<CompletableFuture<Refusal>> pending = new ArrayList<>();
    for (Edit edit : request.edits()) {
      pending.add(
          store
              .homeKeys()
              .transact(edit.mutation())
              .handle((decided, failure) -> outcome(edit, decided, failure)));
    }
    return new EditResults(pending.stream().map(each -> each.join().sentence()).toList());
  }

  private Refusal outcome(
      Edit edit, KvAnswer.@Nullable Decided decided, @Nullable Throwable failure) {
    if (decided == null) {
      return failure == null
          ? Refusal.NONE
          : new Refusal(
              ErrorCode.of(failure), String.valueOf(Failures.causeOf(failure).getMessage()));
    }
    if (!decided.succeeded()) {
      return new Refusal(ErrorCode.CONFLICT, "the key was changed concurrently");
    }
    // Keep the original write time, because copying a value does not make it newer. An edit marks a
    // deletion with a negative timestamp, so use the absolute value.
    times.written(decided.revision(), Math.abs(edit.writtenMillis()));
    return Refusal.NONE;
  }
}
