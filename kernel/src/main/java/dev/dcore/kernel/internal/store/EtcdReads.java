package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdKeys;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Compare;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Filter;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Range;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.SortOrder;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.SortTarget;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.etcd.EtcdRules;
import dev.dcore.kernel.internal.store.etcd.KeyValue;
import dev.dcore.kernel.internal.store.mvcc.DeletedKeys;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Executes the range reads and comparisons of one etcd API request. The request cannot see the
/// reserved `dcore/` keys.
///
/// A request fails when it exceeds its [Budget]. Costs depend only on the keys and values, never on
/// the storage engine, so a command fails on all replicas or on none.
///
/// An etcd revision is a position in our log. Each user key is stored as a record whose value
/// starts with a lease id (see [KvLayout]). Variables named `data` hold such a record, or its
/// storage key. A *head* is a record whose value was read only as far as the end of the lease id.
final class EtcdReads {
  /// Upper bound on the metadata per key in a response (revisions, version and lease), in bytes.
  private static final int KEY_OVERHEAD_BYTES = 64;

  /// Reading this many bytes costs as much of the budget as visiting one more key.
  private static final int BYTES_PER_KEY = 4_096;

  /// Looking up a key at an earlier revision costs as much of the budget as visiting this many
  /// keys, even if the key did not exist then.
  private static final int VISITS_PER_PAST_KEY = 7;

  /// `WHOLE` and `HEAD` say how many bytes of a record's value to read: all of them, or only the
  /// lease id.
  private static final int WHOLE = Integer.MAX_VALUE;

  private static final int HEAD = KvLayout.LEASE_BYTES;
  private static final byte[] NO_BYTES = {};
  private static final List<KeyRange> VISIBLE =
      EtcdKeys.visible(KeyRange.ALL).stream().map(KvLayout::data).toList();

  /// The limits of one request.
  ///
  /// @param keys the maximum number of keys to visit
  /// @param bytes the maximum size of the keys and values in the response
  record Budget(long keys, long bytes) {
    /// Returns the budget for an encoded request. The byte limit is lower if the sender has marked
    /// the request as [brief][EtcdMessages#brief], and higher if it is marked as
    /// [oversized][EtcdMessages#oversized].
    Budget forRequest(byte[] request) {
      if (EtcdMessages.isOversized(request)) {
        return new Budget(keys, EtcdCommands.OVERSIZED_RESPONSE_BYTES_MAX);
      }
      return EtcdMessages.isBrief(request) ? new Budget(keys, EtcdMessages.BRIEF_BYTES_MAX) : this;
    }
  }

  /// A view of the users' keys at one revision. It may truncate the values that it returns, but not
  /// to fewer than `valueBytes` bytes.
  private interface Source {
    @Nullable Entry get(byte[] data, int valueBytes);

    void walk(KeyRange data, int valueBytes, Predicate<Entry> visitor);
  }

  private final StateHistory base;
  private final @Nullable StateWriter writer;

  /// The remaining budget. The request fails once `keysLeft` or `bytesLeft` is negative.
  private long keysLeft;

  private long bytesLeft;

  /// Creates the reader for one request.
  ///
  /// @param writer holds the current command's pending writes, which its reads must see; null for a
  ///   read-only query
  EtcdReads(StateHistory base, @Nullable StateWriter writer, Budget budget) {
    this.base = base;
    this.writer = writer;
    this.keysLeft = budget.keys;
    this.bytesLeft = budget.bytes;
  }

  /// Returns the revision to report in the response. As in etcd, it is the revision of the last
  /// change to any key, including this request's writes. A client that watches from this revision
  /// expects to receive that change.
  long revision() {
    if (writer == null || !hasWritten(writer)) {
      return base.lastChange();
    }
    // For commands of older versions, any write counts as a change. For newer ones, only a write to
    // a key that etcd clients can see does.
    boolean changed =
        writer.version() < StoreVersion.JOURNAL_SUMMARY
            || VISIBLE.stream().anyMatch(writer::hasWritten);
    return changed ? writer.position() : base.lastChange();
  }

  /// Returns the revision of the last compaction, or -1 if there has been none.
  static long compacted(StateReader state) {
    byte[] revision = state.get(KvLayout.compactedKey());
    return revision == null ? -1 : Bytes.getLong(revision, 0);
  }

  // ----------------------------------------------------------------------------------- comparisons

