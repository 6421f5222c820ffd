package dev.dcore.checks.etcd;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// One gRPC stream with any number of watches. Confined to one thread.
final class WatchStream implements AutoCloseable {
  private final BlockingQueue<WatchResponse> arriving = new LinkedBlockingQueue<>();
  private final List<WatchResponse> received = new ArrayList<>();
  private final StreamObserver<WatchRequest> requests;
  private volatile String state = "is open";

  WatchStream(Channel channel) {
    this.requests =
        WatchGrpc.newStub(channel)
            .watch(
                new StreamObserver<>() {
                  @Override
                  public void onNext(WatchResponse response) {
                    arriving.add(response);
                  }

                  @Override
                  public void onError(Throwable error) {
                    state = "has failed: " + error;
                  }

                  @Override
                  public void onCompleted() {
                    state = "has ended";
                  }
                });
  }

  /// @return the server's confirmation or rejection
  WatchResponse create(WatchCreateRequest watch) throws InterruptedException {
    requests.onNext(WatchRequest.newBuilder().setCreateRequest(watch).build());
    await(received.size(), "a confirmation", WatchResponse::getCreated);
    return received.getLast();
  }

  /// Waits for the event at this revision, then cancels the watch unless the server already has.
  ///
  /// @return the response that ended the watch, with all of the watch's events. How events are
  ///   grouped into responses depends on timing, but no revision may be split.
  WatchResponse finish(long id, long revision) throws InterruptedException {
    Predicate<WatchResponse> ofWatch = each -> each.getWatchId() == id && !each.getCreated();
    Predicate<WatchResponse> ended = ofWatch.and(WatchResponse::getCanceled);
    await(0, "revision " + revision, ended.or(ofWatch.and(each -> last(each) >= revision)));
    if (received.stream().noneMatch(ended)) {
      WatchRequest.Builder cancel = WatchRequest.newBuilder();
      cancel.getCancelRequestBuilder().setWatchId(id);
      requests.onNext(cancel.build());
      await(received.size(), "the end of watch " + id, ended);
    }
    List<WatchResponse> responses = received.stream().filter(ofWatch).toList();
    List<Event> events = new ArrayList<>();
    for (WatchResponse each : responses) {
      assertTrue(
          events.isEmpty()
              || each.getEventsCount() == 0
              || each.getEvents(0).getKv().getModRevision()
                  > events.getLast().getKv().getModRevision(),
          "a revision is split between two responses");
      assertTrue(isInRevisionOrder(each), "events are out of order");
      assertTrue(each.getHeader().getRevision() >= last(each), "a header is behind its events");
      events.addAll(each.getEventsList());
    }
    return responses.getLast().toBuilder().clearHeader().addAllEvents(events).build();
  }

  private static boolean isInRevisionOrder(WatchResponse response) {
    List<Long> revisions =
        response.getEventsList().stream().map(event -> event.getKv().getModRevision()).toList();
    return revisions.equals(revisions.stream().sorted().toList());
  }

  private static long last(WatchResponse response) {
    return response.getEventsCount() == 0
        ? 0
        : response.getEventsList().getLast().getKv().getModRevision();
  }

  /// @param from the index of the first response to consider
  private void await(int from, String what, Predicate<WatchResponse> wanted)
      throws InterruptedException {
    for (int index = from; ; index++) {
      if (index == received.size()) {
        WatchResponse next = arriving.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertTrue(next != null, () -> what + " does not arrive; the stream " + state);
        received.add(next);
      }
      if (wanted.test(received.get(index))) {
        return;
      }
    }
  }

  @Override
  public void close() {
    requests.onError(new IllegalStateException("the test is done with this stream"));
  }
}
