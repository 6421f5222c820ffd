package dev.dcore.postgres.relay;

import dev.dcore.postgres.server.Script;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Implements the methods of Testcontainers' `PostgreSQLContainer` that would call Docker. The
/// container's ID is the name of the machine that runs its [Database].
///
/// Each run has its own copy of the library, in any version, so this class uses reflection.
public final class ContainerStandIn {
  private static final String INIT_DIRECTORY = "/docker-entrypoint-initdb.d";

  private final Object container;

  private ContainerStandIn(Object container) {
    this.container = container;
  }

  /// The simulator calls this in place of a container's method.
  ///
  /// @throws UnsupportedOperationException to refuse the run
  public static @Nullable Object call(Object container, String method) throws Throwable {
    ContainerStandIn standIn = new ContainerStandIn(container);
    Field id = field(container, "containerId");
    String machine = (String) id.get(container);
    try {
      return switch (method) {
        case "start" -> machine == null ? standIn.start(id) : null;
        case "stop" -> machine == null ? null : standIn.stop(id, machine);
        case "isCreated", "isRunning" -> machine != null;
        case "getHost" -> Objects.requireNonNullElse(machine, "localhost");
        case "getMappedPort" -> mappedPort(machine);
        default -> standIn.imageName();
      };
    } catch (InvocationTargetException e) {
      throw Objects.requireNonNullElse(e.getCause(), e);
    }
  }

  private static int mappedPort(@Nullable String machine) {
    if (machine == null) {
      throw new IllegalStateException("the container has no port, because it is not started");
    }
    return Database.PORT;
  }

  private String imageName() throws Exception {
    Object image = field(container, "image").get(container);
    return ((Future<?>) field(image, "imageNameFuture").get(image)).get().toString();
  }

  private SimulatedMachine start(Field id) throws Exception {
    if (types(container).noneMatch(it -> it.getSimpleName().equals("PostgreSQLContainer"))) {
      throw new UnsupportedOperationException(
          "starts a container of " + imageName() + ", but only PostgreSQLContainer is simulated");
    }
    World world = World.current();
    // A test that was written for Docker expects no faults.
    world.programFaults().skipDefaults();
    int number = world.shared(ContainerStandIn.class, AtomicInteger::new).incrementAndGet();
    SimulatedMachine machine = Simulated.machine("postgres-container-" + number);
    Database database = Database.on(machine.name());
    var _ = invoke(container, "configure");
    String setUp = setUp();
    String connect = "\\connect " + quoted('"', "" + invoke(container, "getDatabaseName")) + "\n";
    database.add(() -> new Script(null, setUp));
    for (String path : initFiles()) {
      database.add(() -> new Script(null, connect + Script.read(path).text()));
    }
    database.start(machine);
    id.set(container, machine.name());
    var _ = invoke(container, "containerIsStarted", (Object) null);
    return machine;
  }

  /// Returns the SQL for the container's user, its database, and its command's settings.
  private String setUp() throws Exception {
    String user = String.valueOf(invoke(container, "getUsername"));
    String name = String.valueOf(invoke(container, "getDatabaseName"));
    List<String> statements = new ArrayList<>();
    String verb = List.of("test", "postgres").contains(user) ? "ALTER" : "CREATE";
    statements.add(verb + " ROLE " + quoted('"', user) + " LOGIN SUPERUSER;");
    if (!List.of("test", "postgres").contains(name)) {
      statements.add("CREATE DATABASE " + quoted('"', name) + " OWNER " + quoted('"', user) + ";");
    }
    for (String word : (String[]) Objects.requireNonNull(invoke(container, "getCommandParts"))) {
      String[] setting = word.replaceFirst("^(--|-c)", "").split("=", 2);
      if (setting.length == 2 && !setting[0].equals("fsync")) {
        statements.add(
            "ALTER SYSTEM SET %s = %s;"
                .formatted(quoted('"', setting[0].replace('-', '_')), quoted('\'', setting[1])));
      }
    }
    return String.join("\n", statements);
  }

  private static String quoted(char quote, String text) {
    return quote + text.replace("" + quote, "" + quote + quote) + quote;
  }

  /// Returns the real paths of the scripts that the image would run, in their order.
  private List<String> initFiles() throws Exception {
    Map<String, String> byTarget = new TreeMap<>();
    for (String copies :
        List.of("copyToFileContainerPathMap", "copyToTransferableContainerPathMap")) {
      for (var copy : ((Map<?, ?>) field(container, copies).get(container)).entrySet()) {
        String target = String.valueOf(copy.getValue());
        boolean isFile = copy.getKey().getClass().getSimpleName().equals("MountableFile");
        String path = isFile ? String.valueOf(invoke(copy.getKey(), "getResolvedPath")) : "";
        if (!target.startsWith(INIT_DIRECTORY) || !path.endsWith(".sql")) {
          throw new UnsupportedOperationException(
              "copies %s into a container, but only SQL files in %s are simulated"
                  .formatted(target, INIT_DIRECTORY));
        }
        String file = path.substring(path.lastIndexOf('/'));
        byTarget.put(target.endsWith(".sql") ? target : INIT_DIRECTORY + file, path);
      }
    }
    if (!((List<?>) Objects.requireNonNull(invoke(container, "getBinds"))).isEmpty()) {
      throw new UnsupportedOperationException("mounts files in a container: copy them instead");
    }
    return List.copyOf(byTarget.values());
  }

  private SimulatedMachine stop(Field id, String name) throws IllegalAccessException {
    SimulatedMachine machine = Simulated.machine(name);
    machine.kill();
    id.set(container, null);
    return machine;
  }

  private static Stream<Class<?>> types(Object owner) {
    return Stream.iterate(owner.getClass(), Objects::nonNull, Class::getSuperclass);
  }

  private static Field field(Object owner, String name) {
    Field field =
        types(owner)
            .flatMap(type -> Stream.of(type.getDeclaredFields()))
            .filter(each -> each.getName().equals(name))
            .findFirst()
            .orElseThrow(() -> unsupported(name));
    field.setAccessible(true);
    return field;
  }

  private static @Nullable Object invoke(Object owner, String name, @Nullable Object... arguments)
      throws ReflectiveOperationException {
    Method method =
        types(owner)
            .flatMap(type -> Stream.of(type.getDeclaredMethods()))
            .filter(it -> it.getName().equals(name) && it.getParameterCount() == arguments.length)
            .findFirst()
            .orElseThrow(() -> unsupported(name));
    method.setAccessible(true);
    return method.invoke(owner, arguments);
  }

  private static UnsupportedOperationException unsupported(String member) {
    return new UnsupportedOperationException(
        "uses a container or a version of Testcontainers that has no " + member);
  }
}
