package dev.dcore.checks.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.dcore.checks.etcd.GrpcClient.Answer;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchCreateRequest.FilterType;
import io.etcd.jetcd.api.WatchResponse;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Sends each random request to a real etcd and to our store, and asserts that the responses match.
final class Comparison {
  /// Rounds are short, so that few large values accumulate in the store.
  static final int ROUND_CALLS = 200;

  /// Limits failure messages, because a value can be megabytes long.
  private static final int SHOWN_CHARACTERS_MAX = 4_000;

  /// The tolerance for a lease's remaining TTL, which etcd rounds down and the test partly uses up.
  private static final long LEASE_USED_SECONDS_MAX = 1_800;

  private static final int WRITE_RESPONSE_BYTES_MAX = 1_792 << 10;

  private static final Comparator<Event> BY_REVISION_AND_KEY =
      Comparator.<Event>comparingLong(event -> event.getKv().getModRevision())
          .thenComparing(
              event -> event.getKv().getKey(), ByteString.unsignedLexicographicalComparator());

  private final GrpcClient etcd;
  private final GrpcClient ours;
  private final RevisionMap revisions;
  private final DrawnRequests draw;
  private final Map<String, Integer> outcomes = new TreeMap<>();
  private long compacted;

  /// Both stores must be empty.
  Comparison(GrpcClient etcd, GrpcClient ours, long seed) {
    this.etcd = etcd;
    this.ours = ours;
    Message read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
    this.revisions = new RevisionMap(header(ours.call(null, read).response()).getRevision());
    this.draw = new DrawnRequests(seed, revisions::current, this::holdsLargeValue);
  }

  private boolean holdsLargeValue(ByteString key) {
    Message held = etcd.call(null, RangeRequest.newBuilder().setKey(key).build()).response();
    return held == null || held.getSerializedSize() > WRITE_RESPONSE_BYTES_MAX / 2;
  }

  /// How often each status and each watch outcome has been compared.
  Map<String, Integer> outcomes() {
    return outcomes;
  }

  DrawnRequests draw() {
    return draw;
  }

  /// Runs compactions in the first half and watches in the second. They are kept apart because it
  /// depends on timing whether a compaction cancels a watch that is still catching up.
  void round() throws InterruptedException {
    for (int call = 0; call < ROUND_CALLS / 2; call++) {
      compare(draw.oneIn(30) ? draw.compaction() : draw.call());
    }
    try (WatchStream theirs = etcd.watchStream(null);
        WatchStream own = ours.watchStream(null)) {
      Map<Long, WatchCreateRequest> watches = new LinkedHashMap<>();
      for (int call = 0; call < ROUND_CALLS / 2; call++) {
        // Favor early watches, because they can reach back to the last compaction.
        if (draw.oneIn(call < 10 ? 2 : 10)) {
          create(theirs, own, watches);
        } else {
          compare(draw.call());
        }
      }
      compare(DrawnRequests.putAll());
      compare(DrawnRequests.deleteAll());
      for (Map.Entry<Long, WatchCreateRequest> watch : watches.entrySet()) {
        finish(theirs, own, watch.getKey(), watch.getValue());
      }
    }
  }

  private void compare(Message request) {
    var _ = compare(null, request);
  }

  /// @param user the user whose latest token is sent with the request, or null for none
  /// @return whether the request succeeded
  boolean compare(@Nullable String user, Message request) {
    Answer expected = etcd.call(user, request);
    Answer actual = ours.call(user, revisions.toOurs(request));
    boolean beyondLimit = isBeyondWriteLimit(request, expected, actual);
    if (beyondLimit) {
      // Catch up with etcd. If the refused write had an effect, the stores differ from now on.
      outcomes.merge("write refused for its response", 1, Integer::sum);
      actual =
          ours.call(user, revisions.toOurs(Messages.rewritten(request, Comparison::omitValues)));
    }
    assertEquals(expected.status(), actual.status(), () -> "user " + user + ": " + shown(request));
    outcomes.merge(expected.status(), 1, Integer::sum);
    if (expected.response() == null) {
      return false;
    }
    if (header(expected.response()).getRevision() > revisions.current()) {
      revisions.add(header(actual.response()).getRevision());
    }
    if (request instanceof CompactionRequest compaction) {
      compacted = compaction.getRevision();
    }
    if (beyondLimit) {
      Message withoutValues = Messages.rewritten(expected.response(), Comparison::omitValues);
      assertSame(request, withoutValues, actual.response());
      compareValuesAround(user, header(expected.response()).getRevision());
    } else {
      assertSame(request, expected.response(), actual.response());
    }
    return true;
  }

  /// Reads, one key at a time, the values that the response to a write could not hold.
  private void compareValuesAround(@Nullable String user, long revision) {
    for (ByteString key : DrawnRequests.KEYS) {
      RangeRequest.Builder read = RangeRequest.newBuilder().setKey(key);
      var _ = compare(user, read.setRevision(revision - 1).build());
      var _ = compare(user, read.setRevision(revision).build());
    }
  }

