package dev.dcore.sim.junit;

import dev.dcore.sim.base.Jdk;
import dev.dcore.sim.machines.TestProcess;
import dev.dcore.sim.threads.Carrier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/// Keeps Jupiter from executing a [SimulatedTest] anywhere but in one of its seeds. Outside the
/// simulator, the test fails. In a run that only lists a method's invocations, they are skipped.
final class OnlySimulated
    implements ExecutionCondition, InvocationInterceptor, TestExecutionExceptionHandler {
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (!Jdk.isSupported()) {
      throw new ExtensionConfigurationException(Jdk.neededBy("@SimulatedTest"));
    } else if (Carrier.current() == null) {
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

  /// Fails the run at an assertion that the test has not caught. Jupiter itself reports it only
  /// after `@AfterEach`, which may hang or hide the cause.
  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable thrown)
      throws Throwable {
    Carrier carrier = Carrier.current();
    if (carrier != null && (carrier.hasFailedEarly() || thrown instanceof AssertionError)) {
      carrier.fail(thrown);
    }
    throw thrown;
  }

  private static boolean isListing(ExtensionContext context) {
    return context.getConfigurationParameter(TestProcess.LISTING).isPresent();
  }
}
