package dev.dcore.postgres.relay;

import dev.dcore.postgres.server.Cluster;
import dev.dcore.postgres.server.Image;
import dev.dcore.postgres.server.Release;
import dev.dcore.postgres.server.Script;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import java.lang.reflect.InvocationTargetException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Implements the methods of Testcontainers' `PostgreSQLContainer` that would call Docker. The
/// container's ID is the name of the machine that runs its [Database].
///
/// Invariant: each setting of the container is applied, or the start is refused with its name.
public final class ContainerStandIn {
  private static final String ID = "containerId";
  private static final String INIT_DIRECTORY = "/docker-entrypoint-initdb.d/";

  private final Reflected container;

  /// The names of the settings that cannot be applied.
  private final Set<String> refused = new TreeSet<>();

  private ContainerStandIn(Object container) {
    this.container = new Reflected(container);
  }

  /// The simulator calls this in place of a container's method.
  ///
  /// @throws UnsupportedOperationException to refuse the run
  public static @Nullable Object call(Object container, String method) throws Throwable {
    ContainerStandIn standIn = new ContainerStandIn(container);
    String machine = (String) standIn.container.get(ID);
    try {
      return switch (method) {
        case "start" -> machine == null ? standIn.start() : null;
        case "stop" -> machine == null ? null : standIn.stop(machine);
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
    var image = new Reflected(Objects.requireNonNull(container.get("image")));
    return ((Future<?>) Objects.requireNonNull(image.get("imageNameFuture"))).get().toString();
  }

  private SimulatedMachine start() throws Exception {
    Class<?> postgres =
        container
            .types()
            .filter(Reflected::isOfLibrary)
            .filter(it -> it.getSimpleName().equals("PostgreSQLContainer"))
            .findFirst()
            .orElse(null);
    if (postgres == null) {
      throw new UnsupportedOperationException(
          "starts a container of " + imageName() + ", but only PostgreSQLContainer is simulated");
    }
    ClassLoader loader = postgres.getClassLoader();
    for (Object each : (Collection<?>) Objects.requireNonNull(container.get("dependencies"))) {
      loader.loadClass("org.testcontainers.lifecycle.Startable").getMethod("start").invoke(each);
    }
    World world = World.current();
    // A test that was written for Docker expects no faults.
    world.programFaults().skipDefaults();
    SimulatedMachine machine = Simulated.machine("postgres-container-" + world.addContainer());
    Database database = Database.on(machine.name());
    var _ = container.call("configure");
    configure(database, postgres.getConstructor(String.class).newInstance("postgres"));
    container.field(ID).set(container.object(), machine.name());
    try {
      var _ = container.call("containerIsCreated", machine.name());
      var _ = container.call("containerIsStarting", null, /* reused */ false);
      database.start(machine);
      var _ = container.call("containerIsStarted", null, /* reused */ false);
    } catch (Exception e) {
      var _ = stop(machine.name());
      throw e;
    }
    return machine;
  }

  private void configure(Database database, Object freshContainer) throws Exception {
    DockerOptions.compare(container, freshContainer, refused::add);
    Image image =
        Entrypoint.read(
            (Map<?, ?>) Objects.requireNonNull(container.call("getEnvMap")),
            List.of((String[]) Objects.requireNonNull(container.call("getCommandParts"))),
            refused::add);
    Collection<String> scripts = initFiles();
    refused.addAll(database.realServer.call(() -> Cluster.refused(image.settings())));
    if (!refused.isEmpty()) {
      throw new UnsupportedOperationException(
          "starts a container with settings that cannot be simulated: "
              + String.join(", ", refused));
    }
    String name = imageName();
    Release release = database.realServer.call(Cluster::release);
    Optional<String> objection = release.objection(name);
    if (objection.isPresent()) {
      throw new UnsupportedOperationException(objection.get());
    }
    release.difference(name).ifPresent(database.realServer::warn);
    database.imitate(image);
    scripts.forEach(path -> database.add(() -> Script.read(path)));
  }

  /// Returns the real paths of the scripts that the image would run, in their order.
  private Collection<String> initFiles() throws Exception {
    Map<String, String> byTarget = new TreeMap<>();
    for (String copies :
        List.of("copyToFileContainerPathMap", "copyToTransferableContainerPathMap")) {
      for (var copy : ((Map<?, ?>) Objects.requireNonNull(container.get(copies))).entrySet()) {
        boolean isFile = copy.getKey().getClass().getSimpleName().equals("MountableFile");
        String path = isFile ? "" + new Reflected(copy.getKey()).call("getResolvedPath") : "";
        String target = String.valueOf(copy.getValue());
        target += target.endsWith("/") ? path.substring(path.lastIndexOf('/') + 1) : "";
        if (isFile && target.matches(INIT_DIRECTORY + "[^/.][^/]*\\.sql")) {
          byTarget.put(target, path);
        } else {
          refused.add("the copy to " + target);
        }
      }
    }
    return byTarget.values();
  }

  private SimulatedMachine stop(String name) throws ReflectiveOperationException {
    SimulatedMachine machine = Simulated.machine(name);
    try {
      var _ = container.call("containerIsStopping", (Object) null);
      machine.kill();
      var _ = container.call("containerIsStopped", (Object) null);
    } finally {
      container.field(ID).set(container.object(), null);
    }
    return machine;
  }
}
