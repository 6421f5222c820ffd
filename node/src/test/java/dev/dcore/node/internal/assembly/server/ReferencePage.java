package dev.dcore.node.internal.assembly.server;

import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Generates the reference section of `docs/reference/http-api.md` from the OpenAPI document, with
/// one table per feature and one row per operation.
final class ReferencePage {
  private static final String COLUMNS =
      "| operation | role | or right | description |\n|---|---|---|---|\n";

  private ReferencePage() {}

  static String of(JsonObject document) throws IOException {
    Map<String, StringBuilder> tables = new LinkedHashMap<>();
    JsonObject paths = document.object("paths");
    for (String path : paths.keySet()) {
      for (String method : paths.object(path).keySet()) {
        JsonObject operation = paths.object(path).object(method);
        tables
            .computeIfAbsent(
                operation.texts("tags").getFirst(),
                tag -> new StringBuilder("\n### Reference: " + tag + "\n\n" + COLUMNS))
            .append(row(method.toUpperCase(Locale.ROOT), path, operation));
      }
    }
    return String.join("", tables.values());
  }

  private static String row(String method, String path, JsonObject operation) throws IOException {
    boolean marked = operation.flag("x-idempotent") && !method.equals("GET");
    return "| `%s %s%s` | %s | %s | %s%s |\n"
        .formatted(
            method,
            path,
            parameters(operation),
            role(operation),
            operation.containsKey("x-right") ? operation.exact("x-right") : "",
            operation.exact("summary"),
            marked ? " Idempotent." : "");
  }

  private static String role(JsonObject operation) throws IOException {
    if (!operation.containsKey("security")) {
      return operation.exact("x-role");
    }
    if (operation.containsKey("x-probe")) {
      return "none for the status";
    }
    return operation.list("security").isEmpty() ? "none" : operation.exact("x-role") + ", local";
  }

  /// Lists the required query parameters.
  private static String parameters(JsonObject operation) throws IOException {
    List<String> names = new ArrayList<>();
    for (JsonObject parameter : operation.list("parameters")) {
      if (parameter.flag("required") && parameter.exact("in").equals("query")) {
        names.add(parameter.exact("name"));
      }
    }
    return names.isEmpty() ? "" : "?" + String.join("&", names);
  }
}
