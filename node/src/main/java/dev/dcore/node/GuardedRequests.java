package dev.dcore.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.resilience.CircuitBreaker;
import dev.dcore.kernel.resilience.TokenBucket;
import dev.dcore.node.context.Failures;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// Requests as by [Messages#request], which are sent again when they failed, and fail at once when
/// the member does not answer or gets too many. Thread-safe.
///
/// A member that others suspect counts as one that does not answer, until it refutes that.
public final class GuardedRequests implements AutoCloseable {
  private static final long PAUSE_NANOS = Duration.ofMillis(20).toNanos();
  private static final double REPEATED = 0.1;
  private static final double REPETITIONS_MAX = 10;

  /// Each guarded by itself.
  private static final class Target {
    final CircuitBreaker breaker;
    final TokenBucket rate;

    Target(RequestPolicy policy) {
      double perSecond = Math.min(policy.perSecond(), 1e12);
      breaker = new CircuitBreaker(policy.failuresMax(), policy.rest().toNanos());
      rate = new TokenBucket(perSecond, Math.max(1, perSecond / 10), System.nanoTime());
    }

    synchronized String refusal(String member) {
      long now = System.nanoTime();
      if (!rate.take(now)) {
        return "too many requests a second to " + member;
      }
      return breaker.allows(now) ? "" : member + " does not answer; it is tried again soon";
    }

    synchronized void ended(boolean failed) {
      if (failed) {
        breaker.failed(System.nanoTime());
      } else {
        breaker.succeeded();
      }
    }

    synchronized void accused() {
      breaker.accused(System.nanoTime());
    }
  }

  private final Messages messages;
  private final RequestPolicy policy;
  private final Map<String, Target> targets = new ConcurrentHashMap<>();
  private final TokenBucket repetitions = new TokenBucket(0, REPETITIONS_MAX, System.nanoTime());
  private final Subscription members;

  GuardedRequests(Messages messages, RequestPolicy policy, Node node) {
    this.messages = messages;
    this.policy = policy;
    this.members = node.subscribe(this::onChange);
  }

  private void onChange(MemberChange change) {
    if (change instanceof MemberChange.Changed(var _, MemberEvent event)) {
      Member member = event.member();
      for (String name : new String[] {member.name(), member.id().toString()}) {
        Target target = targets.get(name);
        if (target != null && member.alive()) {
          target.ended(false);
        } else if (target != null) {
          target.accused();
        }
      }
    }
  }

  /// Sends a message to one member, and brings its answer.
  ///
  /// @param member a name or an id
  /// @param timeout for all attempts together
  public <A> CompletableFuture<A> request(
      String member, Object message, Class<A> answer, Duration timeout) {
    synchronized (repetitions) {
      repetitions.add(REPEATED);
    }
    return attempt(1, member, message, answer, System.nanoTime() + Messages.nanos(timeout));
  }

  private <A> CompletableFuture<A> attempt(
      int number, String member, Object message, Class<A> answer, long untilNanos) {
    Target target = targets.computeIfAbsent(member, _ -> new Target(policy));
    String refusal = target.refusal(member);
    if (!refusal.isEmpty()) {
      return CompletableFuture.failedFuture(new MessageFailed(refusal, false));
    }
    Duration left = Duration.ofNanos(Math.max(1, untilNanos - System.nanoTime()));
    return messages
        .request(member, message, answer, left)
        .whenComplete((_, failure) -> target.ended(failure != null))
        .exceptionallyCompose(
            failure -> {
              Throwable cause = Failures.causeOf(failure);
              long pause = ThreadLocalRandom.current().nextLong(PAUSE_NANOS << number);
              boolean again =
                  number < policy.attempts()
                      && cause instanceof MessageFailed failed
                      && (policy.repeatable() || !failed.indeterminate())
                      && System.nanoTime() + pause < untilNanos
                      && mayRepeat();
              if (!again) {
                return CompletableFuture.failedFuture(cause);
              }
              Executor later = CompletableFuture.delayedExecutor(pause, TimeUnit.NANOSECONDS);
              return CompletableFuture.runAsync(() -> {}, later)
                  .thenCompose(_ -> attempt(number + 1, member, message, answer, untilNanos));
            });
  }

  private boolean mayRepeat() {
    synchronized (repetitions) {
      return repetitions.take(System.nanoTime());
    }
  }

  /// Ends its watch of the members.
  @Override
  public void close() {
    members.close();
  }
}
