package dev.dcore.sim.campaign.jupiter;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.ConfigurationParameters;
import org.junit.platform.engine.EngineDiscoveryListener;
import org.junit.platform.engine.EngineDiscoveryRequest;
import org.junit.platform.engine.EngineExecutionListener;
import org.junit.platform.engine.ExecutionRequest;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestEngine;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Calls the user's own JUnit Jupiter, which can be any version from 5.10 on.
final class Jupiter {
  static final String ID = "junit-jupiter";

  static final String PARALLEL = "junit.jupiter.execution.parallel.enabled";

  private static final ClassLoader LOADER = Jupiter.class.getClassLoader();

  /// The settings that concern the real JVM. Default timeouts are meant for real time.
  private static final Pattern NOT_INHERITED =
      Pattern.compile("junit\\.(platform|jupiter\\.execution\\.(parallel|timeout))\\..*");

  /// JUnit's static caches, which would keep all classes of earlier runs in memory.
  private static final List<Map<?, ?>> CACHES =
      Stream.concat(
              cache("AnnotationUtils", "repeatableAnnotationContainerCache"),
              cache("ReflectionUtils", "interfaceMethodCache"))
          .toList();

  private Jupiter() {}

  /// Returns the tests that Jupiter finds for a request, with IDs below `root`.
  static TestDescriptor discover(EngineDiscoveryRequest request, UniqueId root) {
    // Jupiter's own discovery already reports any problems.
    Class<EngineDiscoveryRequest> type = EngineDiscoveryRequest.class;
    EngineDiscoveryRequest quiet =
        overriding(type, request, "getDiscoveryListener", _ -> EngineDiscoveryListener.NOOP);
    ConfigurationParameters build = request.getConfigurationParameters();
    ConfigurationParameters sequential =
        overriding(
            ConfigurationParameters.class,
            build,
            "getBoolean",
            key -> key[0].equals(PARALLEL) ? Optional.of(false) : build.getBoolean("" + key[0]));
    return engine()
        .discover(overriding(type, quiet, "getConfigurationParameters", _ -> sequential), root);
  }

  /// Returns an object that answers the methods with this name itself, and forwards all other
  /// calls. It is a proxy because JUnit's interfaces differ between versions.
  static <T> T overriding(
      Class<T> type, T target, String name, Function<Object[], @Nullable Object> answer) {
    InvocationHandler handler =
        (_, method, arguments) -> {
          try {
            return method.getName().equals(name)
                ? answer.apply(arguments)
                : method.invoke(target, arguments);
          } catch (InvocationTargetException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
          }
        };
    return type.cast(Proxy.newProxyInstance(LOADER, new Class<?>[] {type}, handler));
  }

  /// Runs a tree from [#discover] in the real JVM, one test at a time.
  static void executePlainly(ExecutionRequest request, EngineExecutionListener listener) {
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
        parts.add(type == EngineExecutionListener.class ? listener : getter(type).invoke(request));
      }
      engine().execute((ExecutionRequest) create.invoke(null, parts.toArray()));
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
    // The simulator trims stack traces itself.
    settings.put("junit.platform.stacktrace.pruning.enabled", "false");
    return settings;
  }

  /// Executes a test on the calling thread, with the classes of its context class loader.
  static void execute(
      UniqueId test, Map<String, String> settings, TestExecutionListener... listeners) {
    CACHES.forEach(Map::clear);
    LauncherConfig onlyJupiter =
        LauncherConfig.builder()
            .enableTestEngineAutoRegistration(false)
            .enableLauncherSessionListenerAutoRegistration(false)
            .enableLauncherDiscoveryListenerAutoRegistration(false)
            .enablePostDiscoveryFilterAutoRegistration(false)
            .enableTestExecutionListenerAutoRegistration(false)
            .addTestEngines(engine())
            .build();
    LauncherFactory.create(onlyJupiter)
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectUniqueId(test))
                .enableImplicitConfigurationParameters(false)
                .configurationParameters(settings)
                .build(),
            listeners);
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

  private static TestEngine engine() {
    try {
      return Class.forName("org.junit.jupiter.engine.JupiterTestEngine")
          .asSubclass(TestEngine.class)
          .getConstructor()
          .newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("junit-jupiter-engine is not on the class path", e);
    }
  }
}
