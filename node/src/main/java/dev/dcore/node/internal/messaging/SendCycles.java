package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Detects and breaks distributed deadlocks between message handlers that send to each other.
/// Thread-safe.
///
/// A node handles the messages from each sender one at a time, in a queue called a *mailbox*. Flow
/// control can hold up a send until the receiver has handled earlier messages. A handler that waits
/// for its send therefore waits for the receiver's handler, which may itself be waiting for a send.
/// When a handler's sends stall, its node follows these wait-for edges from member to member (edge
/// chasing; Chandy, Misra and Haas, 1983).
///
/// If the edges form a cycle, the node breaks it by *releasing* that handler's sends: their futures
/// complete as soon as the messages are queued, rather than when they are sent. This lasts until
/// the oldest stalled message has been sent. Message order is preserved, and the queue's limit
/// still applies.
final class SendCycles {
  /// The name of the request that asks which members a mailbox's handler is waiting for.
  static final String NAME = "dcore-send-waits";

  /// How long a send may stall before the search starts. A healthy receiver is much faster.
  private static final Duration STALL_TIMEOUT = Duration.ofMillis(250);

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// Identifies the messages that one node receives from one sender. They are handled one at a
  /// time.
  private record Mailbox(String node, String sender) {}

  /// A send whose future a handler may wait for.
  ///
  /// @param release completes that future as soon as the message is queued
  private record Send(String to, CompletableFuture<?> done, Runnable release) {}

  /// The pending sends of one mailbox's handlers.
  private static final class PendingSends {
    final Set<Send> sends = new LinkedHashSet<>();

    /// The oldest stalled send at the time a cycle was found. Until it completes, new sends are
    /// released as soon as they are queued.
    CompletableFuture<?> blocked = CompletableFuture.completedFuture(null);
  }

  private final MessageBus bus;

  /// Maps a sender's id to the pending sends of its mailbox. Guarded by this.
  private final Map<String, PendingSends> mailboxes = new HashMap<>();

  SendCycles(MessageBus bus) {
    this.bus = bus;
  }

  /// Tracks a send that a handler has made.
  ///
  /// @param sender the member whose message is being handled
  /// @param done a future that completes when the outgoing message has been sent
  /// @param queued a future that completes when this node has queued the outgoing message. It never
  ///   completes if the message is refused
  /// @return the future to give to the handler
  synchronized <A> CompletableFuture<A> watch(
      NodeId sender, String to, CompletableFuture<A> done, CompletableFuture<A> queued) {
    CompletableFuture<A> released = done.copy();
    Runnable release =
        () -> {
          var _ = queued.thenAcceptAsync(released::complete, bus.scheduler());
        };
    PendingSends pending = mailboxes.computeIfAbsent(sender.toString(), this::startMonitor);
    if (pending.blocked.isDone()) {
      Send send = new Send(to, done, release);
      pending.sends.add(send);
      var _ = done.whenComplete((_, _) -> forget(pending, send));
    } else {
      release.run();
    }
    return released;
  }

  private synchronized void forget(PendingSends pending, Send send) {
    pending.sends.remove(send);
  }

  private PendingSends startMonitor(String sender) {
    PendingSends pending = new PendingSends();
    bus.scheduler().execute(() -> monitor(sender, pending));
    return pending;
  }

  private void monitor(String sender, PendingSends pending) {
    do {
      Send oldest = oldest(pending);
      bus.scheduler().pause(STALL_TIMEOUT);
      if (oldest != null && !oldest.done().isDone() && isInCycle(sender)) {
        release(pending, oldest);
      }
    } while (!endIfIdle(sender, pending));
  }

  private synchronized @Nullable Send oldest(PendingSends pending) {
    return pending.sends.stream().findFirst().orElse(null);
  }

  private synchronized void release(PendingSends pending, Send oldest) {
    pending.blocked = oldest.done();
    pending.sends.forEach(each -> each.release().run());
    pending.sends.clear();
  }

  private synchronized boolean endIfIdle(String sender, PendingSends pending) {
    return pending.sends.isEmpty() && pending.blocked.isDone() && mailboxes.remove(sender, pending);
  }

  private boolean isInCycle(String sender) {
    List<Member> members;
    try {
      members = bus.context().members();
    } catch (IllegalStateException _) {
      return false; // The node is overloaded. The caller will check again later.
    }
    if (members.isEmpty()) {
      return false; // The node is stopped.
    }
    Mailbox localMailbox = new Mailbox(members.getFirst().id().toString(), sender);
    return reaches(localMailbox, localMailbox, new HashSet<>());
  }

  private boolean reaches(Mailbox from, Mailbox goal, Set<Mailbox> seen) {
    for (String receiver : awaitedBy(from)) {
      Mailbox next = new Mailbox(receiver, from.node());
      if (next.equals(goal) || (seen.add(next) && reaches(next, goal, seen))) {
        return true;
      }
    }
    return false;
  }

  /// Asks a mailbox's node which members the mailbox's handler is waiting for. Returns an empty
  /// list if the node does not reply.
  private List<String> awaitedBy(Mailbox mailbox) {
    try {
      byte[] ids =
          bus.request(mailbox.node(), NAME, Bytes.utf8(mailbox.sender()), byte[].class, TIMEOUT)
              .join();
      return new String(ids, StandardCharsets.UTF_8).lines().toList();
    } catch (CompletionException _) {
      return List.of();
    }
  }

  /// Answers the request [#NAME].
  ///
  /// @param sender the id of the mailbox's sender
  /// @return the ids of the awaited members, one per line
  byte[] answerWaitQuery(byte[] sender) {
    List<Send> sends = new ArrayList<>();
    synchronized (this) {
      PendingSends pending = mailboxes.get(new String(sender, StandardCharsets.UTF_8));
      if (pending != null) {
        sends.addAll(pending.sends);
      }
    }
    return Bytes.utf8(
        sends.stream()
            .map(Send::to)
            .distinct()
            .<@Nullable Member>map(bus::member)
            .filter(Objects::nonNull)
            .map(member -> member.id().toString())
            .collect(Collectors.joining("\n")));
  }
}
