package dev.dcore.sim.product;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.WatchEvent;
import dev.dcore.kernel.internal.store.etcd.WatchRequest;
import dev.dcore.kernel.internal.store.etcd.WatchRequest.Create;
import dev.dcore.kernel.internal.store.etcd.WatchResponse;
import dev.dcore.node.internal.etcd.EtcdService;
import dev.dcore.node.internal.etcd.EtcdWatchStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Exercises etcd watch streams for the [EtcdClients] workload. Each stream's client randomly
/// creates and cancels watches, requests progress, and sometimes stops reading. Many watches start
/// at the revision that a watch on another node has reached. This class checks that the server
/// sends only what was requested, and only while the client is reading. Each [EtcdWatch] checks its
/// own events.
final class EtcdWatchers {
  private static final int STEPS_MAX = 30;

  /// Maximum number of times that a client sleeps for `WAIT` while it awaits its final responses.
  private static final int WAITS_MAX = 20;

  private static final Duration WAIT = Duration.ofMillis(250);

  private final List<EtcdWatch> allWatches = new ArrayList<>();
  private final SortedMap<String, Long> leasedKeysDeleted = new TreeMap<>();
  private long highestRevision;

  /// Assertion failures from callbacks. Throwing on a node's thread would not fail the run, so they
  /// are saved and rethrown on the workload's thread.
  private final List<AssertionError> violations = new ArrayList<>();

  /// The highest revision in any response with events or progress.
  long highestRevision() {
    return highestRevision;
  }

  /// The revision at which a watch first reported the deletion of each leased key.
  SortedMap<String, Long> leasedKeysDeleted() {
    return leasedKeysDeleted;
  }

  /// Runs [EtcdWatch#verify] on all watches, and returns the number of events that were compared.
  /// `last` is the revision up to which the history is complete.
  int verify(EtcdHistory history, long last) {
    throwFirstViolation();
    return allWatches.stream().mapToInt(watch -> watch.verify(history, last)).sum();
  }

  private void throwFirstViolation() {
    if (!violations.isEmpty()) {
      throw violations.getFirst();
    }
  }

  /// Opens a stream, sends random requests on it, and closes it.
  ///
  /// @param recentRevision a recent revision of the store; many watches start near it
  /// @param write a call that performs a write. It runs just before some of the requests, to test a
  ///   follower that has acknowledged a write but has not applied it yet
  /// @return whether all requests were answered
  boolean round(Load load, EtcdService etcd, long recentRevision, EtcdClients.Call write)
      throws InterruptedException {
    Client client = new Client(load, etcd);
    try (EtcdWatchStream stream = etcd.watch(client)) {
      client.request(stream, randomCreate(load, recentRevision));
      for (int left = load.random.below(STEPS_MAX); left > 0 && load.isFaultStage(); left--) {
        if (load.random.chance(0.3)) {
          attempt(write);
        }
        step(load, client, stream, Math.max(recentRevision, etcd.revision()));
        Thread.sleep(load.millis(0, 1_000));
        client.verify();
      }
      client.ready = true;
      client.request(stream, new WatchRequest.Progress());
      for (int waits = 0; waits < WAITS_MAX && !client.isAnswered() && !client.failed; waits++) {
        Thread.sleep(WAIT);
      }
      client.verify();
      return client.isAnswered();
    }
  }

  private static void attempt(EtcdClients.Call write) throws InterruptedException {
    try {
      write.run();
    } catch (EtcdFailed _) {
      // Ignore the failure here: EtcdClients checks the outcome of every write.
    }
  }

  private void step(Load load, Client client, EtcdWatchStream stream, long recentRevision) {
    switch (load.random.below(8)) {
      case 0, 1, 2 -> client.request(stream, randomCreate(load, recentRevision));
      case 3 -> client.request(stream, new WatchRequest.Cancel(load.random.below(6)));
      case 4, 5 -> client.request(stream, new WatchRequest.Progress());
      default -> {
        client.ready = !client.ready;
        stream.resume();
      }
    }
  }

  /// Returns a random request to create a watch.
  private Create randomCreate(Load load, long recentRevision) {
    String randomKey = EtcdClients.KEYS + load.random.below(EtcdClients.KEY_COUNT);
    List<String> range =
        load.oneOf(
            List.of(
                List.of(randomKey, ""),
                List.of(randomKey, EtcdClients.KEYS + "~"),
                List.of("e/", "e0"),
                List.of("d", "f"))); // This range includes dcore's internal keys.
    long from =
        switch (load.random.below(4)) {
          case 0 -> Math.max(1, recentRevision - load.random.below(80));
          case 1 -> allWatches.isEmpty() ? 1 : randomRecentWatch(load).deliveredRevision() + 1;
          default -> load.sometimes(0.2) ? recentRevision + load.random.between(1, 6) : 0;
        };
    return new Create(
        utf8(range.getFirst()),
        utf8(range.getLast()),
        load.isFaultStage() ? from : Math.min(from, recentRevision),
        load.random.chance(0.5),
        load.random.chance(0.15),
        load.random.chance(0.15),
        load.random.chance(0.6),
        0,
        load.random.chance(0.5));
  }

