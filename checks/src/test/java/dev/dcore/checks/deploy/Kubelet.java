package dev.dcore.checks.deploy;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Runs pods as Kubernetes does, in network namespaces on one bridge. A pod gets a new address on
/// each start. A hosts file replaces the cluster's DNS, and resolves a service's name to its pods.
final class Kubelet implements AutoCloseable {
  private static final Path ROOT = Path.of("").toAbsolutePath().getParent();

  private record Running(Pod pod, Map<?, ?> labels, Child process) {
    ProcessHandle init() {
      return ProcessHandle.of(process.pid()).orElseThrow().children().findFirst().orElseThrow();
    }
  }

  private final Path directory;
  private final Volumes volumes;
  private final List<Spec> services;
  private final Namespace node = Namespace.make();
  private final List<Namespace> networks = new ArrayList<>();
  private final Map<String, Running> running = new LinkedHashMap<>();

  Kubelet(Path directory, Volumes volumes, List<Spec> services) throws IOException, TestbedFailed {
    this.directory = directory;
    this.volumes = volumes;
    this.services = services;
    node.ip("link", "add", "bridge", "type", "bridge");
    node.ip("address", "add", "10.0.0.254/24", "dev", "bridge");
    node.ip("link", "set", "bridge", "up");
    Volumes.own(Files.writeString(directory.resolve("nsswitch.conf"), "hosts: files\n"), 0, 0644);
    Volumes.own(Files.createFile(directory.resolve("hosts")), 0, 0644);
    Volumes.own(Files.createDirectory(directory.resolve("dcore")), 0, 0755);
    install("cli/src/dist/bin", "bin");
    install("cli/target/lib", "lib");
    install("cli/src/main/resources/dev/dcore/cli", "lib");
  }

  /// Copies files to the location that they have in the archive and in the image.
  private void install(String source, String target) throws IOException {
    Path folder =
        Volumes.own(Files.createDirectories(directory.resolve("dcore/" + target)), 0, 0755);
    try (Stream<Path> files = Files.list(ROOT.resolve(source))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Volumes.own(Files.copy(file, folder.resolve(file.getFileName())), 0, 0755);
      }
    }
  }

  /// Starts a pod before service names resolve to it, as happens in a real cluster.
  void start(String name, Spec template) throws IOException, TestbedFailed {
    Pod pod = connect(name, template);
    Child process =
        Child.start(name, pod.command(directory, volumes), directory.resolve(name + ".log"));
    running.put(name, new Running(pod, labels(template.at("metadata.labels")), process));
    publish();
  }

  /// Runs a job's pod to completion, and returns its output.
  String run(String name, Spec template) throws IOException, TestbedFailed {
    return Child.run(PATIENCE, connect(name, template).command(directory, volumes)).out();
  }

  private Pod connect(String name, Spec template) throws TestbedFailed {
    Namespace network = Namespace.make();
    networks.add(network);
    String port = "port" + networks.size();
    String address = "10.0.0." + networks.size();
    network.ip("link", "add", "eth0", "type", "veth", "peer", "name", port, "netns", node.name());
    network.ip("address", "add", address + "/24", "dev", "eth0");
    network.ip("link", "set", "eth0", "up");
    node.ip("link", "set", port, "master", "bridge", "up");
    return new Pod(name, address, network, template.at("spec"));
  }

  private static Map<?, ?> labels(Spec labels) {
    return (Map<?, ?>) Objects.requireNonNull(labels.value());
  }

  private void publish() throws IOException {
    StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
    for (Running each : running.values()) {
      hosts.append(each.pod.address()).append(' ').append(each.pod.name()).append('\n');
      for (Spec service : services) {
        if (each.labels.entrySet().containsAll(labels(service.at("spec.selector")).entrySet())) {
          String name = service.text("metadata.name");
          hosts.append(
              "%s %s %s.%s.svc\n".formatted(each.pod.address(), name, name, Pod.NAMESPACE));
        }
      }
    }
    Files.writeString(directory.resolve("hosts"), hosts);
  }

  /// Waits until a probe of the pod succeeds. Like a kubelet, it sends no token and verifies no
  /// certificate.
  void await(String name, String probe) throws TestbedFailed, InterruptedException {
    Running pod = pod(name);
    Spec container = pod.pod.container();
    Spec get = container.at(probe + ".httpGet");
    String port = container.named("ports", get.text("port")).text("containerPort");
    List<String> curl = new ArrayList<>(node.prefix());
    curl.addAll(
        List.of("curl", "--noproxy", "*", "--fail", "--insecure", "--silent", "--show-error"));
    curl.addAll(List.of("--max-time", container.text(probe + ".timeoutSeconds")));
    curl.add(
        "%s://%s:%s%s".formatted(get.text("scheme"), pod.pod.address(), port, get.text("path")));
    var _ =
        Child.await(
            probe + " of " + name,
            PATIENCE,
            List.of(pod.process),
            () -> Optional.of(Child.run(PATIENCE, curl)));
  }

  String exec(String name, String... command) throws IOException, TestbedFailed {
    return pod(name).pod.exec(pod(name).init(), List.of(command));
  }

  /// Deletes pods together: runs their preStop hooks, sends SIGTERM, and waits until they exit.
  void delete(List<String> names) throws Exception {
    for (String name : names) {
      Spec container = pod(name).pod.container();
      var _ = exec(name, container.texts("lifecycle.preStop.exec.command").toArray(String[]::new));
    }
    List<ProcessHandle> inits = names.stream().map(name -> pod(name).init()).toList();
    inits.forEach(init -> assertTrue(init.destroy()));
    int grace = pod(names.getFirst()).pod.spec().number("terminationGracePeriodSeconds");
    for (ProcessHandle init : inits) {
      init.onExit().get(grace, TimeUnit.SECONDS);
    }
    names.forEach(name -> running.remove(name).process.close());
    publish();
  }

  private Running pod(String name) {
    return Objects.requireNonNull(running.get(name), name);
  }

  @Override
  public void close() {
    running.values().forEach(each -> each.process.close());
    networks.forEach(Namespace::close);
    node.close();
  }
}
