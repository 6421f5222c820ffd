package dev.dcore.sim.program;

import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// Runs the tests for skipped messages, failed jobs and late takes against mutants.
@SuppressWarnings("JUnitMethodInvoked") // JUnit cannot run a test against mutated classes.
public final class RedeliveryRun implements LongFunction<List<String>> {
  /// @return the first failure, if there is one
  @Override
  public List<String> apply(long seed) {
    return Stream.<Simulated.Program>of(
            () -> new RedeliveryTest(false).subscriberSkipsOnlyTheMessageThatItFailsOn(),
            () -> new JobQueueTest().aLateWorkerLeavesTheLastFailureOfAJob(),
            () -> new JobQueueTest().aTakeThatCommitsAfterItsTimeoutStrandsNoJob(12))
        .map(program -> Simulated.attempt(Runs.calm(seed), program).why())
        .filter(why -> !why.isEmpty())
        .limit(1)
        .toList();
  }
}
