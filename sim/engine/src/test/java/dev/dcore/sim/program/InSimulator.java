package dev.dcore.sim.program;

import static org.junit.platform.commons.support.AnnotationSupport.findAnnotatedFields;
import static org.junit.platform.commons.support.AnnotationSupport.findAnnotatedMethods;
import static org.junit.platform.commons.support.HierarchyTraversalMode.TOP_DOWN;
import static org.junit.platform.commons.support.ReflectionSupport.invokeMethod;
import static org.junit.platform.commons.support.ReflectionSupport.makeAccessible;

import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.io.TempDir;

/// Runs each test method as a simulated program without faults, so that its waits take no real
/// time.
///
/// `@BeforeEach` and `@AfterEach` methods run in the same simulation and must take no parameters. A
/// `@TempDir` field gets a simulated directory.
public final class InSimulator implements InvocationInterceptor {
  @Override
  public void interceptBeforeEachMethod(
      Invocation<Void> before, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
    before.skip();
  }

  @Override
  public void interceptAfterEachMethod(
      Invocation<Void> after, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
    after.skip();
  }

  @Override
  public void interceptTestMethod(
      Invocation<Void> test, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
    List<Object> instances = context.getRequiredTestInstances().getAllInstances();
    Runs.calmly(
        () -> {
          for (Object instance : instances) {
            for (Field field : findAnnotatedFields(instance.getClass(), TempDir.class)) {
              makeAccessible(field).set(instance, Files.createTempDirectory("test"));
            }
            invokeAll(BeforeEach.class, instance);
          }
          proceed(test);
          instances.reversed().forEach(instance -> invokeAll(AfterEach.class, instance));
        });
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<Void> test, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
    interceptTestMethod(test, call, context);
  }

  private static void invokeAll(Class<? extends Annotation> annotation, Object instance) {
    for (Method method : findAnnotatedMethods(instance.getClass(), annotation, TOP_DOWN)) {
      invokeMethod(method, instance);
    }
  }

  private static void proceed(Invocation<Void> test) throws Exception {
    try {
      test.proceed();
    } catch (Exception | Error e) {
      throw e;
    } catch (Throwable other) {
      throw new IllegalStateException(other);
    }
  }
}
