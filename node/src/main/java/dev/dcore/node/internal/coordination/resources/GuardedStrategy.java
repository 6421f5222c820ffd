package dev.dcore.node.internal.coordination.resources;

import dev.dcore.kernel.resources.Strategy;
import java.util.Objects;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Calls a user's strategy, and falls back to the default if it throws or misbehaves.
record GuardedStrategy(String type, Strategy strategy) implements Strategy {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedStrategy.class);

  @Override
  public Load choose(Question question) {
    return guard(
        "place " + question.name(), () -> chooseCandidate(question), () -> LEAST.choose(question));
  }

  @Override
  public Balance balance() {
    return guard("say how to rebalance", strategy::balance, () -> Balance.NEVER);
  }

  private Load chooseCandidate(Question question) {
    Load chosen = Objects.requireNonNull(strategy.choose(question), "it returned null");
    if (!question.members().contains(chosen)) {
      throw new IllegalArgumentException(chosen.host().name() + " is not among the candidates");
    }
    return chosen;
  }

  private <T> T guard(String action, Supplier<T> call, Supplier<T> fallback) {
    try {
      return Objects.requireNonNull(call.get(), "it returned null");
    } catch (RuntimeException | AssertionError | StackOverflowError | LinkageError e) {
      LOG.warn("the strategy of type {} failed to {}", type, action, e);
      return fallback.get();
    }
  }
}