  private EtcdWatch randomRecentWatch(Load load) {
    return allWatches.get(Math.max(0, allWatches.size() - 1 - load.random.below(20)));
  }

  /// The client's end of a stream.
  private final class Client implements EtcdWatchStream.Sink {
    private final Load load;
    private final EtcdService etcd;
    private final Map<Long, EtcdWatch> watches = new TreeMap<>();

    // The unanswered create requests, each with the node's revision at the time it was sent.
    private final Deque<Map.Entry<Create, Long>> pendingCreates = new ArrayDeque<>();

    /// The node's revision at the time that each unanswered progress request was sent.
    private final Deque<Long> pendingProgress = new ArrayDeque<>();

    /// The watches that the server canceled because their history was compacted, and that [#verify]
    /// has not checked yet.
    private final Deque<EtcdWatch> compacted = new ArrayDeque<>();

    /// The ids of the watches that the client has asked to cancel.
    private final Set<Long> canceled = new TreeSet<>();

    boolean ready = true;
    boolean failed;

    Client(Load load, EtcdService etcd) {
      this.load = load;
      this.etcd = etcd;
    }

    void request(EtcdWatchStream stream, WatchRequest request) {
      switch (request) {
        case Create create -> pendingCreates.add(Map.entry(create, etcd.revision()));
        case WatchRequest.Progress _ -> pendingProgress.add(etcd.revision());
        case WatchRequest.Cancel(long id) -> canceled.add(id);
        case WatchRequest.Denied _ -> throw new AssertionError("clients never send Denied");
      }
      var _ = stream.request(request);
    }

    boolean isAnswered() {
      return pendingCreates.isEmpty() && pendingProgress.isEmpty();
    }

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public void fail(EtcdFailed why) {
      failed = true;
    }

    @Override
    public void send(WatchResponse response) {
      try {
        onResponse(response);
      } catch (AssertionError e) {
        violations.add(e);
      }
    }

    private void onResponse(WatchResponse response) {
      check(
          ready && !failed,
          "a stream of %s sends although its client is not reading",
          load.incarnation);
      if (response.created()) {
        onCreated(response);
        return;
      }
      if (!response.canceled()) {
        highestRevision = Math.max(highestRevision, response.revision());
      }
      if (response.watchId() == WatchResponse.NO_WATCH) {
        onProgress(response);
        return;
      }
      EtcdWatch watch = watches.get(response.watchId());
      if (watch == null) {
        throw new AssertionError(
            "a stream of " + load.incarnation + " responds for an unknown watch");
      }
      watch.onResponse(response);
      if (response.compactRevision() != 0) {
        compacted.add(watch);
      } else if (response.canceled()) {
        check(canceled.contains(response.watchId()), "%s is canceled without a request", watch);
      }
      for (WatchEvent event : response.events()) {
        String key = EtcdHistory.text(event.kv().key());
        if (event.deleted() && key.startsWith(EtcdClients.LEASED)) {
          leasedKeysDeleted.putIfAbsent(key, event.kv().modRevision());
        }
      }
    }

    private void onCreated(WatchResponse response) {
      check(
          !pendingCreates.isEmpty(),
          "a stream of %s creates a watch without a request",
          load.incarnation);
      check(
          !response.canceled(),
          "%s refuses a watch: %s",
          load.incarnation,
          response.cancelReason());
      Map.Entry<Create, Long> pendingCreate = pendingCreates.remove();
      EtcdWatch watch =
          new EtcdWatch(
              load.incarnation, pendingCreate.getKey(), pendingCreate.getValue(), response);
      allWatches.add(watch);
      check(
          watches.put(response.watchId(), watch) == null, "%s reuses a watch id", load.incarnation);
    }

    private void onProgress(WatchResponse response) {
      check(
          !pendingProgress.isEmpty(),
          "a stream of %s reports progress without a request",
          load.incarnation);
      long minRevision = pendingProgress.remove();
      check(
          response.revision() >= minRevision,
          "%s reports progress up to revision %d, but had already returned revision %d",
          load.incarnation,
          response.revision(),
          minRevision);
      watches.values().stream()
          .filter(each -> !each.hasEnded())
          .forEach(each -> each.onResponse(response));
    }

    /// Checks each watch that was canceled because of compaction. The last revision that it reached
    /// must indeed no longer be readable.
    void verify() throws InterruptedException {
      throwFirstViolation();
      while (!compacted.isEmpty()) {
        EtcdWatch watch = compacted.remove();
        EtcdRequest.Range historicalRead =
            EtcdRequest.Range.of(utf8("e"), new byte[0], 0, watch.deliveredRevision());
        try {
          var _ = EtcdClients.await(etcd.range(historicalRead));
          check(
              watch.deliveredRevision() == 0,
              "%s is canceled, although its history is available",
              watch);
        } catch (EtcdFailed e) {
          check(
              e.error() != EtcdError.FUTURE_REVISION,
              "%s was canceled as compacted, but its revision is in the future",
              watch);
        }
      }
    }
  }
}
