package dev.dcore.node.messaging;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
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

/// Finds and breaks deadlocks of handlers that send to each other. Thread-safe.
///
/// A handler that waits for its own send waits for the receiver's handler, which may wait for a
/// send in turn. So a node whose handler has sends that do not advance follows these edges from
/// member to member (edge chasing, as by Chandy, Misra and Haas, 1983). If they lead back, that
/// handler's sends count as on their way once they are queued, until the oldest one has advanced.
/// Their order stays, and the queue's limit refuses what is too much.
final class SendCycles {
  /// The request for the members that the handler of one sender waits for.
  static final String NAME = "dcore-send-waits";

  /// Far longer than a receiver that works needs to open its window.
  private static final Duration PATIENCE = Duration.ofMillis(250);

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// The handlers of one sender's messages on one node, which run one at a time.
  private record Mailbox(String node, String sender) {}

  /// A send whose future a handler may wait for.
  ///
  /// @param release completes that future as soon as the message is queued
  private record Send(String to, CompletableFuture<?> done, Runnable release) {}

  /// The sends of one mailbox's handlers.
  private static final class Waits {
    final Set<Send> sends = new LinkedHashSet<>();

    /// Not done while the mailbox is in a cycle.
    CompletableFuture<?> blocked = CompletableFuture.completedFuture(null);
  }

  private final MessageBus bus;

  /// By sender; guarded by this.
  private final Map<String, Waits> mailboxes = new HashMap<>();

  SendCycles(MessageBus bus) {
    this.bus = bus;
  }

  /// @param sender whose message the calling handler has
  /// @param done when the message is on its way
  /// @param queued when this node has taken it; never when it is refused
  /// @return for the handler
  synchronized <A> CompletableFuture<A> watch(
      NodeId sender, String to, CompletableFuture<A> done, CompletableFuture<A> queued) {
    CompletableFuture<A> released = done.copy();
    Runnable release =
        () -> {
          var _ = queued.thenAcceptAsync(released::complete, bus.scheduler());
        };
    Waits waits = mailboxes.computeIfAbsent(sender.toString(), this::begin);
    if (waits.blocked.isDone()) {
      Send send = new Send(to, done, release);
      waits.sends.add(send);
      var _ = done.whenComplete((_, _) -> forget(waits, send));
    } else {
      release.run();
    }
    return released;
  }

  private synchronized void forget(Waits waits, Send send) {
    waits.sends.remove(send);
  }

  private Waits begin(String sender) {
    Waits waits = new Waits();
    bus.scheduler().execute(() -> chase(sender, waits));
    return waits;
  }

  private void chase(String sender, Waits waits) {
    do {
      Send oldest = oldest(waits);
      bus.scheduler().pause(PATIENCE);
      if (oldest != null && !oldest.done().isDone() && isInCycle(sender)) {
        release(waits, oldest);
      }
    } while (!endIfIdle(sender, waits));
  }

  private synchronized @Nullable Send oldest(Waits waits) {
    return waits.sends.stream().findFirst().orElse(null);
  }

  private synchronized void release(Waits waits, Send oldest) {
    waits.blocked = oldest.done();
    waits.sends.forEach(each -> each.release().run());
    waits.sends.clear();
  }

  private synchronized boolean endIfIdle(String sender, Waits waits) {
    return waits.sends.isEmpty() && waits.blocked.isDone() && mailboxes.remove(sender, waits);
  }

  private boolean isInCycle(String sender) {
    List<Member> members;
    try {
      members = bus.context().members();
    } catch (IllegalStateException _) {
      return false; // The node is overloaded, so this is tried again.
    }
    if (members.isEmpty()) {
      return false; // The node is stopped.
    }
    Mailbox own = new Mailbox(members.getFirst().id().toString(), sender);
    return reaches(own, own, new HashSet<>());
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

  /// A member that does not answer, or is of a release without this request, waits for none.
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

  /// Answers [#NAME].
  ///
  /// @param sender its id
  /// @return ids of members, one on each line
  byte[] awaitedFor(byte[] sender) {
    List<Send> sends = new ArrayList<>();
    synchronized (this) {
      Waits waits = mailboxes.get(new String(sender, StandardCharsets.UTF_8));
      if (waits != null) {
        sends.addAll(waits.sends);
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
