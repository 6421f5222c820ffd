package dev.dcore.etcd;

import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.node.internal.etcd.ElectionObserver;
import dev.dcore.node.internal.etcd.EtcdElections;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Handles etcd's `Observe` call, which sends the client each new leader of an election. To provide
/// backpressure, it requests the next leader only after the previous response has been written to
/// the socket.
final class ObserveCall implements Method.Handler {
  private final Call call;
  private final EtcdElections elections;
  private final Responses responses;
  private @Nullable ElectionObserver observer;

  ObserveCall(Call call, EtcdElections elections, Responses responses) {
    this.call = call;
    this.elections = elections;
    this.responses = responses;
  }

  @Override
  public void onRequest(Message request) {
    byte[] name = ((Wire.LeaderRequest) request).getName().toByteArray();
    follow(
        call.attempt(
            request,
            () -> {
              observer = elections.observe(name); // A retry needs a new observer.
              return observer.next();
            }));
  }

  /// Sends the next leader to the client, once that leader is known and there is memory for the
  /// response.
  private void follow(CompletableFuture<EtcdElections.Leader> next) {
    call.await(
        next,
        leader ->
            call.whenMemoryAvailable(
                leader.kv().value().length,
                () -> call.send(responses.leader(leader), this::onSent)));
  }

  private void onSent() {
    follow(Objects.requireNonNull(observer).next());
  }

  @Override
  public void onClose() {
    if (observer != null) {
      observer.close();
    }
  }
}
