package dev.dcore.checks.deploy;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Builds the commands that run a pod's container without a container engine. It runs as PID 1 and
/// as the pod's user, on a read-only root with this machine's programs and the pod's volumes.
record Pod(String name, String address, Namespace network, Spec spec) {
  static final String NAMESPACE = "shop";

  /// The location of the JDK in the base image.
  private static final String JAVA_HOME = "/opt/java/openjdk";

  /// Takes the root and the host name, then triples of a source, a target and `ro` or `rw`, then
  /// `--` and a command.
  private static final String ENTER =
      """
      set -e
      root=$1
      echo "$2" >/proc/sys/kernel/hostname
      shift 2
      mount --bind "$root" "$root"
      for part in bin sbin lib lib64 usr etc dev; do
        [ -d "/$part" ] || continue
        mkdir "$root/$part"
        mount --rbind "/$part/" "$root/$part"
      done
      mkdir "$root/proc"
      mount -t proc proc "$root/proc"
      while [ "$1" != -- ]; do
        [ -f "$1" ] || mkdir -p "$root$2"
        mount --bind -o "$3" "$1" "$root$2"
        shift 3
      done
      shift
      mount -o remount,bind,ro "$root"
      exec "$@"
      """;

  Spec container() {
    return spec.list("containers").getFirst();
  }

  /// @param files the directory with the image's `dcore` folder, `hosts` and `nsswitch.conf`
  List<String> command(Path files, Volumes volumes) throws IOException {
    Path root = Volumes.own(Files.createTempDirectory(files, name), 0, 0755);
    List<String> command = new ArrayList<>(network.prefix());
    command.addAll(List.of("unshare", "--mount", "--uts", "--pid", "--kill-child"));
    command.addAll(List.of("sh", "-c", ENTER, "enter", root.toString(), name));
    command.addAll(List.of(System.getProperty("java.home"), JAVA_HOME, "ro"));
    command.addAll(List.of(files.resolve("dcore").toString(), "/opt/dcore", "ro"));
    for (String file : List.of("hosts", "nsswitch.conf")) {
      command.addAll(List.of(files.resolve(file).toString(), "/etc/" + file, "ro"));
    }
    for (Spec mount : container().list("volumeMounts")) {
      String source = volumes.of(name, spec, mount.text("name")).toString();
      command.addAll(List.of(source, mount.text("mountPath"), mount.has("readOnly") ? "ro" : "rw"));
    }
    command.addAll(
        List.of("--", "chroot", "--userspec=" + user() + ":" + group(), root.toString()));
    command.addAll(withVariables(container().texts("command")));
    return command;
  }

  /// Runs a command in the running container, as `kubectl exec` does, and returns its output.
  String exec(ProcessHandle init, List<String> words) throws IOException, TestbedFailed {
    List<String> command =
        new ArrayList<>(
            List.of(
                "nsenter",
                "--target=" + init.pid(),
                "--mount",
                "--uts",
                "--pid",
                "--net",
                "--root",
                "--wd"));
    command.addAll(List.of("--setuid=" + user(), "--setgid=" + group()));
    command.addAll(withVariables(words));
    return Child.run(PATIENCE, command).out();
  }

  private int user() {
    return spec.number("securityContext.runAsUser");
  }

  private int group() {
    return spec.number("securityContext.runAsGroup");
  }

  private List<String> withVariables(List<String> words) throws IOException {
    List<String> command = new ArrayList<>(List.of("/usr/bin/env", "-i"));
    variables().forEach((variable, value) -> command.add(variable + "=" + value));
    command.addAll(words);
    return command;
  }

  /// The environment variables from the base image, the Dockerfile and the manifest.
  private Map<String, String> variables() throws IOException {
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put("JAVA_HOME", JAVA_HOME);
    variables.put(
        "DCORE_JVM_FLAGS", "-XX:TieredStopAtLevel=1"); // Halves the test's processor time.
    Matcher image =
        Pattern.compile("(?m)^ENV (\\w+)=(.*)$")
            .matcher(Files.readString(Manifest.DEPLOY.resolve("Dockerfile")));
    while (image.find()) {
      variables.put(image.group(1), image.group(2).replace("$PATH", "/usr/bin:/bin"));
    }
    Map<String, String> fields =
        Map.of("metadata.name", name, "metadata.namespace", NAMESPACE, "status.podIP", address);
    Map<String, String> declared = new LinkedHashMap<>();
    for (Spec each : container().list("env")) {
      String value =
          each.has("value")
              ? Pattern.compile("\\$\\((\\w+)\\)")
                  .matcher(each.text("value"))
                  .replaceAll(found -> Objects.requireNonNull(declared.get(found.group(1))))
              : Objects.requireNonNull(fields.get(each.text("valueFrom.fieldRef.fieldPath")));
      declared.put(each.text("name"), value);
    }
    variables.putAll(declared);
    return variables;
  }
}
