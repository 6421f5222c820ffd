package dev.dcore.checks.etcd;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;

/// An order-preserving mapping between etcd's revisions, which are consecutive from 1, and ours,
/// which have gaps.
final class RevisionMap {
  /// Beyond any position that the log reaches during a test.
  private static final long FUTURE = 1L << 40;

  /// Index `r - 1` holds our equivalent of etcd's revision `r`.
  private final List<Long> ours = new ArrayList<>();

  /// @param first our revision while the store is empty
  RevisionMap(long first) {
    ours.add(first);
  }

  /// etcd's current revision.
  long current() {
    return ours.size();
  }

  /// Our equivalent of a revision that etcd has already reached.
  long ours(long revision) {
    return ours.get((int) revision - 1);
  }

  /// Records our equivalent of etcd's next revision.
  void add(long revision) {
    assertTrue(revision > ours.getLast(), "a write did not raise the revision " + revision);
    ours.add(revision);
  }

  /// Translates a request for etcd into the same request for our store.
  <M extends Message> M toOurs(M request) {
    return mapped(request, (field, revision) -> toOurs(field, revision));
  }

  private long toOurs(String field, long revision) {
    if (revision <= 0) {
      return revision;
    }
    if (revision <= current()) {
      return ours(revision);
    }
    // A watch may start at the next change. Any other future revision must map to a value beyond
    // the gap that follows our latest revision.
    return field.equals("start_revision") ? ours.getLast() + 1 : FUTURE + revision;
  }

  /// Translates our store's response into the response that etcd should give. Only a header's
  /// revision may fall in a gap; anywhere else, it is negated so that the comparison fails.
  <M extends Message> M toEtcds(M response) {
    return mapped(response, (field, revision) -> toEtcds(field, revision));
  }

  private long toEtcds(String field, long revision) {
    int index = Collections.binarySearch(ours, revision);
    if (index >= 0) {
      return index + 1L;
    }
    return field.equals("revision") ? -index - 1L : -revision;
  }

  /// Replaces each field, at any depth, whose name ends with `revision`.
  private static <M extends Message> M mapped(M message, BiFunction<String, Long, Long> map) {
    return Messages.rewritten(
        message,
        builder ->
            builder
                .getAllFields()
                .forEach(
                    (field, value) -> {
                      if (field.getName().endsWith("revision")) {
                        builder.setField(field, map.apply(field.getName(), (Long) value));
                      }
                    }));
  }
}
