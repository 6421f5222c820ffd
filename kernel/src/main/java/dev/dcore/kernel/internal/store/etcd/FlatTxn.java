package dev.dcore.kernel.internal.store.etcd;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// Converts a nested transaction, or its response, to and from a flat list in preorder. This is
/// needed because codecs do not support recursive schemas.
///
/// In the list, a transaction starts with a [Head], and a transaction's response with an [Outcome].
/// Each says how many direct children ("steps") follow. Decoding limits the depth, so no input can
/// overflow the stack.
final class FlatTxn {
  /// `success` and `failure` are the numbers of steps in the two branches.
  record Head(List<EtcdRequest.Compare> compares, int success, int failure) {}

  record Outcome(long revision, boolean succeeded, int responses) {}

  private FlatTxn() {}

  static List<Object> of(EtcdRequest.Txn txn) {
    List<Object> flat = new ArrayList<>();
    add(txn, flat);
    return flat;
  }

  static List<Object> of(EtcdResponse.Txn txn) {
    List<Object> flat = new ArrayList<>();
    add(txn, flat);
    return flat;
  }

  /// @throws IllegalArgumentException unless the list is exactly one transaction
  static EtcdRequest.Txn request(List<Object> flat) {
    return unflatten(flat, EtcdRequest.Txn.class);
  }

  /// @throws IllegalArgumentException unless the list is exactly one transaction
  static EtcdResponse.Txn response(List<Object> flat) {
    return unflatten(flat, EtcdResponse.Txn.class);
  }

  private static void add(Object step, List<Object> flat) {
    switch (step) {
      case EtcdRequest.Txn(var compares, var success, var failure) -> {
        flat.add(new Head(compares, success.size(), failure.size()));
        success.forEach(each -> add(each, flat));
        failure.forEach(each -> add(each, flat));
      }
      case EtcdResponse.Txn(long revision, boolean succeeded, var responses) -> {
        flat.add(new Outcome(revision, succeeded, responses.size()));
        responses.forEach(each -> add(each, flat));
      }
      default -> flat.add(step);
    }
  }

  private static <T> T unflatten(List<Object> flat, Class<T> type) {
    Iterator<Object> rest = flat.iterator();
    Object first = next(rest, 1);
    if (rest.hasNext() || !type.isInstance(first)) {
      throw new IllegalArgumentException("the list must contain exactly one transaction");
    }
    return type.cast(first);
  }

  private static Object next(Iterator<Object> rest, int depth) {
    if (!rest.hasNext() || depth > EtcdRules.DEPTH_MAX) {
      throw new IllegalArgumentException("a transaction is truncated or nested too deeply");
    }
    Object step = rest.next();
    return switch (step) {
      case Head(var compares, int success, int failure) ->
          new EtcdRequest.Txn(
              compares,
              branch(rest, success, depth, EtcdRequest.Op.class),
              branch(rest, failure, depth, EtcdRequest.Op.class));
      case Outcome(long revision, boolean succeeded, int responses) ->
          new EtcdResponse.Txn(
              revision, succeeded, branch(rest, responses, depth, EtcdResponse.Op.class));
      default -> step;
    };
  }

  private static <T> List<T> branch(Iterator<Object> rest, int steps, int depth, Class<T> type) {
    List<T> branch = new ArrayList<>();
    while (branch.size() < steps) {
      branch.add(type.cast(next(rest, depth + 1)));
    }
    return branch;
  }
}
