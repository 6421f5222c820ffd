package dev.dcore.sim.junit;

import dev.dcore.sim.threads.Carrier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;

/// Keeps Jupiter from executing a [SimulatedTest] anywhere but in one of its seeds. Outside the
/// simulator, the test fails. In a run that only lists a method's invocations, they are skipped.
final class OnlySimulated implements ExecutionCondition, InvocationInterceptor {
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (Carrier.current() == null) {
      throw new ExtensionConfigurationException(
          "@SimulatedTest needs the JUnit engine dcore-simulator: do not exclude that engine, and"
              + " put the simulator on the class path, not the module path");
    }
    return isListing(context)
            && context.getUniqueId().matches(".*/\\[(method|test-template-invocation):[^/]*")
        ? ConditionEvaluationResult.disabled("this run only lists the tests")
        : ConditionEvaluationResult.enabled("this is a simulated run");
  }

  @Override
  public void interceptDynamicTest(
      Invocation<@Nullable Void> invocation,
      DynamicTestInvocationContext test,
      ExtensionContext context)
      throws Throwable {
    if (isListing(context)) {
      invocation.skip();
    } else {
      invocation.proceed();
    }
  }

  private static boolean isListing(ExtensionContext context) {
    return context.getConfigurationParameter("dcore.listing").isPresent();
  }
}
