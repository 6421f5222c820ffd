package dev.dcore.postgres.relay;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds what a container asks of Docker that the simulator does not provide. It compares every
/// field with that of a new container, so it also refuses the options of a later Testcontainers.
final class DockerOptions {
  /// The classes whose fields go to Docker. The subclasses apply their own, in Java.
  private static final List<String> HOLDERS = List.of("GenericContainer", "ContainerDef");

  /// The fields that [ContainerStandIn] applies.
  private static final List<String> APPLIED =
      List.of(
          "image",
          "env",
          "envVars",
          "command",
          "commandParts",
          "copyToFileContainerPathMap",
          "copyToTransferableContainerPathMap",
          "dependencies");

  /// The fields that make no difference to the clients of a single, new container.
  private static final List<String> WITHOUT_EFFECT =
      List.of(
          "dockerClient",
          "labels",
          "network",
          "networkAliases",
          "shmSize",
          "shouldBeReused",
          "startupAttempts");

  /// A server that accepts sessions satisfies these.
  private static final List<String> WAITS =
      List.of(
          "HostPortWaitStrategy",
          "LogMessageWaitStrategy",
          "WaitAllStrategy",
          "IsRunningStartupCheckStrategy");

  /// The steps of a start that [ContainerStandIn] does not call.
  private static final List<String> SKIPPED_METHODS =
      List.of("doStart", "waitUntilContainerStarted");

  private DockerOptions() {}

  /// @param fresh a container that nobody has configured
  /// @param refuse receives the name of each field and method that cannot be applied
  static void compare(Reflected container, Object fresh, Consumer<String> refuse)
      throws IllegalAccessException {
    for (Class<?> type : container.types().toList()) {
      if (!Reflected.isOfLibrary(type)) {
        Stream.of(type.getDeclaredMethods())
            .map(Method::getName)
            .filter(SKIPPED_METHODS::contains)
            .forEach(name -> refuse.accept("the override of " + name));
      } else if (HOLDERS.contains(type.getSimpleName())) {
        for (Field field : type.getDeclaredFields()) {
          if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
            compare(field.getName(), field.get(container.object()), field.get(fresh), refuse);
          }
        }
      }
    }
  }

  private static void compare(
      String field, @Nullable Object value, @Nullable Object fresh, Consumer<String> refuse)
      throws IllegalAccessException {
    if (field.equals("containerDef") && value != null && fresh != null) {
      compare(new Reflected(value), fresh, refuse);
    } else if (!Objects.deepEquals(value, fresh) && !isProvided(field, value)) {
      refuse.accept(field);
    }
  }

  private static boolean isProvided(String field, @Nullable Object value) {
    return switch (field) {
      case "waitStrategy", "startupCheckStrategy" -> isOneOf(WAITS, value);
      case "logConsumers" ->
          value instanceof Collection<?> all
              && all.stream().allMatch(each -> isOneOf(List.of("Slf4jLogConsumer"), each));
      case "tmpFsMapping" ->
          value instanceof Map<?, ?> mounts
              && mounts.values().stream().allMatch(each -> "".equals(each) || "rw".equals(each));
      default -> APPLIED.contains(field) || WITHOUT_EFFECT.contains(field);
    };
  }

  private static boolean isOneOf(List<String> types, @Nullable Object value) {
    return value != null
        && Reflected.isOfLibrary(value.getClass())
        && types.contains(value.getClass().getSimpleName());
  }
}
