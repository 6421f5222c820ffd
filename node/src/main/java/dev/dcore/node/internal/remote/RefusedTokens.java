package dev.dcore.node.internal.remote;

import dev.dcore.kernel.transport.Address;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminClient.Refused;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/// Caches agents' rejections of a token, and fails further calls locally during a backoff. Without
/// it, a client whose token was revoked would flood the agent and its audit log with retries.
/// Thread-safe.
///
/// The backoff grows with the length of the failure: a token that has been rejected for 5 seconds
/// is tried again 5 seconds later. The maximum is one minute. A new token that had not yet
/// propagated to the agent is therefore retried quickly. A different token is tried immediately.
final class RefusedTokens {
  /// How long a token must keep being rejected before the backoff starts. A newly granted token
  /// normally reaches all agents within this time.
  private static final long GRACE_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long BACKOFF_NANOS_MAX = Duration.ofMinutes(1).toNanos();
  private static final int AGENTS_MAX = 1_000;

  private record Refusal(String token, String message, long firstNanos, long lastNanos) {
    boolean isBackingOff(long nowNanos) {
      long rejectedForNanos = lastNanos - firstNanos;
      return rejectedForNanos >= GRACE_NANOS
          && nowNanos - lastNanos < Math.min(rejectedForNanos, BACKOFF_NANOS_MAX);
    }
  }

  private final LongSupplier clock;

  // The latest rejection by each agent. Guarded by `this`.
  private final Map<Address, Refusal> refusals = new LinkedHashMap<>();

  RefusedTokens(LongSupplier clock) {
    this.clock = clock;
  }

  /// Runs the attempt. During a backoff, throws the cached rejection instead.
  <T> T unlessRefused(AdminClient agent, Failover.Attempt<T> attempt) throws IOException {
    requireNoBackoff(agent);
    try {
      T answer = attempt.at(agent);
      onAccepted(agent);
      return answer;
    } catch (Refused e) {
      if (e.status() == Failover.UNAUTHORIZED) {
        onRefused(agent, String.valueOf(e.getMessage()));
      }
      throw e;
    }
  }

  private synchronized void requireNoBackoff(AdminClient agent) throws Refused {
    Refusal last = refusals.get(agent.address());
    if (last != null && last.token.equals(agent.token()) && last.isBackingOff(clock.getAsLong())) {
      throw new Refused(Failover.UNAUTHORIZED, last.message);
    }
  }

  private synchronized void onAccepted(AdminClient agent) {
    refusals.remove(agent.address());
  }

  private synchronized void onRefused(AdminClient agent, String message) {
    long now = clock.getAsLong();
    Refusal last = refusals.remove(agent.address());
    long first = last != null && last.token.equals(agent.token()) ? last.firstNanos : now;
    if (refusals.size() >= AGENTS_MAX) {
      refusals.clear();
    }
    refusals.put(agent.address(), new Refusal(agent.token(), message, first, now));
  }
}