  /// Returns whether all comparisons held before the request's first write.
  boolean allHold(List<Compare> compares) throws EtcdFailed {
    // Read through the writer as long as it has no writes. The writer caches the last key read,
    // which saves a lookup, because a transaction usually goes on to write the key that it
    // compared.
    Source stateBeforeWrites = writer == null || hasWritten(writer) ? latest(base) : latest(writer);
    for (Compare compare : compares) {
      if (!holds(compare, stateBeforeWrites)) {
        return false;
      }
    }
    return true;
  }

  private boolean holds(Compare compare, Source source) throws EtcdFailed {
    boolean comparesValue = compare.target() == Compare.Target.VALUE;
    Comparison comparison = new Comparison(compare);
    visit(source, compare.key(), compare.rangeEnd(), comparesValue ? WHOLE : HEAD, comparison);
    // As in etcd, a missing key fails a value comparison, and counts as 0 in all other comparisons.
    return comparison.anyKey
        ? comparison.holds
        : !comparesValue && accepts(compare.result(), Long.compare(0, compare.number()));
  }

  private static final class Comparison implements Predicate<Entry> {
    private final Compare compare;
    private boolean anyKey;
    private boolean holds = true;

    Comparison(Compare compare) {
      this.compare = compare;
    }

    @Override
    public boolean test(Entry data) {
      int order =
          switch (compare.target()) {
            case VERSION -> Long.compare(data.version(), compare.number());
            case CREATE -> Long.compare(data.createdPosition(), compare.number());
            case MOD -> Long.compare(data.position(), compare.number());
            case LEASE -> Long.compare(KvLayout.leaseOfData(data), compare.number());
            case VALUE -> Arrays.compareUnsigned(KvLayout.valueOfData(data), compare.value());
          };
      anyKey = true;
      holds = accepts(compare.result(), order);
      return holds;
    }
  }

