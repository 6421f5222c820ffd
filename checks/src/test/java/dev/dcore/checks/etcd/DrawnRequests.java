package dev.dcore.checks.etcd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Generates random valid and invalid etcd requests from a seed, using etcd's revision numbers. It
/// uses few keys, values and leases, so that the requests interact.
final class DrawnRequests {
  /// These keys sort on both sides of the product's own keys. Go's sort is stable up to twelve
  /// elements; with more keys, etcd would order equal values arbitrarily.
  static final List<ByteString> KEYS =
      Stream.of("\0", "a", "a\0", "a/1", "a/2", "b", "dcore", "dcore0", "e", "\u00ff\u00ff")
          .map(DrawnRequests::bytes)
          .toList();

  private static final List<ByteString> VALUES =
      Stream.of("", "1", "2", "10", "\u0080").map(DrawnRequests::bytes).toList();

  private static final List<Long> LEASES = List.of(1L, 2L, 3L, -4L, Long.MAX_VALUE);

  /// The range end that selects all keys from the range's start onward.
  static final ByteString NO_END = bytes("\0");

  /// Long enough that no lease expires during a test.
  private static final int TTL_MIN = 3_600;

  // etcd's limits.
  private static final long TTL_MAX = 9_000_000_000L;
  private static final int STEPS_MAX = 128;
  private static final int REQUEST_BYTES_MAX = 1_536 * 1_024;

  // Raw protobuf numbers for a lease comparison, which jetcd's messages lack.
  private static final int LEASE_TARGET = 4;
  private static final int LEASE_FIELD = 8;

  private static final int DEPTH_MAX = 2;

  private final SplittableRandom random;
  private final LongSupplier current;
  private final Predicate<ByteString> holdsLargeValue;

  /// @param current supplies etcd's current revision
  DrawnRequests(long seed, LongSupplier current, Predicate<ByteString> holdsLargeValue) {
    this.holdsLargeValue = holdsLargeValue;
    this.random = new SplittableRandom(seed);
    this.current = current;
  }

  boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  int below(int bound) {
    return random.nextInt(bound);
  }

  /// A random request that has a single response, other than a compaction.
  Message call() {
    if (oneIn(400)) {
      return large();
    }
    if (oneIn(400)) {
      // Send an empty step alone, because we report it before any other error in the request.
      return TxnRequest.newBuilder().addFailure(RequestOp.getDefaultInstance()).build();
    }
    return switch (random.nextInt(20)) {
      case 0, 1, 2, 3, 4, 5 -> range();
      case 6, 7, 8, 9, 10 -> put();
      case 11 -> delete(true);
      case 12, 13, 14, 15, 16 ->
          Stream.generate(() -> txn(0)).filter(txn -> !undoesPut(txn)).findFirst().orElseThrow();
      default -> lease();
    };
  }

  CompactionRequest compaction() {
    return CompactionRequest.newBuilder().setRevision(revision()).setPhysical(oneIn(4)).build();
  }

  /// A random watch. Its range is either invalid or includes one of the keys, and it has at most
  /// one filter, so every valid watch sees [#putAll] or [#deleteAll].
  WatchCreateRequest watch() {
    ByteString key = of(KEYS);
    WatchCreateRequest.Builder watch =
        WatchCreateRequest.newBuilder().setKey(key).setRangeEnd(end(key)).setPrevKv(oneIn(2));
    if (oneIn(3)) {
      watch.addFiltersValue(random.nextInt(2));
    }
    long start = oneIn(4) ? 0 : Math.clamp(revision(), 1, current.getAsLong() + 1);
    return watch.setStartRevision(start).build();
  }

