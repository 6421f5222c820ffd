package dev.dcore.node.internal.messaging;

import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.limits.CircuitBreaker;
import dev.dcore.kernel.internal.base.limits.TokenBucket;
import dev.dcore.node.GuardedRequests;
import dev.dcore.node.MemberChange;
import dev.dcore.node.MessageFailed;
import dev.dcore.node.RequestPolicy;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.Names;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Sends requests with retries. Each member has a circuit breaker and a rate limit, and all members
/// share one retry budget.
public final class RetryingRequests extends GuardedRequests {
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(40);

  private static final Duration BACKOFF_MAX = Duration.ofSeconds(10);

  /// Each request adds this fraction of a retry to the retry budget, so that one request in ten can
  /// be retried in the long run. The budget holds at most [#RETRIES_MAX] retries.
  private static final double RETRIES_PER_REQUEST = 0.1;

  private static final double RETRIES_MAX = 10;

  /// The circuit breaker and rate limit for one member. Thread-safe.
  private final class Target {
    final CircuitBreaker breaker;
    final TokenBucket rate;

    Target() {
      double perSecond = Math.min(policy.perSecond(), 1e12);
      breaker = new CircuitBreaker(policy.failuresMax(), policy.rest().toNanos());
      rate = new TokenBucket(perSecond, Math.max(1, perSecond / 10), scheduler.nanoTime());
    }

    // Takes a token from the rate limit and checks the circuit breaker. Returns null if a request
    // may be sent, and otherwise the error to fail it with.
    synchronized @Nullable MessageFailed checkAdmission(String member) {
      long now = scheduler.nanoTime();
      if (!rate.take(now)) {
        return new MessageFailed(ErrorCode.OVERLOADED, "too many requests per second to " + member);
      }
      return breaker.allows(now)
          ? null
          : new MessageFailed(
              ErrorCode.UNAVAILABLE, member + " does not answer, so requests to it are paused");
    }

    // Reports the outcome of a request to the circuit breaker.
    synchronized void recordOutcome(boolean failed) {
      if (failed) {
        breaker.failed(scheduler.nanoTime());
      } else {
        breaker.succeeded();
      }
    }

    // Opens the circuit breaker at once, because the cluster reports the member as suspect or gone.
    synchronized void trip() {
      breaker.accused(scheduler.nanoTime());
    }
  }

  private final MessageBus bus;
  private final Scheduler scheduler;
  private final RequestPolicy policy;
  private final Map<String, Target> targets = new ConcurrentHashMap<>();
  private final TokenBucket retries;
  private final Subscription memberSubscription;

  RetryingRequests(MessageBus bus, RequestPolicy policy) {
    this.bus = bus;
    this.policy = policy;
    this.scheduler = bus.scheduler();
    this.retries = new TokenBucket(0, RETRIES_MAX, scheduler.nanoTime());
    this.memberSubscription =
        bus.context().subscribe(bus.context().memberChanges(), this::onChange);
  }

  private void onChange(MemberChange change) {
    if (change instanceof MemberChange.Changed(var _, MemberEvent event)) {
      Member member = event.member();
      for (String name : new String[] {member.name(), member.id().toString()}) {
        Target target = targets.get(name);
        if (event.kind() == MemberEvent.Kind.REAPED) {
          targets.remove(name);
        } else if (target != null && member.alive()) {
          target.recordOutcome(false);
        } else if (target != null) {
          target.trip();
        }
      }
    }
  }

  @Override
  public <A> CompletableFuture<A> request(
      String member, Object message, Class<A> answer, Duration timeout) {
    synchronized (retries) {
      retries.add(RETRIES_PER_REQUEST);
    }
    Backoff backoff = scheduler.backoff(BACKOFF_FIRST, BACKOFF_MAX);
    return attempt(
        1, backoff, member, message, answer, scheduler.nanoTime() + MessageBus.nanos(timeout));
  }

  private <A> CompletableFuture<A> attempt(
      int number,
      Backoff backoff,
      String member,
      Object message,
      Class<A> answer,
      long untilNanos) {
    Target target = targets.computeIfAbsent(member, _ -> new Target());
    MessageFailed refusal = target.checkAdmission(member);
    if (refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    Duration remaining = Duration.ofNanos(Math.max(1, untilNanos - scheduler.nanoTime()));
    return bus.request(member, Names.ofMessage(message), message, answer, remaining)
        .whenComplete((_, failure) -> target.recordOutcome(failure != null))
        .exceptionallyCompose(
            failure -> {
              Throwable cause = Failures.causeOf(failure);
              Duration pause = backoff.next();
              boolean shouldRetry =
                  number < policy.attempts()
                      && cause instanceof MessageFailed failed
                      && (policy.repeatable() || !failed.indeterminate())
                      && scheduler.nanoTime() + pause.toNanos() < untilNanos
                      && tryConsumeRetry();
              if (!shouldRetry) {
                return CompletableFuture.failedFuture(cause);
              }
              return CompletableFuture.runAsync(() -> {}, scheduler.after(pause))
                  .thenCompose(
                      _ -> attempt(number + 1, backoff, member, message, answer, untilNanos));
            });
  }

  private boolean tryConsumeRetry() {
    synchronized (retries) {
      return retries.take(scheduler.nanoTime());
    }
  }

  @Override
  public void close() {
    memberSubscription.close();
  }
}
