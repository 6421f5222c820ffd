package dev.dcore.sim.campaign.jupiter;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.JUnitException;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.ConfigurationParameters;
import org.junit.platform.engine.EngineDiscoveryListener;
import org.junit.platform.engine.EngineDiscoveryRequest;
import org.junit.platform.engine.EngineExecutionListener;
import org.junit.platform.engine.ExecutionRequest;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestEngine;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Calls the user's own test engines, on any JUnit Platform from 1.10 on.
final class Engines {
  static final String JUPITER = "junit-jupiter";

  static final String JUPITER_CLASS = "org.junit.jupiter.engine.JupiterTestEngine";

  private static final ClassLoader LOADER = Engines.class.getClassLoader();

  /// The settings with which engines run tests in parallel.
  private static final Pattern PARALLEL = Pattern.compile(".*\\.parallel(\\.enabled)?");

  /// The settings that concern the real JVM. Default timeouts are meant for real time.
  private static final Pattern NOT_INHERITED =
      Pattern.compile(
          "junit\\.(platform|jupiter\\.execution\\.(parallel|timeout))\\..*|" + PARALLEL);

  /// A run has this setting if the user has a listener for JUnit's sessions.
  private static final String SESSION_LISTENERS = "dcore.session.listeners";

  /// JUnit's static caches, which would keep all classes of earlier runs in memory.
  private static final List<Map<?, ?>> CACHES =
      Stream.concat(
              cache("AnnotationUtils", "repeatableAnnotationContainerCache"),
              cache("ReflectionUtils", "interfaceMethodCache"))
          .toList();

  private Engines() {}

  /// Returns the tests that an engine finds for a request, with IDs below `root`.
  static TestDescriptor discover(TestEngine engine, EngineDiscoveryRequest request, UniqueId root) {
    // The engine's own discovery already reports any problems.
    Class<EngineDiscoveryRequest> type = EngineDiscoveryRequest.class;
    EngineDiscoveryRequest quiet =
        overriding(type, request, "getDiscoveryListener", _ -> EngineDiscoveryListener.NOOP);
    ConfigurationParameters sequential = sequential(request.getConfigurationParameters());
    return engine.discover(
        overriding(type, quiet, "getConfigurationParameters", _ -> sequential), root);
  }

  /// Returns the settings with which a build runs its tests in parallel.
  static List<String> parallelism(ConfigurationParameters build) {
    return build.keySet().stream()
        .filter(PARALLEL.asMatchPredicate())
        .filter(key -> !build.get(key).orElse("").strip().matches("(?i)false|none|"))
        .sorted()
        .toList();
  }

  private static ConfigurationParameters sequential(ConfigurationParameters build) {
    return proxy(
        ConfigurationParameters.class,
        (_, method, arguments) ->
            method.getReturnType() == Optional.class
                    && PARALLEL.matcher((String) arguments[0]).matches()
                ? Optional.empty()
                : call(method, build, arguments));
  }

  /// Returns an object that answers the methods with this name itself, and forwards all other
  /// calls. It is a proxy because JUnit's interfaces differ between versions.
  static <T> T overriding(
      Class<T> type, T target, String name, Function<Object[], @Nullable Object> answer) {
    return proxy(
        type,
        (_, method, arguments) ->
            method.getName().equals(name)
                ? answer.apply(arguments)
                : call(method, target, arguments));
  }