  static TxnRequest putAll() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    KEYS.forEach(key -> txn.addSuccessBuilder().getRequestPutBuilder().setKey(key));
    return txn.build();
  }

  static DeleteRangeRequest deleteAll() {
    return DeleteRangeRequest.newBuilder().setKey(KEYS.getFirst()).setRangeEnd(NO_END).build();
  }

  private RangeRequest range() {
    ByteString key = key();
    return RangeRequest.newBuilder()
        .setKey(key)
        .setRangeEnd(end(key))
        .setLimit(oneIn(3) ? random.nextInt(-1, 5) : 0)
        .setRevision(revisionOneIn(4))
        .setSortOrderValue(oneIn(2) ? random.nextInt(3) : 0)
        .setSortTargetValue(oneIn(2) ? random.nextInt(5) : 0)
        .setSerializable(oneIn(5))
        .setKeysOnly(oneIn(5))
        .setCountOnly(oneIn(8))
        .setMinModRevision(lowerBound())
        .setMaxModRevision(revisionOneIn(8))
        .setMinCreateRevision(lowerBound())
        .setMaxCreateRevision(revisionOneIn(8))
        .build();
  }

  /// Avoids negative revisions. They mean the latest revision, but in a transaction etcd treats
  /// them as compacted.
  private RangeRequest rangeStep() {
    RangeRequest range = range();
    return range.toBuilder().setRevision(Math.max(0, range.getRevision())).build();
  }

  private PutRequest put() {
    boolean ignoreValue = oneIn(12);
    return PutRequest.newBuilder()
        .setKey(key())
        .setValue(ignoreValue && !oneIn(6) ? ByteString.EMPTY : of(VALUES))
        .setLease(oneIn(4) ? of(LEASES) : 0)
        .setPrevKv(oneIn(2))
        .setIgnoreValue(ignoreValue)
        .setIgnoreLease(oneIn(12))
        .build();
  }

  /// @param mayBeOpen whether the range may be open-ended; false in a transaction, where etcd does
  ///   not detect that such a range overlaps a put, and can then crash
  private DeleteRangeRequest delete(boolean mayBeOpen) {
    ByteString key = key();
    ByteString end = oneIn(2) ? ByteString.EMPTY : end(key);
    return DeleteRangeRequest.newBuilder()
        .setKey(key)
        .setRangeEnd(mayBeOpen || !end.equals(NO_END) ? end : ByteString.EMPTY)
        .setPrevKv(oneIn(2))
        .build();
  }

  private TxnRequest txn(int depth) {
    return TxnRequest.newBuilder()
        .addAllCompare(Stream.generate(this::compare).limit(random.nextInt(3)).toList())
        .addAllSuccess(Stream.generate(() -> step(depth)).limit(random.nextInt(4)).toList())
        .addAllFailure(Stream.generate(() -> step(depth)).limit(random.nextInt(3)).toList())
        .build();
  }

  /// Whether a nested transaction deletes a key that an earlier one puts. etcd's check for
  /// duplicates overlooks this, and the manual lists how the events then differ.
  private static boolean undoesPut(TxnRequest txn) {
    for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      List<ByteString> put = new ArrayList<>();
      for (RequestOp nested : branch.stream().filter(RequestOp::hasRequestTxn).toList()) {
        if (undoesPut(nested.getRequestTxn())
            || leaves(nested).anyMatch(step -> put.stream().anyMatch(key -> deletes(step, key)))) {
          return true;
        }
        leaves(nested)
            .filter(RequestOp::hasRequestPut)
            .forEach(step -> put.add(step.getRequestPut().getKey()));
      }
    }
    return false;
  }

  static boolean mayWrite(Message request) {
    return request instanceof TxnRequest txn
        ? !leaves(RequestOp.newBuilder().setRequestTxn(txn).build())
            .allMatch(RequestOp::hasRequestRange)
        : request instanceof PutRequest || request instanceof DeleteRangeRequest;
  }

  private static Stream<RequestOp> leaves(RequestOp step) {
    TxnRequest txn = step.getRequestTxn();
    return step.hasRequestTxn()
        ? Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
            .flatMap(DrawnRequests::leaves)
        : Stream.of(step);
  }

  private static boolean deletes(RequestOp step, ByteString key) {
    DeleteRangeRequest range = step.getRequestDeleteRange();
    Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
    return step.hasRequestDeleteRange()
        && (range.getRangeEnd().isEmpty()
            ? key.equals(range.getKey())
            : order.compare(range.getKey(), key) <= 0
                && order.compare(key, range.getRangeEnd()) < 0);
  }

  private RequestOp step(int depth) {
    RequestOp.Builder step = RequestOp.newBuilder();
    return switch (random.nextInt(depth < DEPTH_MAX ? 7 : 6)) {
      case 0, 1 -> step.setRequestRange(rangeStep()).build();
      case 2, 3, 4 -> step.setRequestPut(put()).build();
      case 5 -> step.setRequestDeleteRange(delete(false)).build();
      default -> step.setRequestTxn(txn(depth + 1)).build();
    };
  }

  private Compare compare() {
    ByteString key = key();
    Compare.Builder compare =
        Compare.newBuilder()
            .setKey(key)
            .setRangeEnd(oneIn(3) ? end(key) : ByteString.EMPTY)
            .setResultValue(random.nextInt(4))
            .setTargetValue(random.nextInt(LEASE_TARGET + 1));
    return switch (compare.getTarget()) {
      case VERSION -> compare.setVersion(random.nextInt(4)).build();
      case CREATE -> compare.setCreateRevision(oneIn(3) ? 0 : revision()).build();
      case MOD -> compare.setModRevision(oneIn(3) ? 0 : revision()).build();
      case VALUE -> compare.setValue(of(VALUES)).build();
      case UNRECOGNIZED -> {
        UnknownFieldSet.Field lease =
            UnknownFieldSet.Field.newBuilder().addVarint(oneIn(2) ? 0 : of(LEASES)).build();
        yield compare
            .setUnknownFields(UnknownFieldSet.newBuilder().addField(LEASE_FIELD, lease).build())
            .build();
      }
    };
  }

  private Message lease() {
    long id = of(LEASES);
    long ttl = oneIn(10) ? TTL_MAX + random.nextInt(2) : TTL_MIN + random.nextInt(TTL_MIN);
    return switch (random.nextInt(7)) {
      case 0, 1, 2 -> LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build();
      case 3 -> LeaseRevokeRequest.newBuilder().setID(id).build();
      case 4 -> LeaseKeepAliveRequest.newBuilder().setID(id).build();
      default -> LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(!oneIn(4)).build();
    };
  }

  /// A request just within one of etcd's limits, or just beyond it.
  private Message large() {
    int beyond = random.nextInt(2);
    if (oneIn(2)) {
      ByteString key = of(KEYS);
      // So many copies of the largest value exceed the limit of a read's response.
      RangeRequest.Builder range =
          RangeRequest.newBuilder().setKey(key).setKeysOnly(holdsLargeValue.test(key));
      RequestOp read = RequestOp.newBuilder().setRequestRange(range).build();
      return TxnRequest.newBuilder()
          .addAllSuccess(Collections.nCopies(STEPS_MAX + beyond, read))
          .build();
    }
    return largestPut(of(KEYS), 64 * beyond);
  }

  static PutRequest largestPut(ByteString key, int excessBytes) {
    // The limit also covers the key and etcd's own header.
    ByteString value = ByteString.copyFrom(new byte[REQUEST_BYTES_MAX - 64 + excessBytes]);
    return PutRequest.newBuilder().setKey(key).setValue(value).build();
  }

  private ByteString key() {
    return oneIn(80) ? ByteString.EMPTY : of(KEYS);
  }

  /// A random range end: none, open-ended, the end of a prefix, or any key (even before the start).
  private ByteString end(ByteString key) {
    return switch (random.nextInt(5)) {
      case 0 -> ByteString.EMPTY;
      case 1, 2 -> NO_END;
      case 3 -> key.concat(bytes("\u00ff"));
      default -> of(KEYS);
    };
  }

  /// Like [#end], but never produces an empty range.
  ByteString validEnd(ByteString key) {
    return validEnd(key, end(key));
  }

  static ByteString validEnd(ByteString key, ByteString end) {
    boolean after = ByteString.unsignedLexicographicalComparator().compare(key, end) < 0;
    return after || end.equals(NO_END) ? end : ByteString.EMPTY;
  }

  /// Never returns the next revision. In a transaction, that would select the transaction's own
  /// writes, and no client can predict their revision in our store.
  private long lowerBound() {
    long revision = revisionOneIn(8);
    return revision == current.getAsLong() + 1 ? revision + 1 : revision;
  }

  private long revisionOneIn(int times) {
    return oneIn(times) ? revision() : 0;
  }

  /// A random revision: usually recent, but sometimes old, future or negative.
  private long revision() {
    long now = current.getAsLong();
    return switch (random.nextInt(20)) {
      case 0 -> -1;
      case 1, 2 -> now + random.nextInt(1, 3);
      case 3 -> random.nextLong(now) + 1;
      default -> Math.max(1, now - random.nextInt(random.nextInt(1, 30)));
    };
  }

  <T> T of(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFrom(text, ISO_8859_1);
  }
}
