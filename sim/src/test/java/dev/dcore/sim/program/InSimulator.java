package dev.dcore.sim.program;

import java.lang.reflect.Method;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/// Runs each test method as a simulated program without faults, so that its waits take no time.
final class InSimulator implements InvocationInterceptor {
  @Override
  public void interceptTestMethod(
      Invocation<Void> test, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
    Runs.calmly(
        () -> {
          try {
            test.proceed();
          } catch (Exception | Error e) {
            throw e;
          } catch (Throwable other) {
            throw new IllegalStateException(other);
          }
        });
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<Void> test, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
    interceptTestMethod(test, call, context);
  }
}
