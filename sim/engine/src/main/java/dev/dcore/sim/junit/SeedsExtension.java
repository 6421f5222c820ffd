package dev.dcore.sim.junit;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.base.Openings;
import dev.dcore.sim.campaign.seeds.SeedProperties;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.threads.Carrier;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;

/// Runs a [Seeds] method as a single test. JUnit sees one invocation, within which this extension
/// runs the method's campaign.
// JUnit is not a transitive dependency: any module that uses @Seeds already requires it.
@Internal
@SuppressWarnings("exports")
public final class SeedsExtension implements TestTemplateInvocationContextProvider {

  @Override
  public boolean supportsTestTemplate(ExtensionContext context) {
    return true;
  }

  @Override
  public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
      ExtensionContext context) {
    Method method = context.getRequiredTestMethod();
    Seeds settings = method.getAnnotation(Seeds.class);
    require(settings != null && settings.value() > 0, method, "at least one seed");
    Class<?>[] parameters = method.getParameterTypes();
    boolean validSignature =
        parameters.length == 1 && (parameters[0] == long.class || parameters[0] == Run.class);
    require(validSignature, method, "one parameter, a long or a Run");
    if (Carrier.current() != null) {
      World.current().keepTestClockExact();
      return Stream.of(new CurrentSeed());
    }
    List<Long> seeds = SeedProperties.ofSystem().checkedSeeds(settings.first(), settings.value());
    return Stream.of(new AllSeeds(seeds, settings.replay()));
  }

  private static void require(boolean holds, Method method, String what) {
    if (!holds) {
      throw new IllegalStateException("@Seeds on " + method.getName() + " needs " + what);
    }
  }

  /// The one invocation that JUnit sees.
  private record AllSeeds(List<Long> seeds, String replay)
      implements TestTemplateInvocationContext,
          ParameterResolver,
          InvocationInterceptor,
          ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
      return seeds.isEmpty()
          ? ConditionEvaluationResult.disabled("other shards run all seeds of this test")
          : ConditionEvaluationResult.enabled("this shard has seeds to run");
    }

    @Override
    public String getDisplayName(int index) {
      if (seeds.size() > 1 && SeedProperties.ofSystem().hasTimeBudget()) {
        return "seeds from " + seeds.getFirst();
      }
      long gaps =
          IntStream.range(1, seeds.size())
              .filter(i -> seeds.get(i) != seeds.get(i - 1) + 1)
              .count();
      if (seeds.isEmpty() || gaps > 1) {
        return seeds.size() + " seeds of this shard";
      }
      int gap = 1;
      while (gap < seeds.size() && seeds.get(gap) == seeds.get(gap - 1) + 1) {
        gap++;
      }
      return (seeds.size() == 1 ? "seed " : "seeds ")
          + span(seeds.subList(0, gap))
          + (gap == seeds.size() ? "" : " and " + span(seeds.subList(gap, seeds.size())));
    }

    private static String span(List<Long> consecutive) {
      return consecutive.getFirst()
          + (consecutive.size() == 1 ? "" : " to " + consecutive.getLast());
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
      return List.of(this);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getDeclaringExecutable().equals(context.getTestMethod().orElse(null));
    }

    /// Returns a placeholder. JUnit's own invocation is skipped, and each real call gets its own
    /// seed.
    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return argument(parameter.getParameter().getType(), seeds.getFirst());
    }

    @Override
    public void interceptTestTemplateMethod(
        Invocation<@Nullable Void> invocation,
        ReflectiveInvocationContext<Method> method,
        ExtensionContext context) {
      invocation.skip();
      Method testMethod = method.getExecutable();
      Openings.access(testMethod);
      Object test = context.getRequiredTestInstance();
      new SeedsCampaign(
              context.getRequiredTestInstances().getAllInstances(),
              testMethod.getName(),
              System.getProperties())
          .run(seeds, seed -> run(testMethod, test, seed), replay);
    }

    private static void run(Method testMethod, Object test, long seed) throws Throwable {
      try {
        testMethod.invoke(test, argument(testMethod.getParameterTypes()[0], seed));
      } catch (InvocationTargetException e) {
        throw e.getCause();
      }
    }

    private static Object argument(Class<?> type, long seed) {
      return type == Run.class ? Run.of(seed) : (Object) seed;
    }
  }
}
