package dev.dcore.node.internal.coordination.limiter;

import dev.dcore.kernel.internal.store.limiter.LimiterMachine;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Status;
import dev.dcore.kernel.internal.store.limiter.Rate;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.RateLimiter;
import dev.dcore.node.TextTransaction;
import dev.dcore.node.internal.base.Names;
import dev.dcore.node.internal.store.MachineSteps;
import dev.dcore.node.internal.store.OptimisticTransaction;
import dev.dcore.node.internal.store.Utf8KeyValues;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Implements [RateLimiter], on a member or a client.
public final class StoredLimiter extends RateLimiter {
  /// A transaction is refused once others have taken the last permits this often. On a slow link
  /// the bucket refills before each attempt, so all contenders would try again until their timeout.
  private static final int LOSSES_MAX = 2;

  private final Limiters limiters;
  private final Limiters.Key key;
  private final Rate declared;

  StoredLimiter(Limiters limiters, Limiters.Key key, Rate declared) {
    String _ = name(key.name());
    this.limiters = limiters;
    this.key = key;
    this.declared = declared;
  }

  static String name(String name) {
    return Names.require("the name of a rate limiter", name);
  }

  static Rate rate(double permitsPerSecond, int burst) {
    Rate rate = new Rate(permitsPerSecond, burst);
    if (!rate.problem().isEmpty()) {
      throw new IllegalArgumentException(rate.problem());
    }
    return rate;
  }

  @Override
  public boolean tryAcquire() throws GroupFailed, InterruptedException {
    return limiters.gate(key).acquire(declared, 0);
  }

  @Override
  public boolean acquire(Duration wait) throws GroupFailed, InterruptedException {
    if (wait.isNegative()) {
      throw new IllegalArgumentException("the wait must not be negative");
    }
    return limiters.gate(key).acquire(declared, TimeUnit.NANOSECONDS.convert(wait));
  }

  @Override
  public boolean tryAcquireIn(TextTransaction transaction)
      throws GroupFailed, InterruptedException {
    MachineSteps steps = OptimisticTransaction.stepsOf(transaction);
    PermitGate gate = limiters.gate(key);
    int earlier = steps.count(key);
    if (steps.losses(key) >= LOSSES_MAX || !gate.has(declared, earlier + 1)) {
      return false;
    }
    byte[] charge =
        LimiterMessages.COMMANDS.encode(new LimiterMessages.Charge(key.name(), declared));
    steps.requireCounted(key, LimiterMachine.NAME, charge, LimiterMessages.paid());
    if (earlier == 0) {
      steps.aroundCommit(commit -> () -> gate.commit(steps.count(key), commit));
    }
    return true;
  }

  @Override
  public void setRate(double permitsPerSecond, int burst) throws GroupFailed, InterruptedException {
    Status _ = change(new LimiterMessages.SetRate(key.name(), rate(permitsPerSecond, burst)));
  }

  @Override
  public void resetRate() throws GroupFailed, InterruptedException {
    Status _ = change(new LimiterMessages.Reset(key.name()));
  }

  Status change(LimiterMessages.Command command) throws GroupFailed, InterruptedException {
    Status status = Utf8KeyValues.await(limiters.write(command));
    limiters.gate(key).onRateChanged();
    return status;
  }
}
