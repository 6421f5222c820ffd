package dev.dcore.checks.deploy;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.testbed.process.Child;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A part of a Kubernetes object.
///
/// @param value null for a field that is absent
record Spec(@Nullable Object value) {
  /// Parses the YAML with kubectl, without contacting a server.
  static Spec of(Manifest manifest) throws Exception {
    List<String> command =
        List.of(
            "kubectl",
            "--kubeconfig=/dev/null",
            "annotate",
            "--local",
            "-f",
            "-",
            "-o",
            "json",
            "read=yes");
    return new Spec(
        JSON.std.mapFrom(Child.run(Duration.ofMinutes(1), command, 0, manifest.yaml()).out()));
  }

  /// @param path dot-separated field names
  Spec at(String path) {
    Object found = value;
    for (String field : path.split("\\.", -1)) {
      found = found instanceof Map<?, ?> fields ? fields.get(field) : null;
    }
    return new Spec(found);
  }

  boolean has(String path) {
    return at(path).value != null;
  }

  String text(String path) {
    return Objects.requireNonNull(at(path).value, path).toString();
  }

  int number(String path) {
    return Integer.parseInt(text(path));
  }

  List<Spec> list(String path) {
    return at(path).value instanceof List<?> items
        ? items.stream().map(Spec::new).toList()
        : List.of();
  }

  List<String> texts(String path) {
    return list(path).stream().map(each -> String.valueOf(each.value)).toList();
  }

  /// The list item with this name.
  Spec named(String path, String name) {
    return list(path).stream()
        .filter(each -> each.text("name").equals(name))
        .findFirst()
        .orElseThrow();
  }
}
