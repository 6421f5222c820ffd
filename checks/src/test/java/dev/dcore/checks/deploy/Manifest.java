package dev.dcore.checks.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// One YAML document from the files in `deploy`.
record Manifest(String yaml) {
  static final Path DEPLOY = Path.of("").toAbsolutePath().resolveSibling("deploy");

  /// The documents that `kubectl apply -f deploy/kubernetes/` sends.
  static List<Manifest> applied() throws IOException {
    List<Manifest> all = new ArrayList<>();
    try (Stream<Path> files = Files.list(DEPLOY.resolve("kubernetes"))) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        Stream.of(Files.readString(file).split("(?m)^---\n", -1))
            .map(Manifest::new)
            .forEach(all::add);
      }
    }
    return all;
  }

  static Manifest ofKind(String kind) throws IOException {
    return applied().stream()
        .filter(each -> each.field("kind").equals(kind))
        .findFirst()
        .orElseThrow();
  }

  /// The job that restores one agent, with its placeholders filled in as the manual describes.
  static Manifest restore(String agent, String file) throws IOException {
    String template = Files.readString(DEPLOY.resolve("kubernetes/restore/job.yaml"));
    return new Manifest(template.replace("AGENT", agent).replace("FILE", file));
  }

  static Manifest simulation() throws IOException {
    return new Manifest(Files.readString(DEPLOY.resolve("simulation/job.yaml")));
  }

  /// The value of a top-level field.
  String field(String name) {
    Matcher line = Pattern.compile("(?m)^" + name + ": (.*)$").matcher(yaml);
    if (!line.find()) {
      throw new AssertionError("no " + name + " in " + yaml);
    }
    return line.group(1);
  }
}
