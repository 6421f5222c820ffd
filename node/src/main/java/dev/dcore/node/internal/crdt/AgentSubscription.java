package dev.dcore.node.internal.crdt;

import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.crdt.CrdtApi.Changed;
import dev.dcore.node.internal.crdt.CrdtApi.EntryInfo;
import dev.dcore.node.internal.crdt.CrdtPort.Notice;
import dev.dcore.node.internal.endpoints.Events;
import dev.dcore.node.internal.remote.StoreAgents;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// A client's subscription to the changes of a CRDT, which it receives from an agent (a server). If
/// that agent fails, the subscription moves to another agent, which begins by sending all entries
/// again. One thread runs the subscription, and any thread may close it.
final class AgentSubscription implements Subscription {
  private static final Duration RETRY_FIRST = Duration.ofMillis(100);
  private static final Duration RETRY_MAX = Duration.ofSeconds(1);

  private final StoreAgents agents;
  private final ObjectId object;
  private final Consumer<Notice> listener;
  private volatile @Nullable Events<Changed> stream;
  private volatile boolean closed;

  /// Whether the current outage has been logged.
  private boolean warned;

  AgentSubscription(StoreAgents agents, ObjectId object, Consumer<Notice> listener) {
    this.agents = agents;
    this.object = object;
    this.listener = listener;
  }

  void run() {
    Backoff backoff = agents.scheduler().backoff(RETRY_FIRST, RETRY_MAX);
    while (!closed && !Thread.currentThread().isInterrupted()) {
      try {
        read();
      } catch (IOException | IllegalStateException e) {
        if (!closed && !warned) {
          warned = true;
          LoggerFactory.getLogger(AgentSubscription.class)
              .warn("Cannot watch {}, retrying: {}", CrdtNames.describe(object), e.getMessage());
        }
        agents.scheduler().pause(backoff.next());
      }
    }
  }

  private void read() throws IOException {
    try (Events<Changed> events =
        agents.failover().caller(agents.timeout()).stream(
            CrdtApi.WATCH, CrdtApi.Target.of(object))) {
      stream = events;
      warned = false;
      while (!closed) {
        Changed changed = events.next(Long.MAX_VALUE);
        if (changed != null && !closed) {
          EntryInfo entry = changed.entry();
          Item item = entry == null ? null : entry.item();
          Failures.callLogged(listener, new Notice(object, item, changed.complete()));
        }
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    Events<Changed> open = stream;
    if (open != null) {
      open.close();
    }
  }
}
