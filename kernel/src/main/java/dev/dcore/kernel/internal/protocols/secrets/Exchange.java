package dev.dcore.kernel.internal.protocols.secrets;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.limits.Handshakes;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Transfers [Secrets] between this node and one member. [Dissemination] decides when and with
/// whom.
///
/// ```text
/// comparison   -- the digests of all buckets ---->
///              <-- the buckets that differ ------
/// push         -- the entries that it lacks ----->
/// ```
final class Exchange {
  private static final String SUBJECT = "secrets";
  private static final Duration HURRIED_TIMEOUT = Duration.ofSeconds(5);

  /// What exchanges reveal about other members.
  interface Listener {
    /// The member has all of this node's entries, unless [#onFailed] follows.
    void onUpToDate(NodeId member);

    void onAnswered(NodeId member);

    void onFailed(NodeId member);

    /// Another node cannot reach this member.
    void onAskedToRelay(NodeId member);
  }

  private final Host host;
  private final Supplier<Secrets> local;
  private final Consumer<Secrets> adopt;
  private final Listener listener;
  private boolean enabled;
  private long hurriesUntilNanos = Long.MIN_VALUE;

  Exchange(Host host, Supplier<Secrets> local, Consumer<Secrets> adopt, Listener listener) {
    this.host = host;
    this.local = local;
    this.adopt = adopt;
    this.listener = listener;
    host.serve(SUBJECT, (from, body, answer) -> answer.accept(onRequest(from, body)));
  }

  /// Until this call, nothing is sent or accepted.
  void enable() {
    enabled = true;
  }

  /// Gives up sooner on silent members for a while, because keys or rights are at stake.
  /// Certificates can wait as long as a handshake may take.
  void hurry() {
    hurriesUntilNanos = host.nowNanos() + Handshakes.TIMEOUT.toNanos();
  }

  /// Runs anti-entropy with one member, after which both have the same secrets.
  ///
  /// @param relayTo see [SyncMessage]
  /// @param onResult receives the member's secrets before the exchange, or null if it failed
  void compare(NodeId peer, NodeId relayTo, Consumer<@Nullable Secrets> onResult) {
    Secrets atRequest = local.get();
    call(
        peer,
        SyncMessage.comparison(atRequest, relayTo),
        reply -> onResult.accept(reply == null ? null : onCompared(peer, atRequest, reply)));
  }

  private @Nullable Secrets onCompared(NodeId peer, Secrets atRequest, SyncMessage reply) {
    try {
      Secrets theirs =
          reply.digest() == atRequest.digest()
              ? atRequest
              : atRequest.completing(reply.secrets(), reply.omitted());
      if (theirs != local.get()) {
        adopt.accept(local.get().merge(theirs));
        push(peer, local.get().since(theirs));
      }
      listener.onUpToDate(peer);
      return theirs;
    } catch (MalformedFrame _) {
      listener.onFailed(peer);
      return null;
    }
  }

  void push(NodeId to, Secrets delta) {
    if (delta != Secrets.NONE) {
      call(to, SyncMessage.push(local.get(), delta), _ -> {});
    }
  }

  private void call(NodeId to, SyncMessage request, Consumer<@Nullable SyncMessage> onReply) {
    if (enabled) {
      byte[] body = SyncMessage.CODEC.encode(request);
      Duration timeout = host.nowNanos() < hurriesUntilNanos ? HURRIED_TIMEOUT : Handshakes.TIMEOUT;
      host.call(to, SUBJECT, body, timeout.toNanos(), outcome -> onReply.accept(read(to, outcome)));
    } else {
      onReply.accept(null);
    }
  }

  private @Nullable SyncMessage read(NodeId from, Outcome outcome) {
    try {
      if (outcome instanceof Outcome.Ok(byte[] body)) {
        SyncMessage reply = SyncMessage.CODEC.decode(body);
        observe(from, reply);
        listener.onAnswered(from);
        return reply;
      }
    } catch (MalformedFrame _) {
      // An unreadable reply counts as none.
    }
    listener.onFailed(from);
    return null;
  }

  private Outcome onRequest(NodeId from, byte[] body) {
    if (!enabled) {
      return new Outcome.Rejected(
          ErrorCode.FAILED_PRECONDITION, "this node still accepts unencrypted traffic");
    }
    try {
      SyncMessage request = SyncMessage.CODEC.decode(body);
      if (request.isPush()) {
        adopt.accept(local.get().merge(Secrets.decode(request.secrets())));
      }
      observe(from, request);
      if (!request.relayTo().equals(NodeId.NONE)) {
        listener.onAskedToRelay(request.relayTo());
      }
      return new Outcome.Ok(SyncMessage.CODEC.encode(request.reply(local.get())));
    } catch (MalformedFrame e) {
      return new Outcome.Rejected(
          ErrorCode.INVALID_ARGUMENT, "the secrets cannot be read: " + e.reason());
    }
  }

  private void observe(NodeId from, SyncMessage message) {
    if (message.digest() == local.get().digest()) {
      listener.onUpToDate(from);
    }
  }
}
