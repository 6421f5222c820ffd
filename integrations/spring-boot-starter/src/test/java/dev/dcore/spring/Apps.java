package dev.dcore.spring;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.node.Dcore;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/// Starts application contexts that use the starter, and closes them after each test.
final class Apps implements AfterEachCallback {
  private static final Class<?>[] STARTER =
      Configurations.getClasses(
          AutoConfigurations.of(
              DcoreAutoConfiguration.class,
              DcoreHealthAutoConfiguration.class,
              DcoreIntegrationAutoConfiguration.class,
              DcoreMetricsAutoConfiguration.class,
              DcoreSchedulingAutoConfiguration.class,
              DcoreWorkersAutoConfiguration.class));

  /// Registers an application's own beans.
  interface Beans extends Consumer<AnnotationConfigApplicationContext> {
    Beans NONE = _ -> {};

    /// Makes the context that of a deployed application instead of a test.
    Beans DEPLOYED = it -> it.getDefaultListableBeanFactory().destroySingleton(TestContexts.MARK);

    static Beans of(Class<?>... classes) {
      return context -> context.register(classes);
    }

    /// Registers `dcore` as a singleton that the context does not close.
    static Beans of(String name, Dcore dcore) {
      return context -> context.getBeanFactory().registerSingleton(name, dcore);
    }

    default <T> Beans and(Class<T> type, T bean) {
      return and(context -> context.registerBean(type, () -> bean));
    }

    default Beans and(Beans more) {
      return context -> andThen(more).accept(context);
    }

    default Beans lazily() {
      return and(
          context ->
              context.addBeanFactoryPostProcessor(
                  new LazyInitializationBeanFactoryPostProcessor()));
    }
  }

  private final List<AnnotationConfigApplicationContext> started = new ArrayList<>();

  AnnotationConfigApplicationContext start(String... properties) {
    return start(Beans.NONE, properties);
  }

  /// Starts a context as Spring's test framework does, unless `beans` include [Beans#DEPLOYED].
  AnnotationConfigApplicationContext start(Beans beans, String... properties) {
    var context = new AnnotationConfigApplicationContext();
    context.setAllowBeanDefinitionOverriding(false); // As Spring Boot does.
    TestPropertyValues.of("dcore.start-timeout=" + PATIENCE, "spring.application.name=app")
        .and(properties)
        .applyTo(context);
    context.getBeanFactory().registerSingleton(TestContexts.MARK, new Object());
    beans.accept(context);
    context.register(STARTER);
    context.refresh();
    started.add(context);
    return context;
  }

  /// Expects startup to fail, and returns the failure analysis that Spring Boot would print.
  String refusal(Beans beans, String... properties) {
    RuntimeException failure = assertThrows(RuntimeException.class, () -> start(beans, properties));
    FailureAnalysis analysis = new MisconfiguredAnalyzer().analyze(failure);
    if (analysis == null) {
      throw failure;
    }
    return analysis.getDescription() + " " + analysis.getAction();
  }

  static void await(String what, Callable<Boolean> condition) throws Exception {
    Child.await(
        what,
        PATIENCE,
        List.of(),
        () -> {
          try {
            return condition.call() ? Optional.of(true) : Optional.empty();
          } catch (Exception e) {
            throw new TestbedFailed(e.toString(), e);
          }
        });
  }

  /// Closes all contexts concurrently, so that each member still has a quorum while it leaves.
  void closeAll() throws InterruptedException {
    for (Thread each : started.stream().map(it -> Thread.ofPlatform().start(it::close)).toList()) {
      each.join();
    }
    started.clear();
  }

  @Override
  public void afterEach(ExtensionContext test) throws InterruptedException {
    closeAll();
  }
}
