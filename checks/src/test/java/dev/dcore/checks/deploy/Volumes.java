package dev.dcore.checks.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Directories with the owners, modes and layout that a kubelet gives to a pod's volumes.
record Volumes(Path directory) {
  private static final int SECRET_MODE_DEFAULT = 0644;

  /// The directory whose files are the keys of this secret.
  Path secret(String name) throws IOException {
    return Files.createDirectories(directory.resolve("secrets").resolve(name));
  }

  /// A persistent volume. Like a new file system, it is owned by root.
  Path claim(String name) {
    return directory.resolve("claims").resolve(name);
  }

  /// Returns the directory to mount for the volume of this name.
  Path of(String pod, Spec spec, String name) throws IOException {
    int group = spec.number("securityContext.fsGroup");
    if (spec.list("volumes").stream().noneMatch(each -> each.text("name").equals(name))) {
      return formatted(claim(name + "-" + pod), group); // From a StatefulSet's template.
    }
    Spec volume = spec.named("volumes", name);
    if (volume.has("persistentVolumeClaim")) {
      return formatted(claim(volume.text("persistentVolumeClaim.claimName")), group);
    }
    Path fresh = own(Files.createTempDirectory(directory, name), group, 02777);
    return volume.has("secret") ? project(volume.at("secret"), fresh, group) : fresh;
  }

  private static Path formatted(Path claim, int group) throws IOException {
    own(Files.createDirectories(claim.resolve("lost+found")), 0, 0700);
    return own(claim, group, 02775);
  }

  private Path project(Spec secret, Path volume, int group) throws IOException {
    Path source = secret(secret.text("secretName"));
    int mode = secret.has("defaultMode") ? secret.number("defaultMode") : SECRET_MODE_DEFAULT;
    Path version = own(Files.createDirectory(volume.resolve("..1")), group, 02755);
    Files.createSymbolicLink(volume.resolve("..data"), version.getFileName());
    List<String> keys = secret.list("items").stream().map(each -> each.text("key")).toList();
    try (Stream<Path> files = Files.list(source)) {
      for (Path file : files.toList()) {
        String key = file.getFileName().toString();
        if (keys.isEmpty() || keys.contains(key)) {
          own(Files.copy(file, version.resolve(key)), group, mode);
          Files.createSymbolicLink(volume.resolve(key), Path.of("..data", key));
        }
      }
    }
    return volume;
  }

  static Path own(Path file, int group, int mode) throws IOException {
    Files.setAttribute(file, "unix:gid", group);
    return Files.setAttribute(file, "unix:mode", mode);
  }
}