  static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(LOADER, new Class<?>[] {type}, handler));
  }

  /// Calls a method of JUnit's interfaces, which declare no checked exceptions.
  static @Nullable Object call(Method method, Object target, Object @Nullable [] arguments) {
    return ReflectionSupport.invokeMethod(
        method, target, arguments == null ? new Object[0] : arguments);
  }

  /// Runs a tree from [#discover] in the real JVM, one test at a time.
  static void executePlainly(
      TestEngine engine,
      TestDescriptor tests,
      ExecutionRequest request,
      EngineExecutionListener listener) {
    List<Object> own = List.of(tests, listener, sequential(request.getConfigurationParameters()));
    // Each version of JUnit has added a part to the request, and has kept the older factories.
    Method create =
        Stream.of(ExecutionRequest.class.getMethods())
            .filter(each -> each.getName().equals("create"))
            .max(
                Comparator.comparingInt(Method::getParameterCount)
                    .thenComparing(each -> !each.isAnnotationPresent(Deprecated.class)))
            .orElseThrow();
    try {
      List<Object> parts = new ArrayList<>();
      for (Class<?> type : create.getParameterTypes()) {
        parts.add(
            own.stream().filter(type::isInstance).findFirst().orElse(getter(type).invoke(request)));
      }
      engine.execute((ExecutionRequest) create.invoke(null, parts.toArray()));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the simulator does not support this version of JUnit", e);
    }
  }

  private static Method getter(Class<?> part) throws NoSuchMethodException {
    return Stream.of(ExecutionRequest.class.getMethods())
        .filter(each -> each.getParameterCount() == 0 && each.getReturnType() == part)
        .findFirst()
        .orElseThrow(() -> new NoSuchMethodException(part.getName()));
  }

  /// Returns those of the build's settings that also apply inside a run.
  static Map<String, String> settingsOf(ConfigurationParameters build) {
    Map<String, String> settings = new TreeMap<>();
    for (String key : build.keySet()) {
      if (!key.isBlank() && !NOT_INHERITED.matcher(key).matches()) {
        build.get(key).ifPresent(value -> settings.put(key, value));
      }
    }
    if (ServiceLoader.load(LauncherSessionListener.class).stream()
        .anyMatch(each -> each.type() != SessionListener.class)) {
      settings.put(SESSION_LISTENERS, "true");
    }
    // The simulator trims stack traces itself.
    settings.put("junit.platform.stacktrace.pruning.enabled", "false");
    return settings;
  }

  /// Executes a test on the calling thread, with the classes of its context class loader.
  ///
  /// @param engine the name of the engine's class
  static void execute(
      String engine,
      UniqueId test,
      Map<String, String> settings,
      TestExecutionListener... listeners) {
    CACHES.forEach(Map::clear);
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    LauncherConfig onlyThatEngine =
        LauncherConfig.builder()
            .enableTestEngineAutoRegistration(false)
            .enableLauncherSessionListenerAutoRegistration(settings.containsKey(SESSION_LISTENERS))
            .enableLauncherDiscoveryListenerAutoRegistration(false)
            .enablePostDiscoveryFilterAutoRegistration(false)
            .enableTestExecutionListenerAutoRegistration(false)
            .addTestEngines(create(engine, loader))
            .build();
    try (LauncherSession session = LauncherFactory.openSession(onlyThatEngine)) {
      Launcher launcher = session.getLauncher();
      Function<UniqueId, TestPlan> discovery =
          id ->
              launcher.discover(
                  LauncherDiscoveryRequestBuilder.request()
                      .selectors(DiscoverySelectors.selectUniqueId(id))
                      .enableImplicitConfigurationParameters(false)
                      .configurationParameters(settings)
                      .build());
      // Jupiter can select any of its tests, so one that it does not find is missing.
      launcher.execute(
          engine.equals(JUPITER_CLASS) ? discovery.apply(test) : smallestPlan(test, discovery),
          listeners);
    }
  }

  /// Selects a test, or else the smallest container of it that its engine can select. The test may
  /// depend on another, or have an identity hash in its ID.
  private static TestPlan smallestPlan(UniqueId id, Function<UniqueId, TestPlan> discovery) {
    if (id.removeLastSegment().getLastSegment().getType().equals("engine")) {
      return discovery.apply(id);
    }
    try {
      TestPlan plan = discovery.apply(id);
      Predicate<TestIdentifier> isSelected =
          node ->
              node.getUniqueIdObject().hasPrefix(id)
                  || (id.hasPrefix(node.getUniqueIdObject())
                      && node.getParentId().isPresent()
                      && plan.getChildren(node).isEmpty());
      if (plan.countTestIdentifiers(isSelected) > 0) {
        return plan;
      }
    } catch (JUnitException _) {
      // If the container has the same problem, its discovery throws too.
    }
    return smallestPlan(id.removeLastSegment(), discovery);
  }

  private static Stream<Map<?, ?>> cache(String type, String name) {
    try {
      Field field = Class.forName("org.junit.platform.commons.util." + type).getDeclaredField(name);
      return field.trySetAccessible() && field.get(null) instanceof Map<?, ?> cache
          ? Stream.of(cache)
          : Stream.empty();
    } catch (ReflectiveOperationException _) {
      return Stream.empty(); // This version of JUnit has no such cache.
    }
  }

  static TestEngine jupiter() {
    return create(JUPITER_CLASS, LOADER);
  }

  private static TestEngine create(String name, ClassLoader loader) {
    try {
      return Class.forName(name, true, loader)
          .asSubclass(TestEngine.class)
          .getConstructor()
          .newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create the JUnit engine " + name, e);
    }
  }
}
