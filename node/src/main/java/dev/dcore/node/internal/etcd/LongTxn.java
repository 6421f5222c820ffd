package dev.dcore.node.internal.etcd;

import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdLimits;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Op;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Txn;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.etcd.EtcdRules;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Gatherers;

/// Rewrites an unconditional transaction with too many steps as a tree of nested transactions. The
/// tree is within etcd's default limit on steps, and is just as atomic.
///
/// A tool that mirrors another etcd cluster sends such transactions. When the source cluster
/// deletes a range or revokes a lease, the mirror sends one deletion per key. So a transaction may
/// have many deletions, but its other steps must be within this member's configured limit.
final class LongTxn {
  /// The maximum number of children per nested transaction. A tree of three levels stays within
  /// [EtcdRules#OPERATIONS_MAX], and has room for more deletions than the store allows in one
  /// write.
  private static final int WIDTH = 32;

  private static final int STEPS_MAX = WIDTH * WIDTH * WIDTH;

  private LongTxn() {}

  /// Returns whether the transaction exceeds the default limit and qualifies for rewriting.
  static boolean needsNesting(Txn txn, EtcdLimits limits) {
    List<Op> steps = txn.success();
    return steps.size() > EtcdRules.OPERATIONS_MAX
        && txn.compares().isEmpty()
        && txn.failure().isEmpty()
        && steps.stream().noneMatch(Txn.class::isInstance)
        && steps.stream().filter(step -> !(step instanceof EtcdRequest.DeleteRange)).count()
            <= limits.operationsMax();
  }

  /// Validates a long transaction, and returns a tree with the same steps in the same order.
  static Txn nested(Txn txn) throws EtcdFailed {
    EtcdRules.require(txn.success().size() <= STEPS_MAX, EtcdError.TOO_MANY_KEYS);
    Txn nested = unconditional(wrapInTransactions(wrapInTransactions(txn.success())));
    EtcdRules.check(nested, EtcdLimits.DEFAULT);
    // Check the flat form for duplicate keys, because the check is more lenient for nested ones.
    EtcdRules.checkDuplicates(txn);
    return nested;
  }

  /// Turns the response to [#nested] into the response to the client's transaction.
  static EtcdResponse.Txn flattened(EtcdResponse.Txn response) {
    List<EtcdResponse.Op> steps = new ArrayList<>();
    collect(response, steps);
    return new EtcdResponse.Txn(response.revision(), response.succeeded(), steps);
  }

  private static List<Op> wrapInTransactions(List<Op> steps) {
    return steps.stream()
        .gather(Gatherers.windowFixed(WIDTH))
        .<Op>map(LongTxn::unconditional)
        .toList();
  }

  private static Txn unconditional(List<Op> steps) {
    return new Txn(List.of(), steps, List.of());
  }

  private static void collect(EtcdResponse.Op response, List<EtcdResponse.Op> steps) {
    if (response instanceof EtcdResponse.Txn group) {
      group.responses().forEach(each -> collect(each, steps));
    } else {
      steps.add(response);
    }
  }
}