  private static boolean accepts(Compare.Result result, int order) {
    return switch (result) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
    };
  }

  // ---------------------------------------------------------------------------------------- ranges

  EtcdResponse.Range range(Range range) throws EtcdFailed {
    Source source = sourceAt(range.revision());
    if (range.countOnly()) {
      long count = visit(source, range.key(), range.rangeEnd(), 0, _ -> true);
      return new EtcdResponse.Range(revision(), List.of(), false, count);
    }
    boolean inKeyOrder =
        range.sortTarget() == SortTarget.KEY && range.sortOrder() != SortOrder.DESCEND;
    return range.rangeEnd().length == 0 || (inKeyOrder && range.filter().equals(Filter.NONE))
        ? inKeyOrder(range, source)
        : sorted(range, source);
  }

  /// Reads a range in key order. Once the request's limit is reached, the remaining keys are only
  /// counted.
  private EtcdResponse.Range inKeyOrder(Range range, Source source) throws EtcdFailed {
    List<KeyValue> kvs = new ArrayList<>();
    boolean limited = range.limit() > 0 && range.rangeEnd().length > 0;
    long count =
        visit(
            source,
            range.key(),
            range.rangeEnd(),
            range.keysOnly() ? HEAD : readableValueBytes(),
            data -> {
              if (range.filter().accepts(data.position(), data.createdPosition())) {
                kvs.add(toKeyValue(data, range.keysOnly()));
              }
              return bytesLeft >= 0 && !(limited && kvs.size() == range.limit());
            });
    checkBytes();
    long rest = 0;
    if (limited && kvs.size() == range.limit()) {
      KeyRange after = EtcdKeys.range(range.key(), range.rangeEnd()).after(kvs.getLast().key());
      rest = walk(source, after, 0, _ -> true);
    }
    return new EtcdResponse.Range(revision(), kvs, rest > 0, count + rest);
  }

  /// Reads a range that needs sorting or filtering. It selects and sorts the keys by their metadata
  /// first, and then reads only the values that the response will contain.
  private EtcdResponse.Range sorted(Range range, Source source) throws EtcdFailed {
    boolean byValue = range.sortTarget() == SortTarget.VALUE;
    Selection selection = new Selection(range, bytesLeft);
    long count = visit(source, range.key(), range.rangeEnd(), selection.valueBytes, selection);
    EtcdRules.require(selection.bytesLeft >= 0, EtcdError.RESPONSE_TOO_LARGE);
    List<KeyValue> kvs = new ArrayList<>();
    for (Entry head : selection.sorted()) {
      Entry data =
          byValue || range.keysOnly() ? head : source.get(head.key(), readableValueBytes());
      kvs.add(
          toKeyValue(
              Invariant.present(data, "a key that was just listed must exist"), range.keysOnly()));
      checkBytes();
    }
    return new EtcdResponse.Range(revision(), kvs, selection.matched > kvs.size(), count);
  }

  /// Collects the first `limit` keys in the request's sort order, among those that pass the
  /// request's filter. Ties are broken by key.
  private static final class Selection implements Predicate<Entry> {
    private final Range range;
    private final long limit;
    private final int valueBytes;
    private final Comparator<Entry> order;
    private final PriorityQueue<Entry> maxHeap;

    /// Whether only the first `limit + 1` keys of the range are sorted. etcd does this if a request
    /// has a sort target, but neither a sort order nor a filter.
    private final boolean firstKeysOnly;

    private long matched;
    private long bytesLeft;

    Selection(Range range, long bytesLeft) {
      this.range = range;
      this.bytesLeft = bytesLeft;
      this.valueBytes = range.sortTarget() == SortTarget.VALUE ? WHOLE : HEAD;
      this.limit = range.limit() > 0 ? range.limit() : Long.MAX_VALUE;
      this.firstKeysOnly =
          range.sortOrder() == SortOrder.NONE && range.filter().equals(Filter.NONE);
      Comparator<Entry> byKey = Comparator.comparing(Entry::key, Arrays::compareUnsigned);
      Comparator<Entry> byTarget =
          switch (range.sortTarget()) {
            case KEY -> byKey;
            case VERSION -> Comparator.comparingInt(Entry::version);
            case CREATE -> Comparator.comparingLong(Entry::createdPosition);
            case MOD -> Comparator.comparingLong(Entry::position);
            case VALUE -> KvLayout::compareValues;
          };
      this.order =
          (range.sortOrder() == SortOrder.DESCEND ? byTarget.reversed() : byTarget)
              .thenComparing(byKey);
      this.maxHeap = new PriorityQueue<>(order.reversed());
    }

    @Override
    public boolean test(Entry data) {
      if (!(firstKeysOnly && matched > limit)
          && range.filter().accepts(data.position(), data.createdPosition())) {
        matched++;
        maxHeap.add(data);
        bytesLeft -= bytes(data, valueBytes);
        if (maxHeap.size() > limit) {
          bytesLeft += bytes(maxHeap.remove(), valueBytes);
        }
      }
      return bytesLeft >= 0;
    }

    List<Entry> sorted() {
      List<Entry> sorted = new ArrayList<>(maxHeap);
      sorted.sort(order);
      return sorted;
    }
  }

  /// Returns the records that deleting this range would remove. Only their keys and lease ids are
  /// read.
  List<Entry> heads(byte[] key, byte[] rangeEnd, DeletedKeys deleted) throws EtcdFailed {
    long _ = visit(sourceAt(0), key, rangeEnd, HEAD, deleted);
    EtcdRules.require(deleted.withinLimits(), EtcdError.TOO_MANY_KEYS);
    return deleted.take();
  }

  /// Returns a key's current value, which the response to a write reports as the previous value.
  /// Returns null if the key does not exist.
  @Nullable KeyValue previous(byte[] data) throws EtcdFailed {
    Entry found = sourceAt(0).get(data, readableValueBytes());
    KeyValue kv = found == null ? null : toKeyValue(found, false);
    checkBytes();
    return kv;
  }

  /// Passes each storage key in the range to `keys`, and charges it to the budget. This is used to
  /// list leases, or the keys attached to a lease.
  void list(KeyRange range, Consumer<byte[]> keys) throws EtcdFailed {
    base.walk(
        range,
        Order.ASCENDING,
        0,
        entry -> {
          keys.accept(entry.key());
          bytesLeft -= bytes(entry, 0);
          return --keysLeft >= 0 && bytesLeft >= 0;
        });
    checkKeys();
    checkBytes();
  }

  // ---------------------------------------------------------------------------------------- budget

  /// Charges the budget for the response to one operation of a transaction. These small costs add
  /// up, because a transaction may have tens of thousands of operations.
  void chargeOperation() throws EtcdFailed {
    keysLeft--;
    bytesLeft -= KEY_OVERHEAD_BYTES;
    checkKeys();
    checkBytes();
  }

  /// Returns the maximum number of bytes to read from a value. A longer value makes the request
  /// exceed its budget and fail, so a truncated value is never returned.
  private int readableValueBytes() {
    return HEAD + Math.clamp(bytesLeft, 0, WHOLE - HEAD);
  }

  private boolean chargeHistoricalKey() {
    keysLeft -= VISITS_PER_PAST_KEY;
    return keysLeft >= 0;
  }

  private KeyValue toKeyValue(Entry data, boolean keyOnly) {
    byte[] value = keyOnly ? NO_BYTES : KvLayout.valueOfData(data);
    bytesLeft -= (long) KEY_OVERHEAD_BYTES + data.key().length + value.length;
    return new KeyValue(
        KvLayout.keyOfData(data.key()),
        value,
        data.createdPosition(),
        data.position(),
        data.version(),
        KvLayout.leaseOfData(data));
  }

  /// Returns the number of bytes to charge for an entry. Only the requested part of the value
  /// counts. Some storage engines return more, but all replicas must agree on when a budget is
  /// exhausted.
  private static long bytes(Entry data, int valueBytes) {
    return (long) KEY_OVERHEAD_BYTES
        + data.key().length
        + Math.min(data.value().length, valueBytes);
  }

  private void checkBytes() throws EtcdFailed {
    EtcdRules.require(bytesLeft >= 0, EtcdError.RESPONSE_TOO_LARGE);
  }

  private void checkKeys() throws EtcdFailed {
    EtcdRules.require(keysLeft >= 0, EtcdError.TOO_MANY_KEYS);
  }

  // --------------------------------------------------------------------------------------- sources

  /// Visits a range of keys, or a single key if `rangeEnd` is empty.
  ///
  /// @param visitor receives each entry, and returns false to stop
  /// @return the number of keys visited
  private long visit(
      Source source, byte[] key, byte[] rangeEnd, int valueBytes, Predicate<Entry> visitor)
      throws EtcdFailed {
    if (rangeEnd.length > 0) {
      return walk(source, EtcdKeys.range(key, rangeEnd), valueBytes, visitor);
    }
    Entry data = EtcdKeys.isReserved(key) ? null : source.get(KvLayout.data(key), valueBytes);
    if (data == null) {
      return 0;
    }
    keysLeft -= 1 + bytes(data, valueBytes) / BYTES_PER_KEY;
    checkKeys();
    boolean _ = visitor.test(data);
    return 1;
  }

  private long walk(Source source, KeyRange range, int valueBytes, Predicate<Entry> visitor)
      throws EtcdFailed {
    class Walk implements Predicate<Entry> {
      long count;
      boolean shouldContinue = true;

      @Override
      public boolean test(Entry data) {
        count++;
        keysLeft -= 1 + bytes(data, valueBytes) / BYTES_PER_KEY;
        shouldContinue = keysLeft >= 0 && visitor.test(data);
        return shouldContinue;
      }
    }
    Walk walk = new Walk();
    for (KeyRange part : EtcdKeys.visible(range)) {
      if (walk.shouldContinue) {
        source.walk(KvLayout.data(part), valueBytes, walk);
      }
    }
    checkKeys();
    return walk.count;
  }

  /// Returns a view of the keys as of the requested revision, or of the current keys if `requested`
  /// is 0 or less. The *horizon* is the oldest revision that the history retains.
  private Source sourceAt(long requested) throws EtcdFailed {
    if (requested <= 0) {
      return writer == null ? latest(base) : latest(writer);
    }
    EtcdRules.require(requested <= base.position(), EtcdError.FUTURE_REVISION);
    if (requested >= base.lastChange()) {
      return latest(base);
    }
    // A revision before the horizon can still be served if no key changed between the two. Read at
    // the horizon in that case.
    long revision = Math.max(requested, base.horizon());
    EtcdRules.require(
        requested >= compacted(base)
            && (requested == revision || base.unchangedUntilHorizon(requested)),
        EtcdError.COMPACTED);
    return new Source() {
      @Override
      public @Nullable Entry get(byte[] data, int valueBytes) {
        return base.entry(data, revision);
      }

      @Override
      public void walk(KeyRange data, int valueBytes, Predicate<Entry> visitor) {
        base.walkAt(
            data,
            Order.ASCENDING,
            revision,
            valueBytes,
            EtcdReads.this::chargeHistoricalKey,
            visitor);
      }
    };
  }

  private static Source latest(StateHistory state) {
    return new Source() {
      @Override
      public @Nullable Entry get(byte[] data, int valueBytes) {
        return state.head(data, valueBytes);
      }

      @Override
      public void walk(KeyRange data, int valueBytes, Predicate<Entry> visitor) {
        state.walk(data, Order.ASCENDING, valueBytes, visitor);
      }
    };
  }

  private static Source latest(StateWriter state) {
    return new Source() {
      @Override
      public @Nullable Entry get(byte[] data, int valueBytes) {
        return state.head(data, valueBytes);
      }

      @Override
      public void walk(KeyRange data, int valueBytes, Predicate<Entry> visitor) {
        state.walk(data, Order.ASCENDING, valueBytes, visitor);
      }
    };
  }

  private static boolean hasWritten(StateWriter writer) {
    return !writer.changes().isEmpty();
  }
}