  /// Whether we refused a write whose response exceeds the limit in `docs/reference/etcd-api.md`.
  private static boolean isBeyondWriteLimit(Message request, Answer expected, Answer actual) {
    return actual.status().contains("the response would be too large")
        && DrawnRequests.mayWrite(request)
        && expected.response() != null
        && expected.response().getSerializedSize() > WRITE_RESPONSE_BYTES_MAX;
  }

  private static void omitValues(Message.Builder part) {
    switch (part) {
      case RangeRequest.Builder range -> range.setKeysOnly(true);
      case PutRequest.Builder put -> put.clearPrevKv();
      case DeleteRangeRequest.Builder delete -> delete.clearPrevKv();
      case KeyValue.Builder entry -> entry.clearValue();
      case PutResponse.Builder put -> put.clearPrevKv();
      case DeleteRangeResponse.Builder delete -> delete.clearPrevKvs();
      default -> {}
    }
  }

  /// Deletes one value of the largest size, which a write must return, and then two.
  void deleteLargestValues() {
    for (int count = 1; count <= 2; count++) {
      DrawnRequests.KEYS
          .subList(0, count)
          .forEach(key -> compare(DrawnRequests.largestPut(key, 0)));
      compare(DrawnRequests.deleteAll().toBuilder().setPrevKv(true).build());
    }
  }

  /// Compares only whether a user may create a watch.
  void compareCreation(String user, WatchCreateRequest watch) throws InterruptedException {
    try (WatchStream theirs = etcd.watchStream(user);
        WatchStream own = ours.watchStream(user)) {
      WatchResponse expected = theirs.create(watch);
      assertSame(watch, expected, own.create(revisions.toOurs(watch)));
      outcomes.merge(
          "watch of a user " + (expected.getCanceled() ? "refused" : "created"), 1, Integer::sum);
    }
  }

  private void create(WatchStream theirs, WatchStream own, Map<Long, WatchCreateRequest> watches)
      throws InterruptedException {
    WatchCreateRequest watch = draw.watch();
    // etcd 3.4 loses the deletes at the compaction revision; later versions keep them.
    if (compacted > 0 && watch.getStartRevision() == compacted) {
      return;
    }
    WatchResponse expected = theirs.create(watch);
    assertSame(watch, expected, own.create(revisions.toOurs(watch)));
    if (expected.getCanceled()) {
      outcomes.merge("watch refused", 1, Integer::sum);
    } else {
      watches.put(expected.getWatchId(), watch);
    }
  }

  private void finish(WatchStream theirs, WatchStream own, long id, WatchCreateRequest watch)
      throws InterruptedException {
    boolean seesDeletes = !watch.getFiltersList().contains(FilterType.NODELETE);
    long last = revisions.current() - (seesDeletes ? 0 : 1);
    WatchResponse expected = theirs.finish(id, last);
    assertSame(watch, expected, own.finish(id, revisions.ours(last)));
    outcomes.merge(
        expected.getCompactRevision() > 0 ? "watch compacted" : "watch served", 1, Integer::sum);
  }

  private void assertSame(Message request, Message expected, Message actual) {
    Message theirs = Messages.rewritten(expected, Comparison::makeComparable);
    Message own = Messages.rewritten(revisions.toEtcds(actual), Comparison::makeComparable);
    if (!theirs.equals(own)) {
      throw new AssertionError(
          "%s%netcd: %s%nours: %s".formatted(shown(request), shown(theirs), shown(own)));
    }
  }

  /// Normalizes what differs even between two runs of etcd: the IDs and term in headers, tokens,
  /// the order of a lease's keys, and its elapsed time. Also normalizes one difference that the
  /// manual lists: the order of events within a revision.
  private static void makeComparable(Message.Builder builder) {
    if (builder instanceof ResponseHeader.Builder header) {
      header.clearClusterId().clearMemberId().clearRaftTerm();
    } else if (builder instanceof AuthenticateResponse.Builder login) {
      login.clearToken();
    } else if (builder instanceof LeaseTimeToLiveResponse.Builder lease) {
      List<ByteString> keys =
          lease.getKeysList().stream()
              .sorted(ByteString.unsignedLexicographicalComparator())
              .toList();
      long used = lease.getGrantedTTL() - lease.getTTL();
      if (lease.getTTL() > 0 && used >= 0 && used < LEASE_USED_SECONDS_MAX) {
        lease.setTTL(lease.getGrantedTTL());
      }
      lease.clearKeys().addAllKeys(keys);
    } else if (builder instanceof WatchResponse.Builder watch) {
      List<Event> events = watch.getEventsList().stream().sorted(BY_REVISION_AND_KEY).toList();
      watch.clearEvents().addAllEvents(events);
    }
  }

  private static ResponseHeader header(Message response) {
    FieldDescriptor header = response.getDescriptorForType().findFieldByName("header");
    return (ResponseHeader) response.getField(header);
  }

  private static String shown(Message message) {
    String text = TextFormat.printer().emittingSingleLine(true).printToString(message);
    return message.getClass().getSimpleName()
        + " { "
        + text.substring(0, Math.min(text.length(), SHOWN_CHARACTERS_MAX))
        + "}";
  }
}
