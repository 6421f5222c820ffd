package dev.dcore.etcd;

import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.WatchRequest;
import dev.dcore.kernel.internal.store.etcd.WatchResponse;
import dev.dcore.node.internal.etcd.EtcdService;
import dev.dcore.node.internal.etcd.EtcdWatchStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A stream of etcd's Watch service. It accepts responses from the store only as fast as the client
/// reads them. The watches of a slow client later catch up from the store's history.
final class WatchCall implements Method.Handler, EtcdWatchStream.Sink {
  /// The number of unsent bytes at which backpressure starts, enough to keep a fast client's socket
  /// busy. The last accepted response may exceed the limit.
  private static final long UNSENT_BYTES_MAX = 256 << 10;

  private final Call call;
  private final EtcdService service;
  private final Responses responses;
  private final AtomicLong unsentBytes = new AtomicLong();
  private @Nullable EtcdWatchStream stream;

  /// The bytes that the stream holds of the port's budget for changes.
  private long reservedBytes;

  /// The unanswered requests to create a watch, oldest first.
  private final Deque<WatchRequest> pendingCreates = new ArrayDeque<>(1);

  /// The watches that may get events, by id.
  private final Map<Long, WatchRequest.Create> openWatches = new HashMap<>();

  /// The watches that are being canceled because their permission was revoked.
  private final Set<Long> revokedWatches = new HashSet<>();

  private WatchCall(Call call, EtcdService service, Responses responses) {
    this.service = service;
    this.call = call;
    this.responses = responses;
  }

  static WatchCall open(Call call, EtcdService service, Responses responses) {
    WatchCall opened = new WatchCall(call, service, responses);
    if (!call.caller().needsPassword()) {
      EtcdWatchStream _ = opened.stream();
    }
    return opened;
  }

  /// Returns the store's watch stream, opening it on first use. This way no stream is opened for a
  /// caller that still has to authenticate with a password.
  private EtcdWatchStream stream() {
    if (stream == null) {
      stream = service.watch(this);
    }
    return stream;
  }

  @Override
  public void onRequest(Message message) {
    WatchRequest request = Requests.watch((Wire.WatchRequest) message);
    if (request != null) {
      forward(request);
    }
  }

  /// Handles a request for which the caller lacks permission, and returns whether to end the call.
  /// As in etcd, denying one watch does not end the whole stream. Only a denied progress request
  /// does.
  @Override
  public boolean onDenied(Message message, EtcdFailed why) {
    Wire.WatchRequest request = (Wire.WatchRequest) message;
    if (request.hasCreateRequest()) {
      forward(new WatchRequest.Denied(reason(why.error())));
    }
    return request.hasProgressRequest();
  }

  private void forward(WatchRequest request) {
    if (request instanceof WatchRequest.Create || request instanceof WatchRequest.Denied) {
      pendingCreates.add(request);
    }
    CompletableFuture<Void> accepted = stream().request(request);
    if (!accepted.isDone()) {
      call.pause();
      var _ = accepted.thenRun(() -> call.later(call::resume));
    }
  }

  /// Formats an error as Go's gRPC does, because clients match on that text.
  private static String reason(EtcdError error) {
    return "rpc error: code = " + Status.goName(error.code()) + " desc = " + error.text();
  }

  /// Cancels the watches that the caller may no longer read after a change of permissions.
  @Override
  public void onRightsChanged(Identity identity) {
    if (!identity.mayAll(Action.READ)) {
      List.copyOf(openWatches.keySet()).forEach(this::cancelUnlessAllowed);
    }
  }

  private void cancelUnlessAllowed(long id) {
    if (!call.identity().may(Action.READ, Objects.requireNonNull(openWatches.get(id)).keys())) {
      openWatches.remove(id);
      revokedWatches.add(id);
      var _ = stream().request(new WatchRequest.Cancel(id));
    }
  }

  private void deliver(WatchResponse response, long size) {
    // Recheck the caller's permissions before sending anything.
    call.review();
    long id = response.watchId();
    if (response.created()) {
      if (pendingCreates.remove() instanceof WatchRequest.Create create && !response.canceled()) {
        openWatches.put(id, create);
        cancelUnlessAllowed(id);
      }
    } else if (revokedWatches.contains(id)) {
      onRevokedWatchResponse(response, size);
      return;
    } else if (response.canceled()) {
      openWatches.remove(id);
    }
    call.send(responses.watch(response), () -> onSent(size));
  }

  /// Handles a response for a watch whose permission was revoked. Remaining events are dropped. The
  /// final cancellation is sent with "permission denied" as its reason.
  private void onRevokedWatchResponse(WatchResponse response, long size) {
    if (response.canceled()) {
      revokedWatches.remove(response.watchId());
      String why = reason(EtcdError.PERMISSION_DENIED);
      call.send(
          responses.watch(response).toBuilder().setCancelReason(why).build(), () -> onSent(size));
    } else {
      onSent(size);
    }
  }

  @Override
  public void onClose() {
    if (stream != null) {
      stream.close();
    }
    setReserved(0);
  }

  private void setReserved(long bytes) {
    call.port.changesBudget.add(bytes - reservedBytes);
    reservedBytes = bytes;
  }

  /// A new reservation waits its turn, so that a lagging stream cannot starve the others. One that
  /// exists is adjusted to the changes that were taken.
  private void grant(long bytes, CompletableFuture<Void> granted) {
    Runnable grant =
        () -> {
          setReserved(bytes);
          granted.complete(null);
        };
    if (reservedBytes == 0 && bytes > 0 && call.port.changesBudget.isContended()) {
      call.port.changesBudget.whenMemoryAvailable(() -> call.unlessEnded(grant));
    } else {
      grant.run();
    }
  }

  // The EtcdWatchStream calls the next four methods on its own threads.

  @Override
  public boolean isReady() {
    return unsentBytes.get() < UNSENT_BYTES_MAX;
  }

  @Override
  public void send(WatchResponse response) {
    long size = EtcdWatchStream.bytes(response);
    unsentBytes.addAndGet(size);
    call.later(() -> call.whenMemoryAvailable(size, () -> deliver(response, size)));
  }

  /// Takes effect after the earlier responses have been charged to the budget for messages.
  @Override
  public CompletableFuture<Void> reserve(long bytes) {
    CompletableFuture<Void> granted = new CompletableFuture<>();
    call.later(() -> call.whenMemoryAvailable(0, () -> grant(bytes, granted)));
    return granted;
  }

  @Override
  public void fail(EtcdFailed why) {
    call.later(() -> call.finish(Status.of(why)));
  }

  private void onSent(long size) {
    long previousUnsent = unsentBytes.getAndAdd(-size);
    if (previousUnsent >= UNSENT_BYTES_MAX && previousUnsent - size < UNSENT_BYTES_MAX) {
      stream().resume();
    }
  }
}
