package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.internal.store.mvcc.LeaseKind;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.UnknownQuery;
import dev.dcore.kernel.transport.MessageTable;
import java.util.List;

/// The query for one page of the keys that are attached to a lease. It is not a `KvQuery`, because
/// adding a subtype to that sealed interface would break exhaustive switches in users' code.
///
/// The answer is a [KvAnswer.Found] whose items have keys but no values.
public final class AttachedKeys {
  /// This query's type code, which no other query may use.
  private static final int TYPE = 5;

  /// Maximum number of keys per page. With the longest keys that the native API allows, a page is
  /// about [KvState#ANSWER_BYTES_MAX] bytes.
  private static final int PAGE_KEYS = 1_000;

  private record Query(long lease, byte[] after) {}

  private static final MessageTable.Typed<Query> QUERIES =
      new MessageTable.Builder<Query>().plain(TYPE, "attached keys", Query.class).typed();

  private AttachedKeys() {}

  /// Encodes the query for one page of a lease's keys.
  ///
  /// @param after the last key of the previous page, or an empty array for the first page
  public static byte[] query(long lease, byte[] after) {
    return QUERIES.encode(new Query(lease, after));
  }

  /// Returns whether the encoded query is of this type.
  static boolean matches(byte[] query) {
    return query.length > 0 && query[0] == TYPE;
  }

  static KvAnswer answer(byte[] query, StateReader state) throws UnknownQuery {
    Query request = QUERIES.decodeOrThrow(query, "a query", UnknownQuery::new);
    List<KvItem> page =
        list(request, PAGE_KEYS, state).stream()
            .map(key -> new KvItem(key, new byte[0], 0, 0, 0, request.lease))
            .toList();
    return new KvAnswer.Found(state.position(), page, page.size() == PAGE_KEYS);
  }

  /// Returns all keys of a lease at once. This is for callers that can read the store's state
  /// directly, because it is in the same process.
  public static List<byte[]> all(long lease, StateReader state) {
    return list(new Query(lease, new byte[0]), Integer.MAX_VALUE, state);
  }

  private static List<byte[]> list(Query request, int limit, StateReader state) {
    LeaseKind kind = LeaseKind.NATIVE;
    KeyRange remaining =
        kind.allAttached(request.lease).after(kind.attached(request.lease, request.after));
    return state.list(remaining, limit, Order.ASCENDING).stream()
        .map(entry -> KvLayout.keyOfAttached(entry.key()))
        .toList();
  }
}
