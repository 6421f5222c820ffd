package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.internal.store.etcd.WatchEvent;
import dev.dcore.kernel.internal.store.etcd.WatchRequest.Create;
import dev.dcore.kernel.internal.store.etcd.WatchResponse;
import java.util.ArrayList;
import java.util.List;

/// Checks the responses of one watch against etcd's guarantees.
///
/// Each response, other than a cancellation, claims that all events up to its revision have been
/// delivered. It must therefore contain exactly the events since the previous response, correctly
/// filtered and with the right previous values. This one check covers the guarantees that etcd
/// calls "ordered", "unique", "reliable", "atomic" and "bookmarkable". Applied to a resumed watch,
/// it also covers "resumable".
final class EtcdWatch {
  final Create request;
  private final Incarnation incarnation;
  private final List<Span> spans = new ArrayList<>();

  /// The watch has received all events up to this revision.
  private long deliveredRevision;

  private boolean ended;

  /// The events of one response, which covers the revisions in `(after, through]`.
  private record Span(long after, long through, List<WatchEvent> events) {}

  /// Starts checking a watch that has just been created.
  ///
  /// @param minRevision the highest revision that the node had returned before the watch was
  ///   requested
  EtcdWatch(Incarnation incarnation, Create request, long minRevision, WatchResponse created) {
    this.incarnation = incarnation;
    this.request = request;
    deliveredRevision =
        request.startRevision() == 0 ? created.revision() : request.startRevision() - 1;
    check(
        created.revision() >= minRevision,
        "%s was created at revision %d, but its node had already returned revision %d",
        this,
        created.revision(),
        minRevision);
  }

  long deliveredRevision() {
    return deliveredRevision;
  }

  boolean hasEnded() {
    return ended;
  }

  void onResponse(WatchResponse response) {
    if (response.canceled()) {
      long compacted = response.compactRevision();
      check(
          compacted == 0 || compacted > deliveredRevision + 1,
          "%s at revision %d is canceled, though it could resume at %d",
          this,
          deliveredRevision,
          compacted);
      ended = true;
      return;
    }
    long revision = response.revision();
    check(!ended, "%s received a response after it was canceled", this);
    check(
        revision >= deliveredRevision,
        "%s received revision %d after revision %d",
        this,
        revision,
        deliveredRevision);
    spans.add(new Span(deliveredRevision, revision, response.events()));
    deliveredRevision = revision;
  }

  /// Compares the events that the watch received with those in the history.
  ///
  /// @param last the revision up to which the history is complete
  /// @return the number of events compared
  int verify(EtcdHistory history, long last) {
    int events = 0;
    for (Span span : spans.stream().filter(each -> each.through <= last).toList()) {
      List<String> expected =
          history.events(request.key(), request.rangeEnd(), span.after, span.through).stream()
              .filter(event -> !(event.deleted() ? request.noDelete() : request.noPut()))
              .map(event -> format(request.prevKv() ? event : new WatchEvent(event.kv(), null)))
              .toList();
      List<String> actual = span.events.stream().map(EtcdWatch::format).toList();
      int firstMismatch = 0;
      while (firstMismatch < Math.min(actual.size(), expected.size())
          && actual.get(firstMismatch).equals(expected.get(firstMismatch))) {
        firstMismatch++;
      }
      check(
          actual.equals(expected),
          "between revisions %d and %d, %s received %s, expected %s",
          span.after,
          span.through,
          this,
          firstMismatch < actual.size() ? actual.get(firstMismatch) : "nothing",
          firstMismatch < expected.size() ? expected.get(firstMismatch) : "nothing");
      events += actual.size();
    }
    return events;
  }

  private static String format(WatchEvent event) {
    return EtcdHistory.format(event.kv()) + " after " + EtcdHistory.format(event.prevKv());
  }

  @Override
  public String toString() {
    return "a watch of " + EtcdHistory.text(request.key()) + " on " + incarnation;
  }
}
