package dev.dcore.node.internal.store;

import dev.dcore.kernel.internal.store.etcd.EtcdKeys;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvUpdate;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Keeps users' ranges away from the product's own keys, which begin with `dcore/`. A range reaches
/// those keys only if it lies wholly among them. Any other range skips them, so it has up to two
/// *parts*.
final class UserKeys {
  private UserKeys() {}

  /// Returns the one or two parts of a range, in key order.
  static List<KeyRange> parts(KeyRange range) {
    List<KeyRange> parts = EtcdKeys.visible(range);
    return parts.isEmpty() ? List.of(range) : parts;
  }

  /// Reads a page of keys from both parts, at one revision.
  static CompletableFuture<KvAnswer.Found> scan(
      KvQuery.Scan scan, Function<KvQuery.Scan, CompletableFuture<KvAnswer.Found>> store) {
    boolean descending = scan.descending();
    List<KeyRange> parts = parts(scan.range(), descending);
    var first = new KvQuery.Scan(parts.getFirst(), scan.limit(), descending, scan.at());
    if (parts.size() == 1) {
      return store.apply(first);
    }
    return store
        .apply(first)
        .thenCompose(
            page -> {
              if (page.more()) {
                return CompletableFuture.completedFuture(page);
              }
              // A full page still needs one key of the second part, to know whether more follow.
              int size = page.items().size();
              int limit = AllowedKeys.isFull(page.items(), scan.limit()) ? size : scan.limit();
              long at = scan.at() == 0 ? page.revision() : scan.at();
              var second =
                  new KvQuery.Scan(parts.getLast(), Math.max(1, limit - size), descending, at);
              return store.apply(second).thenApply(rest -> joined(page, rest, limit));
            });
  }

  private static List<KeyRange> parts(KeyRange range, boolean descending) {
    return descending ? parts(range).reversed() : parts(range);
  }

  private static KvAnswer.Found joined(KvAnswer.Found first, KvAnswer.Found second, int limit) {
    if (first.more()) {
      return first;
    }
    List<KvItem> items = new ArrayList<>(first.items());
    items.addAll(second.items());
    return new KvAnswer.Found(
        first.revision(),
        items.subList(0, Math.min(limit, items.size())),
        second.more() || items.size() > limit);
  }

  /// Replaces each deletion and scan of a range with one step for each part.
  static KvMutation.Txn split(KvMutation.Txn txn) {
    return new KvMutation.Txn(txn.compares(), split(txn.then()), split(txn.otherwise()));
  }

  private static List<KvOp> split(List<KvOp> steps) {
    if (steps.stream().allMatch(step -> step instanceof KvOp.Put || step instanceof KvOp.Get)) {
      return steps;
    }
    List<KvOp> split = new ArrayList<>(steps.size());
    for (KvOp step : steps) {
      switch (step) {
        case KvOp.Put _, KvOp.Get _ -> split.add(step);
        case KvOp.Delete(KeyRange range) ->
            parts(range).forEach(part -> split.add(new KvOp.Delete(part)));
        case KvOp.Scan(KeyRange range, int limit, boolean descending) ->
            parts(range, descending)
                .forEach(part -> split.add(new KvOp.Scan(part, limit, descending)));
      }
    }
    return split;
  }

  /// Converts the answer to the [#split] transaction to the answer to `txn`.
  static KvAnswer.Decided joined(KvMutation.Txn txn, KvAnswer.Decided decided) {
    List<KvOp> steps = decided.succeeded() ? txn.then() : txn.otherwise();
    if (decided.answers().size() <= steps.size()) {
      return decided;
    }
    Iterator<KvAnswer.OfOp> given = decided.answers().iterator();
    List<KvAnswer.OfOp> answers = new ArrayList<>();
    for (KvOp step : steps) {
      KvAnswer.OfOp answer = given.next();
      if (step instanceof KvOp.Scan scan && parts(scan.range()).size() == 2) {
        answer = joined((KvAnswer.Found) answer, (KvAnswer.Found) given.next(), scan.limit());
      } else if (step instanceof KvOp.Delete(KeyRange range) && parts(range).size() == 2) {
        var second = (KvAnswer.Deleted) given.next();
        answer =
            new KvAnswer.Deleted(
                second.revision(), ((KvAnswer.Deleted) answer).keys() + second.keys());
      }
      answers.add(answer);
    }
    return new KvAnswer.Decided(decided.revision(), decided.succeeded(), answers);
  }

  /// Removes the changes that a watch of this range skips. Returns null if none remain.
  static @Nullable KvUpdate watched(KeyRange range, KvUpdate update) {
    if (!(update instanceof KvUpdate.Changes(long revision, List<KvChange> changes))
        || changes.stream().noneMatch(UserKeys::isReserved)
        || EtcdKeys.visible(range).isEmpty()) {
      return update;
    }
    List<KvChange> kept = changes.stream().filter(each -> !isReserved(each)).toList();
    return kept.isEmpty() ? null : new KvUpdate.Changes(revision, kept);
  }

  private static boolean isReserved(KvChange change) {
    return EtcdKeys.isReserved(change.item().key());
  }
}
