package dev.dcore.sim.loading;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.patching.Bridge;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keeps Testcontainers away from Docker. The module `dcore-postgres` stands in for a container of
/// PostgreSQL, and everything else is refused.
public final class Containers {
  private static final String STAND_IN = "dev.dcore.postgres.relay.ContainerStandIn";

  private Containers() {}

  /// Returns the class file, with calls of the hook below if it needs any.
  static byte[] patch(String type, byte[] file) {
    List<String> methods =
        switch (type) {
          case "org.testcontainers.DockerClientFactory" ->
              List.of("isDockerAvailable", "getOrInitializeStrategy");
          case "org.testcontainers.junit.jupiter.DockerAvailableDetector" ->
              List.of("isDockerAvailable");
          case "org.testcontainers.containers.GenericContainer" ->
              List.of("start", "stop", "getDockerImageName");
          case "org.testcontainers.containers.ContainerState" ->
              List.of("getHost", "getMappedPort", "isCreated", "isRunning");
          default -> List.of();
        };
    MethodTypeDesc hook = MethodTypeDesc.of(CD_Object, CD_Object, CD_String);
    return methods.isEmpty()
        ? file
        : MethodBodies.replace(
            file,
            methods,
            (code, method) ->
                code.aload(0)
                    .ldc(method.methodName().stringValue())
                    .invokestatic(Bridge.TYPE, "containerCall", hook));
  }

  /// The hook that takes the place of a method of Testcontainers.
  @SuppressWarnings("exports") // The CLI module does not call it.
  public static @Nullable Object containerCall(Carrier carrier, Object receiver, String method)
      throws Throwable {
    Method standIn = carrier.really(Containers::standIn);
    if (method.equals("isDockerAvailable")) {
      return true;
    } else if (standIn == null) {
      throw carrier.refuse("uses Testcontainers: for PostgreSQL, depend on dcore-postgres-core");
    } else if (method.equals("getOrInitializeStrategy")) {
      throw carrier.refuse("calls Docker, but only PostgreSQL's connections are simulated");
    }
    try {
      return standIn.invoke(null, receiver, method);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof UnsupportedOperationException unsupported) {
        throw carrier.refuse(String.valueOf(unsupported.getMessage()));
      }
      throw Objects.requireNonNullElse(e.getCause(), e);
    }
  }

  private static @Nullable Method standIn() {
    try {
      return Class.forName(STAND_IN).getMethod("call", Object.class, String.class);
    } catch (ReflectiveOperationException _) {
      return null;
    }
  }
}
