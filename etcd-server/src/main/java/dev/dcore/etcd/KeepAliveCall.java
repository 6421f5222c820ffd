package dev.dcore.etcd;

import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.node.internal.etcd.EtcdService;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/// A stream of lease renewals. They run concurrently, and are answered in the order of the
/// requests.
final class KeepAliveCall implements Method.Handler {
  /// Maximum number of concurrent renewals. It is high enough that a client renews thousands of
  /// leases within a few round trips to the leader.
  private static final int IN_FLIGHT_MAX = 512;

  private final Call call;
  private final EtcdService service;
  private final Responses responses;
  private final Deque<CompletableFuture<EtcdResponse.Lease>> renewals = new ArrayDeque<>();

  /// The number of requests whose responses are not yet written to the socket.
  private int inFlight;

  private boolean inputEnded;

  /// Whether the server is stopping and ignores new requests. The client will retry them at another
  /// member.
  private boolean stopping;

  KeepAliveCall(Call call, EtcdService service, Responses responses) {
    this.call = call;
    this.service = service;
    this.responses = responses;
  }

  @Override
  public void onRequest(Message request) {
    if (stopping) {
      return;
    }
    CompletableFuture<EtcdResponse.Lease> renewal =
        call.attempt(request, () -> service.leaseKeepAlive(((Wire.Lease) request).getID()));
    renewals.add(renewal);
    if (++inFlight == IN_FLIGHT_MAX) {
      call.pause();
    }
    call.await(renewal, _ -> sendCompletedRenewals());
  }

  @Override
  public void onLastRequest() {
    inputEnded = !stopping;
    sendCompletedRenewals();
  }

  /// Returns whether the stopping server may end this stream now. It may once the grace period is
  /// over and all renewals are answered. Ending the stream earlier would fail clients of the JSON
  /// gateway, which open a stream for each renewal and expect a response on it.
  @Override
  public boolean onStopping(boolean gracePeriodOver) {
    stopping = gracePeriodOver;
    return stopping && renewals.isEmpty();
  }

  private void sendCompletedRenewals() {
    while (!renewals.isEmpty() && renewals.getFirst().state() == Future.State.SUCCESS) {
      call.send(responses.lease(renewals.removeFirst().join()), this::onSent);
    }
    if (inputEnded && renewals.isEmpty()) {
      call.finish(Status.OK);
    }
  }

  private void onSent() {
    inFlight--;
    call.resume();
  }
}
